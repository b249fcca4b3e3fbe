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

-- Search. Every slice matches names and titles with search_key() and search_matches(): see libs/slices/README.md.

-- Lowercase and without accents or apostrophes, with Cyrillic spelled in Latin, letter by letter. In the locale C,
-- pg_trgm indexes only ASCII.
create function transliterate(words text) returns text language plpgsql immutable strict parallel safe as $$
declare
    t text := lower(normalize(words, nfkd) collate "und-x-icu");
begin
    t := regexp_replace(t, '[\u0300-\u036f''`‘’ʼьъ]', '', 'g');
    t := replace(replace(replace(replace(replace(t, 'ж', 'zh'), 'х', 'kh'), 'ц', 'ts'), 'ч', 'ch'), 'ш', 'sh');
    t := replace(replace(replace(replace(replace(t, 'щ', 'shch'), 'ю', 'yu'), 'я', 'ya'), 'є', 'ye'), 'ß', 'ss');
    return translate(t, 'аеоинврлсктмдпубгзыфэіґәғқңөұүһłøđı', 'aeoinvrlsktmdpubgzyfeigagknouuhlodi');
end $$;

-- Gives the usual spellings of a transliterated name one form: Yulia, Julia and Yuliya; Olha and Olga. Punctuation
-- separates words, and the domain of an email address is dropped.
create function fold_spelling(latin text) returns text language plpgsql immutable strict parallel safe as $$
declare
    t text := regexp_replace(latin, '@\S*|[!-/:-?[-`{-~]', ' ', 'g');
begin
    t := replace(replace(replace(replace(replace(t, 'kh', 'g'), 'shch', 'S'), 'sch', 'S'), 'sh', 'S'), 'zh', 'Z');
    t := replace(replace(replace(replace(replace(t, 'ch', 'C'), 'ph', 'f'), 'th', 't'), 'tz', 'ts'), 'x', 'ks');
    t := regexp_replace(translate(replace(t, 'nder', 'ndr'), 'cqwjyh', 'kkviig'), 'i+[eo]', 'e', 'g');
    return regexp_replace(t, '([a-z])\1', '\1', 'g');
end $$;

-- The text to store and index: both forms, with a space on either side of each word.
create function search_key(words text) returns text language plpgsql immutable strict parallel safe as $$
declare
    latin text := accounts.transliterate(words);
begin
    return ' ' || latin || ' ' || accounts.fold_spelling(latin) || ' ';
end $$;

-- What a key must match: one pattern of each list that is not null. The index is scanned once for each combination of
-- `first` and `second`. So it gets only two words, and of two words with typos only their halves.
create type search_terms as (first text[], second text[], whole_first text[], whole_second text[], third text[], fourth text[]);

create table users (
    id uuid primary key,
    email text not null,
    first_name text not null default '',
    last_name text not null default '',
    -- These two stay null: a student's Boomstream codes are in access.buyers.
    boom_code_ciphertext bytea,
    boom_code_hmac bytea,
    boom_code_version integer not null default 1, -- +1 with each rotation
    stepik_user_id bigint,
    telegram_id bigint,
    google_sub text,
    role text not null default 'student',
    locale text not null default 'ru',
    created_at timestamptz not null default now(),
    updated_at timestamptz not null default now(),
    time_zone text not null default 'UTC'
        constraint users_time_zone_form check (time_zone ~ '^[A-Za-z0-9_+/-]{1,64}$'), -- an IANA name
    notify_by_telegram boolean not null default true,
    notify_by_email boolean not null default true,
    muted_topics text[] not null default '{}', -- of notifications; slice.json declares them
    quiet_from time, -- in the person's own time zone; may end on the next day
    quiet_to time,
    deleted_at timestamptz, -- the row stays, without anything about the person
    google_email text not null default '', -- as last reported by Google; never used to identify a user
    telegram_username text not null default '',
    created_by text, -- as audit_log.actor: 'user/<uuid>', the token's name; null: not known
    -- Digits only, with the country code. Entered by staff; Telegram verifies its owner.
    phone text constraint users_phone_form check (phone ~ '^[1-9][0-9]{7,14}$'),
    stepik_verified_at timestamptz, -- when Stepik verified the ID; null: entered by staff, unverified
    buyer_email text, -- what Boomstream gets; null: the email
    is_locale_known boolean not null default false, -- chosen by a user, or reported by a browser
    is_time_zone_known boolean not null default false,
    initial_code_hmac bytea, -- of the account's ID and the code
    initial_code_expires_at timestamptz, -- of a code that others may know, too, such as one from an imported table
    telegram_verified_at timestamptz, -- when Telegram verified the ID; null: entered by staff, unverified
    stepik_id_scope_course_ids bigint[], -- the courses in which the Stepik ID applies; null: all
    merged_into uuid, -- the account that this one was merged into
    email_verified_at timestamptz, -- when the owner first verified the address
    email_sign_in_disabled_at timestamptz, -- the owner used another method: email sign-in is disabled until verified
    has_duplicate_email boolean not null default false, -- another account had the address first
    pending_stepik_user_id bigint, -- entered by an author; takes effect once the author's course lists it
    marketing_consent_text text, -- the consent text that the user accepted; null: no consent
    marketing_consent_changed_at timestamptz, -- when consent was last given or withdrawn
    -- What limits per person count. An unverified address that staff entered counts as no mailbox: else an author could
    -- use up its owner's limits, or learn from them what the owner has done.
    mailbox_id uuid not null generated always as (case when email like '%.invalid'
        or created_by like 'user/%' and email_verified_at is null and lower(google_email) <> lower(email) then id
        else md5(normalize_mailbox(email))::uuid end) stored,
    links_revoked_at timestamptz, -- see v_link_revocations
    search_key text not null generated always as (search_key(first_name || ' ' || last_name || ' ' || telegram_username
        || case when email like '%.invalid' then '' else ' ' || email end)) stored,
    guest_course_ids bigint[], -- the courses whose staff have entered this name for a guest of an event
    email_last_verified_at timestamptz, -- the latest proof; email_verified_at keeps the first
    -- Where its email arrives, even if staff entered the address.
    delivery_mailbox_id uuid not null generated always as (case when email like '%.invalid' then id
        else md5(normalize_mailbox(email))::uuid end) stored,
    -- For readers who may not see the Telegram username. Null if there is none.
    key_without_username text generated always as (case when telegram_username <> '' then search_key(first_name || ' ' || last_name
        || case when email like '%.invalid' then '' else ' ' || email end) end) stored,
    is_locale_chosen boolean not null default false, -- by a person, unlike a browser's or Telegram's language
    constraint users_role_known check (role in ('student', 'author', 'operator')),
    constraint users_locale_known check (locale in ('ru', 'uk', 'en')),
    constraint users_code_whole check ((boom_code_ciphertext is null) = (boom_code_hmac is null)),
    constraint users_quiet_whole check ((quiet_from is null) = (quiet_to is null)),
    constraint users_email_one_state check (email_verified_at is null or email_sign_in_disabled_at is null)
);
create unique index users_boom_code_key on users (boom_code_hmac);
create unique index users_stepik_user_id_key on users (stepik_user_id);
create unique index users_telegram_id_key on users (telegram_id);
create unique index users_google_sub_key on users (google_sub);
create index users_by_creator on users (created_by) where created_by is not null;
create index users_by_words on users using gin (search_key gin_trgm_ops);
create index users_by_name_and_email on users using gin (coalesce(key_without_username, search_key) gin_trgm_ops);
-- Used for lookups in the views.
create index users_by_own_telegram on users ((case when telegram_verified_at is not null then telegram_id end));
-- Few rows: accounts with an unverified Stepik ID entered by an author.
create index users_with_noted_courses on users (id) where stepik_id_scope_course_ids is not null;
-- Addresses are unique whatever their case; the spelling of the first who wrote it is kept.
create unique index users_email_key on users (lower(email)) where not has_duplicate_email;
create index users_by_email on users (lower(email));
-- Of two requests of one author at the same moment only one makes an account.
create unique index users_noted_email_key on users (lower(email), created_by)
    where created_by like 'user/%' and email_verified_at is null and email_sign_in_disabled_at is null;
create index users_by_mailbox on users (mailbox_id);
create index users_by_delivery_mailbox on users (delivery_mailbox_id);
create index users_by_phone on users (phone) where phone is not null;
create index users_by_phone_ending on users (right(phone, 7)) where phone is not null;
create index users_by_waiting_stepik_id on users (pending_stepik_user_id) where pending_stepik_user_id is not null;
create index users_by_joined_to on users (merged_into) where merged_into is not null;

-- Lists for a day the chats that telegram-bot must erase, since the account no longer has the Telegram ID.
create table unlinked_chats (
    telegram_id bigint primary key,
    left_at timestamptz not null default now()
);

-- Everybody can permanently block an author's unsolicited messages.
create table blocked_senders (
    user_id uuid not null references users on delete cascade,
    sender text not null, -- 'user/<id>' of an author, or 'course/<id>'
    refused_at timestamptz not null default now(),
    primary key (user_id, sender)
);
