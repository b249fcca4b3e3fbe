-- Why: an e-mail address is enough to sign in (decision 64). A letter's digits and link belong to an address, which may
-- have no account yet.
-- Code before this migration still works: it only adds a table, a view and columns with defaults.

create table email_sign_ins (
    sign_in_id   uuid primary key,
    email        text not null,
    link_hash    bytea not null unique, -- SHA-256 of the link's token
    code_hmac    bytea not null,        -- of the eight digits
    browser_hash bytea not null,        -- the digits count only in the browser that asked for the letter
    next         text not null,         -- the page that the person came for
    wrong_tries  integer not null default 0,
    code_until   timestamptz not null,
    expires_at   timestamptz not null,
    used_at      timestamptz
);
create index email_sign_ins_by_email on email_sign_ins (lower(email));
create index email_sign_ins_by_expiry on email_sign_ins (expires_at);

-- How often each of two accounts had played the lesson when they were joined. Billing shows a seller what was bought
-- twice only if one of the two purchases was never opened.
alter table watched
    add column plays_of_stayed integer not null default 0,
    add column plays_of_joined integer not null default 0;
create view v_joined_plays as select user_id, course_id, lesson_id, plays_of_stayed, plays_of_joined from watched;
