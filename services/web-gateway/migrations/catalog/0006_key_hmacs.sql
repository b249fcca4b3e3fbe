-- Shows which courses hold the same key, without revealing it. SQL cannot decrypt the keys, so web-gateway fills these
-- columns for existing courses when it starts.
alter table courses
    add column stepik_secret_hmac bytea,
    add column boomstream_key_hmac bytea;
