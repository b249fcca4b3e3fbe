-- Stored responses: a write that is sent twice with one Idempotency-Key happens once.

create table idempotency_keys (
    caller text not null, -- one caller's keys never meet another's
    key text not null,
    route text not null, -- 'POST /v1/grants'
    body_hash bytea not null, -- SHA-256 of the request's target and body
    status integer, -- null only inside the transaction that writes it
    response_ciphertext bytea, -- encrypted: the response may hold a secret that was made by the write; bound to caller and key
    created_at timestamptz not null default now(),
    primary key (caller, key)
);
create index idempotency_keys_by_age on idempotency_keys (created_at);
