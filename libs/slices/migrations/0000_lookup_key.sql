-- The slice's own key for HMACs, encrypted like any other secret. An HMAC cannot be computed again without its input, so
-- using SECRET_KEY directly would prevent its rotation.

create table lookup_key (
    is_singleton boolean primary key default true check (is_singleton),
    key_ciphertext  bytea -- null: that key is the last one of SECRET_KEY, and the next daemon that starts keeps it here
);
