-- An email is stored in the transaction of its cause before the mail server gets it, so a crash loses neither
-- (libs/mail).

create table mail_queue (
    email_id  uuid        primary key,                  -- its Message-ID, too: the same for each try
    kind       text        not null default '',          -- by which the slice's code knows what to write, and what follows
    user_id    uuid,                                     -- whom it is for, where that is an account
    email      text        not null default '',          -- empty: the slice's code knows when it goes out
    language   text        not null default '',
    subject    text        not null default '',
    body       text        not null default '',
    secret_ciphertext bytea,                                    -- what must not be read here, encrypted by the slice
    state      text        not null default 'waiting',
    due_at     timestamptz not null default now(),       -- the next try, or until when this one may last
    until      timestamptz,                              -- expiry: not sent after this time
    attempt_count      integer     not null default 0,
    unconfirmed_at  timestamptz,                              -- nobody knows whether a try arrived: repeated, it may be there twice
    problem    text        not null default '',          -- of the last try; no addresses
    created_at timestamptz not null default now(),
    mailbox_id uuid,                                     -- as in accounts.v_mailboxes
    source     text,                                     -- whose share of the budget it needs; null: it needs none
    held_at    timestamptz,                              -- when it first found the budget used up
    quota_charged_at timestamptz,                              -- when the budget admitted it
    requester  text,                                     -- who requested it, whether or not it needs the budget
    failure_cause text     not null default 'none',      -- of the last try: mail::failure_cause
    attempted_at timestamptz,                            -- when the last try ended
    -- unsure: the repeated try ended like the first
    constraint mail_queue_state_known check (state in ('waiting', 'sending', 'sent', 'failed', 'unconfirmed'))
);
create index mail_queue_open on mail_queue (due_at) where state in ('waiting', 'sending');
create index mail_queue_by_mailbox on mail_queue (mailbox_id, kind);
create index mail_queue_uncharged on mail_queue (source, due_at) where state = 'waiting' and source is not null and quota_charged_at is null;
create index mail_queue_charged on mail_queue (quota_charged_at) where quota_charged_at is not null;
create index mail_queue_by_user on mail_queue (user_id);
create index mail_queue_by_age on mail_queue (created_at);
create index mail_queue_by_requester on mail_queue (requester, kind) where requester is not null;
create index mail_queue_sent on mail_queue (attempted_at) where state = 'sent';
create index mail_queue_refused on mail_queue (attempted_at) where failure_cause in ('sender', 'message');

-- Hard bounces. A row counts until the account's address is changed or verified again.
create table mail_bounces (
    user_id uuid primary key,
    address_hash text not null, -- MD5 of the address in lower case
    bounced_at timestamptz not null default now()
);
