-- Accounts, and what other slices may know about them.

-- pg_trgm is trusted, so the database's owner may create it. It may already exist in another schema.
create extension if not exists pg_trgm with schema public;
select set_config('search_path', 'accounts, public, ' || quote_ident(n.nspname), true)
  from pg_extension e join pg_namespace n on n.oid = e.extnamespace where e.extname = 'pg_trgm';

-- The same as input::normalize_mailbox() in C++.
create function normalize_mailbox(email text) returns text language plpgsql immutable strict as $$
declare
    name text := regexp_replace(split_part(lower(email), '@', 1), '(.)\+.*', '\1');
    domain text := split_part(lower(email), '@', 2);
begin
    return case when strpos(email, '@') = 0 then lower(email)
        when domain in ('gmail.com', 'googlemail.com') then replace(name, '.', '') || '@gmail.com'
        when domain in ('yandex.ru', 'ya.ru', 'yandex.com', 'yandex.by', 'yandex.kz', 'yandex.ua')
            then replace(name, '-', '.') || '@yandex.ru'
        when domain in ('proton.me', 'protonmail.com', 'protonmail.ch', 'pm.me') then translate(name, '.-_', '') || '@proton.me'
        when domain in ('me.com', 'mac.com') then name || '@icloud.com'
        else name || '@' || domain end;
end $$;

create table users (
    id uuid primary key,
    email text not null,
    first_name text not null default '',
    last_name text not null default '',
    -- These two stay null: a student's Boomstream codes are in access.buyers.
    boom_code_box bytea,
    boom_code_hmac bytea,
    code_version integer not null default 1, -- +1 with each rotation
    stepik_user_id bigint,
    telegram_id bigint,
    google_sub text,
    role text not null default 'student',
    locale text not null default 'ru',
    created_at timestamptz not null default now(),
    changed_at timestamptz not null default now(),
    time_zone text not null default 'UTC'
        constraint users_time_zone_form check (time_zone ~ '^[A-Za-z0-9_+/-]{1,64}$'), -- an IANA name
    notice_telegram boolean not null default true,
    notice_email boolean not null default true,
    muted_topics text[] not null default '{}', -- of notifications; slice.json declares them
    quiet_from time, -- in the person's own time zone; may end on the next day
    quiet_to time,
    deleted_at timestamptz, -- the row stays, without anything about the person
    google_email text not null default '', -- as last reported by Google; never used to identify a user
    telegram_username text not null default '',
    created_by text, -- as audit_log.who: 'user/<uuid>', the token's name; null: not known
    code_given boolean not null default true,
    -- Digits only, with the country code. Entered by staff; Telegram verifies its owner.
    phone text constraint users_phone_form check (phone ~ '^[1-9][0-9]{7,14}$'),
    stepik_proved_at timestamptz, -- when Stepik verified the ID; null: entered by staff, unverified
    buyer_email text, -- what Boomstream gets; null: the email
    locale_known boolean not null default false, -- chosen by a user, or reported by a browser
    time_zone_known boolean not null default false,
    first_code_hmac bytea, -- of the account's ID and the code
    first_code_until timestamptz, -- of a code that others may know, too, such as one from an imported table
    telegram_proved_at timestamptz, -- when Telegram verified the ID; null: entered by staff, unverified
    stepik_courses bigint[], -- the courses in which the Stepik ID applies; null: all
    joined_to uuid, -- the account that this one was merged into
    email_proved_at timestamptz, -- when the owner first verified the address
    email_closed_at timestamptz, -- the owner used another method: email sign-in is disabled until verified
    shares_email boolean not null default false, -- another account had the address first
    waiting_stepik_id bigint, -- entered by an author; takes effect once the author's course lists it
    offers_consent text, -- the consent text that the user accepted; null: no consent
    offers_decided_at timestamptz, -- when consent was last given or withdrawn
    -- What limits per person count. An unverified address that staff entered counts as no mailbox: else an author could
    -- use up its owner's limits, or learn from them what the owner has done.
    mailbox_id uuid not null generated always as (case when email like '%.invalid'
        or created_by like 'user/%' and email_proved_at is null and lower(google_email) <> lower(email) then id
        else md5(normalize_mailbox(email))::uuid end) stored,
    links_revoked_at timestamptz, -- see v_link_revocations
    constraint users_role_known check (role in ('student', 'author', 'operator')),
    constraint users_locale_known check (locale in ('ru', 'uk', 'en')),
    constraint users_code_whole check ((boom_code_box is null) = (boom_code_hmac is null)),
    constraint users_quiet_whole check ((quiet_from is null) = (quiet_to is null)),
    constraint users_email_one_state check (email_proved_at is null or email_closed_at is null)
);
create unique index users_boom_code_key on users (boom_code_hmac);
create unique index users_stepik_user_id_key on users (stepik_user_id);
create unique index users_telegram_id_key on users (telegram_id);
create unique index users_google_sub_key on users (google_sub);
create index users_by_creator on users (created_by) where created_by is not null;
-- Staff search by a part of a name or an address. The expression is that of user_search_text().
create index users_by_words on users using gin ((' ' || email || E' \n ' || first_name || ' ' || last_name || ' ' || first_name ||
    E' \n ' || telegram_username) collate "und-x-icu" gin_trgm_ops);
-- Used for lookups in the views.
create index users_by_own_telegram on users ((case when telegram_proved_at is not null then telegram_id end));
-- Few rows: accounts with an unverified Stepik ID entered by an author.
create index users_with_noted_courses on users (id) where stepik_courses is not null;
-- Addresses are unique whatever their case; the spelling of the first who wrote it is kept.
create unique index users_email_key on users (lower(email)) where not shares_email;
create index users_by_email on users (lower(email));
-- Of two requests of one author at the same moment only one makes an account.
create unique index users_noted_email_key on users (lower(email), created_by)
    where created_by like 'user/%' and email_proved_at is null and email_closed_at is null;
create index users_by_mailbox on users (mailbox_id);
create index users_by_phone on users (phone) where phone is not null;
create index users_by_waiting_stepik_id on users (waiting_stepik_id) where waiting_stepik_id is not null;
create index users_by_joined_to on users (joined_to) where joined_to is not null;

-- Lists for a day the chats that telegram-bot must erase, since the account no longer has the Telegram ID.
create table left_chats (
    telegram_id bigint primary key,
    left_at timestamptz not null default now()
);

-- Everybody can permanently block an author's unsolicited messages.
create table refused_senders (
    user_id uuid not null references users on delete cascade,
    sender text not null, -- 'user/<id>' of an author, or 'course/<id>'
    refused_at timestamptz not null default now(),
    primary key (user_id, sender)
);

-- Published. An address in .invalid (RFC 2606) is our placeholder for an account without one.
create view v_users as
    select id as user_id, coalesce(buyer_email, email) as email, first_name, last_name, stepik_user_id, telegram_id,
        case when deleted_at is null then ''::bytea end as boom_code_box, -- holds no code; see has_code
        code_version, locale, created_at, deleted_at is null as has_code
    from users;

-- Published for notification senders. Deleted users are never notified.
create view v_notice_settings as
    select id as user_id, case when email like '%.invalid' then '' else email end as email,
        case when telegram_proved_at is not null then telegram_id end as telegram_id, locale, time_zone,
        notice_telegram as by_telegram, notice_email as by_email, quiet_from, quiet_to, muted_topics
    from users where deleted_at is null;

-- For libs/courses: no address, name or code. A Telegram ID counts only once its owner has linked it.
create view v_students as
    select id as user_id, stepik_user_id, case when telegram_proved_at is not null then telegram_id end as telegram_id,
        true as has_code, locale, time_zone
    from users where deleted_at is null;

-- Published: the Stepik IDs that count in these courses only. All others count everywhere. A Stepik ID that an author
-- entered is no proof. It counts only in that author's courses, until Stepik or an admin confirms it.
create view v_stepik_notes as
    select id as user_id, stepik_user_id, stepik_courses as courses
    from users where stepik_courses is not null and stepik_user_id is not null and deleted_at is null;

-- Published for limits per person. A mailbox ID is a hash of an address, so erase its copies with the account.
create view v_mailboxes as select id as user_id, mailbox_id from users;

create view v_left_chats as select telegram_id, left_at from left_chats;

-- Lets other slices follow a merge of accounts even if its event is late or lost.
create view v_joined_accounts as select id as user_id, joined_to from users where joined_to is not null;

-- Deleted and merged accounts, for every slice (libs/runtime).
create view v_ended_accounts as
    select id as user_id, joined_to, deleted_at as ended_at from users where deleted_at is not null;

create view v_refused_senders as select user_id, sender from refused_senders;

-- What telegram-bot needs for broadcasts.
create view v_readers as
    select id as user_id, first_name, last_name, offers_consent is not null as wants_offers, offers_decided_at
    from users where deleted_at is null;

-- Only accounts that their owners have linked: an ID that staff entered may be somebody else's.
create view v_telegram_names as
    select id as user_id, telegram_id, telegram_username from users
    where telegram_proved_at is not null and telegram_id is not null and deleted_at is null;

-- For certificates. v_users has the names too, but beside columns that rewards should not read.
create view v_names as
    select id as user_id, first_name, last_name from users where deleted_at is null;

-- Published: a secret link that this person got before `revoked_at` no longer works, because an intruder may have it.
-- Slices read this whenever a link is used, so there is no message that could be late or lost.
create view v_link_revocations as
    select id as user_id, links_revoked_at as revoked_at from users where links_revoked_at is not null;
