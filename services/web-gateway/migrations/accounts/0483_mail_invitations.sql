-- Why: imported students and guests heard nothing unless the author wrote to them.
-- Code before this migration still works: it adds a table and a view.

-- No row has an address: a letter reads it from the account or the guest when its turn comes.
create table invitation_letters (
    invited_id   uuid        primary key,                  -- an imported account, or a guest
    import_id    uuid,                                     -- null: a guest
    host_id      uuid        not null,                     -- who asked for the letter
    course_id    bigint,                                   -- null: the host has no course, or several
    senders      text[]      not null,                     -- as in refused_senders
    asked_at     timestamptz not null default now(),
    -- Also set if the letter was held back, so that its host does not learn who has blocked them.
    sent_at      timestamptz,
    address_hmac bytea,                                    -- null: no letter went out
    token        uuid        not null unique default gen_random_uuid(), -- in the link that blocks; it opens nothing else
    is_refused   boolean     not null default false
);
create index invitation_letters_waiting on invitation_letters (host_id) where sent_at is null;
create index invitation_letters_by_time on invitation_letters (sent_at);
create index invitation_letters_by_address on invitation_letters (address_hmac);
create index invitation_letters_by_import on invitation_letters (import_id);

create view v_invitation_letters as select invited_id, sent_at from invitation_letters;
