-- Sessions, sign-in methods, second factors and API keys.

create table sessions (
    session_id uuid primary key, -- identifies it in the user's session list; not a credential
    token_hash bytea not null, -- SHA-256 of the token, which only the browser has
    user_id uuid not null references users on delete cascade,
    signed_in_by text not null,
    created_at timestamptz not null default now(),
    last_seen_at timestamptz not null default now(), -- to the hour: it is not written more often
    expires_at timestamptz not null,
    user_agent text not null default '', -- its first characters, for the person to know the device by
    address text not null default '', -- of the sign-in
    second_factor_verified_at timestamptz, -- when the second factor was last shown in it
    -- Actors, as the audit log names them.
    delegated_by text, -- the author whose code or link began it; null: the owner's own
    may_be_forwarded boolean not null default false, -- it began with a link that this browser had not asked for
    constraint sessions_token_hash_size check (octet_length(token_hash) = 32),
    constraint sessions_signed_in_by_known check (signed_in_by
        in ('code', 'password', 'telegram', 'bot_link', 'google', 'stepik', 'mini_app', 'mail_link', 'staff_link'))
);
create unique index sessions_token_hash_key on sessions (token_hash);
create index sessions_by_user on sessions (user_id);
create index sessions_by_start on sessions (created_at);
create index sessions_by_expiry on sessions (expires_at);

-- One row per failed sign-in of the last hour or so. The account is stored as an HMAC: a copy of
-- this table tells nobody which addresses were tried, whether they exist here or not.
create table sign_in_failures (
    failure_id bigint generated always as identity primary key,
    account_hmac bytea not null,
    address_hmac bytea, -- of the source that requested an email
    at timestamptz not null default now()
);
create index sign_in_failures_by_account on sign_in_failures (account_hmac, at);
create index sign_in_failures_by_age on sign_in_failures (at);

-- A pending round trip to an identity provider. All that must stay secret (state, nonce, PKCE verifier) is derived
-- from its cookie under our key: here is only a hash of the cookie.
create table sign_in_attempts (
    cookie_hash bytea primary key, -- SHA-256
    method text not null,
    -- The session that wants to link an account; the attempt ends with it. Null: an anonymous sign-in.
    session_id uuid references sessions on delete cascade,
    next text not null default '',
    expires_at timestamptz not null,
    -- The user wants to replace the linked Stepik account.
    replaces boolean not null default false,
    constraint sign_in_attempts_cookie_hash_size check (octet_length(cookie_hash) = 32),
    constraint sign_in_attempts_way_known check (method in ('google', 'telegram', 'stepik'))
);
create index sign_in_attempts_by_expiry on sign_in_attempts (expires_at);
create index sign_in_attempts_by_session on sign_in_attempts (session_id);

-- A link that signs somebody in once. A used one stays until it would have expired, so that what it was made from makes
-- no second one.
create table sign_in_links (
    token_hash bytea primary key, -- SHA-256
    user_id uuid not null references users on delete cascade,
    signed_in_by text not null,
    proof_hash bytea, -- SHA-256 of Telegram's signature that it was made for
    expires_at timestamptz not null, -- of the link
    purge_at timestamptz not null, -- of the row
    used_at timestamptz,
    issued_by text, -- the staff member who created it
    constraint sign_in_links_token_hash_size check (octet_length(token_hash) = 32),
    constraint sign_in_links_signed_in_by_known
        check (signed_in_by in ('telegram', 'bot_link', 'mail_link', 'staff_link'))
);
create unique index sign_in_links_proof_key on sign_in_links (proof_hash);
create index sign_in_links_by_age on sign_in_links (purge_at);
create index sign_in_links_by_user on sign_in_links (user_id);

-- Telegram's signed launch data may come again within its hour, and then continues the session that it began. It never
-- begins a second one.
create table mini_app_sign_ins (
    proof_hash bytea primary key, -- SHA-256 of Telegram's signature of one launch
    user_id uuid not null references users on delete cascade,
    session_id uuid not null, -- no reference: the row is there to outlive its session
    purge_at timestamptz not null, -- Telegram's signature has expired by then
    constraint mini_app_sign_ins_proof_hash_size check (octet_length(proof_hash) = 32)
);
create index mini_app_sign_ins_by_user on mini_app_sign_ins (user_id);
create index mini_app_sign_ins_by_age on mini_app_sign_ins (purge_at);

-- A key may do what both its scopes and its owner's current roles allow.
create table api_keys (
    key_id uuid primary key,
    user_id uuid not null references users on delete cascade,
    name text not null, -- its purpose, as entered by the owner
    hint text not null, -- its first characters; not a credential
    key_hash bytea not null, -- SHA-256; the key itself is shown once and kept nowhere
    scopes text[] not null,
    created_at timestamptz not null default now(),
    expires_at timestamptz, -- nothing: until it is revoked
    last_used_at timestamptz, -- to five minutes
    is_expiry_notified boolean not null default false, -- the owner is notified once, a week before the key expires
    constraint api_keys_key_hash_size check (octet_length(key_hash) = 32),
    constraint api_keys_are_for_something check (cardinality(scopes) > 0)
);
create unique index api_keys_key_hash_key on api_keys (key_hash);
create index api_keys_by_user on api_keys (user_id);

create table password_hashes (
    user_id uuid primary key references users on delete cascade,
    hash text not null, -- argon2id with its salt and costs, as libsodium writes it
    set_at timestamptz not null default now()
);

-- A link that lets its holder set a password, once.
create table password_links (
    token_hash bytea primary key, -- SHA-256
    user_id uuid not null references users on delete cascade,
    expires_at timestamptz not null,
    constraint password_links_token_hash_size check (octet_length(token_hash) = 32)
);
create index password_links_by_user on password_links (user_id);
create index password_links_by_age on password_links (expires_at);

-- What Telegram's login widget signs is valid for an hour and may be seen by others, so it is accepted only once.
create table telegram_consents (
    proof_hash bytea primary key, -- SHA-256 of Telegram's signature
    purge_at timestamptz not null, -- Telegram's signature has expired by then
    constraint telegram_consents_proof_hash_size check (octet_length(proof_hash) = 32)
);
create index telegram_consents_by_age on telegram_consents (purge_at);

-- Confirms a change of address. The link goes to the new address, and the old one is notified.
create table email_links (
    token_hash bytea primary key, -- SHA-256
    user_id uuid not null references users on delete cascade,
    email text not null, -- the requested address, to which the link was sent
    expires_at timestamptz not null,
    constraint email_links_token_hash_size check (octet_length(token_hash) = 32)
);
create index email_links_by_user on email_links (user_id);
create index email_links_by_age on email_links (expires_at);

-- A link to the bot. The Telegram account that opens it is linked to this user.
create table telegram_links (
    token_hash bytea primary key, -- SHA-256
    user_id uuid not null references users on delete cascade,
    -- An author may invite a student who has never signed in; the invitation ends when the student signs in otherwise.
    is_for_first_sign_in boolean not null default false,
    expires_at timestamptz not null,
    issued_by text, -- the same, or the author whose delegated session made it
    -- These are set for a return link, which ends a sign-in that has begun in Telegram.
    telegram_id bigint, -- only this Telegram account may open it
    session_id uuid references sessions on delete cascade,
    allows_merge boolean not null default false,
    lesson_id bigint, -- that the person came for
    constraint telegram_links_token_hash_size check (octet_length(token_hash) = 32)
);
create index telegram_links_by_user on telegram_links (user_id);
create index telegram_links_by_session on telegram_links (session_id);
create index telegram_links_by_age on telegram_links (expires_at);

-- The latest code emailed for a Telegram account. The address may have no account yet.
create table telegram_codes (
    telegram_id bigint primary key,
    user_id uuid references users on delete cascade,
    email text not null,
    code_hmac bytea not null,
    attempt_count integer not null default 0,
    expires_at timestamptz not null
);
create index telegram_codes_by_user on telegram_codes (user_id);
create index telegram_codes_by_age on telegram_codes (expires_at);

-- A Stepik identity verified in a browser that is not signed in yet. It is linked at the next sign-in in that browser.
create table pending_stepik_links (
    cookie_hash bytea primary key, -- SHA-256 of what only that browser has
    stepik_user_id bigint not null,
    first_name text not null,
    last_name text not null,
    emails text[] not null, -- that Stepik has verified, the first one first
    enrolled_course_ids bigint[] not null, -- connected here, where Stepik says that they learn
    next text not null,
    expires_at timestamptz not null,
    constraint pending_stepik_links_cookie_hash_size check (octet_length(cookie_hash) = 32)
);
create index pending_stepik_links_by_age on pending_stepik_links (expires_at);

-- The tokens from a person's last sign-in with Stepik, with which stepik-sync reads courses without a gradebook. They
-- count only while an account has verified this Stepik ID.
create table stepik_connections (
    stepik_user_id bigint primary key,
    connection_id uuid not null, -- new with each sign-in
    connected_at timestamptz not null,
    access_token_ciphertext bytea not null,
    refresh_token_ciphertext bytea not null,
    expires_at timestamptz not null -- of the access token
);

-- Changes of sign-in methods of which the person has not been notified yet: one row a person, and what follows soon
-- joins it.
create table security_alerts (
    notification_id uuid primary key,
    user_id uuid not null references users on delete cascade,
    email text, -- the address before the change; null: not reachable by email
    telegram_id bigint, -- the same
    language text not null,
    changes jsonb not null, -- [{"text": …, "with": {…}}], catalogue keys
    due_at timestamptz not null,
    notified_at timestamptz,
    by_telegram boolean not null default false -- sent by the bot
);
create unique index security_alerts_waiting on security_alerts (user_id) where notified_at is null;
create index security_alerts_by_user on security_alerts (user_id, notified_at);
create index security_alerts_by_age on security_alerts (notified_at);

-- Required of admins and optional for others, so that a stolen password, mailbox or Telegram account is not enough.
create table second_factors (
    user_id uuid primary key references users on delete cascade,
    secret_ciphertext bytea not null, -- encrypted: 20 bytes that the device and we know
    made_at timestamptz not null default now(),
    confirmed_at timestamptz, -- confirmed with a code; null: setup was only started
    last_totp_step bigint not null default 0, -- half minutes since 1970 of the last code: none counts twice
    bot_unlocked_until timestamptz -- until then the bot's staff commands are open
);

create table recovery_codes (
    user_id uuid not null references users on delete cascade,
    code_hmac bytea not null,
    used_at timestamptz,
    primary key (user_id, code_hmac)
);

-- The accounts that the bot has offered to a Telegram user, pending confirmation.
create table telegram_link_confirmations (
    telegram_id bigint primary key,
    question_id uuid not null,
    token_hash bytea, -- of the link that was opened; null: a phone number was shared
    user_ids uuid[] not null, -- the accounts that were named
    expires_at timestamptz not null
);

-- The code and the link of a sign-in email belong to an address, which may have no account yet.
create table email_sign_ins (
    sign_in_id uuid primary key,
    email text not null,
    link_hash bytea not null unique, -- SHA-256 of the link's token
    code_hmac bytea not null, -- of the eight digits
    browser_hash bytea not null, -- the code is valid only in the browser that asked for the email
    next text not null, -- the page that the person came for
    failed_attempts integer not null default 0,
    code_expires_at timestamptz not null,
    expires_at timestamptz not null,
    used_at timestamptz
);
create index email_sign_ins_by_email on email_sign_ins (lower(email));
create index email_sign_ins_by_expiry on email_sign_ins (expires_at);
