-- Views and functions over the tables of migrations/accounts/0001_users.sql.

-- LIKE patterns, of which a key must match one, for the query's nth longest word. Null: there is no such word. Each
-- tolerance accepts what those before it do.
--   exact: a whole word; spelling: in any spelling; prefix: the beginning of a word;
--   part: three or more characters anywhere; typo: with one wrong letter, or in the wrong keyboard layout;
--   half: with the first or the second half of the word, one of which any typo leaves intact.
create or replace function search_patterns(query text, ordinal integer, tolerance text) returns text[]
language plpgsql immutable strict parallel safe as $$
declare
    latin_keys constant text := 'qwertyuiop[]asdfghjkl;''zxcvbnm,.`{}:"<>~';
    cyrillic_keys constant text := 'йцукенгшщзхъфывапролджэячсмитьбюёхъжэбюё';
    typed text;
    word text;
    folded text;
    ending text := case when tolerance in ('exact', 'spelling') then ' %' else '%' end;
    patterns text[];
begin
    if ordinal > 1 and query !~ '\s' then
        return null;
    end if;
    select w, latin into typed, word
    from regexp_split_to_table(left(query, 200), '\s+') w,
        accounts.transliterate(ltrim(btrim(w, ',;"«»“”()<>'), '@')) latin
    where latin <> '' order by length(latin) desc, w offset ordinal - 1 limit 1;
    if not found then
        return case when ordinal = 1 then '{}'::text[] end;
    end if;
    patterns := array[case when tolerance in ('part', 'typo', 'half') and word !~ '^[a-z0-9]{1,2}$' then '%' else '% ' end
        || regexp_replace(word, '[%_\\]', '\\\&', 'g') || ending];
    if tolerance in ('typo', 'half') then
        typed := translate(lower(typed collate "und-x-icu"), latin_keys || cyrillic_keys || 'іїє', cyrillic_keys || latin_keys || 's]''');
        patterns := patterns || accounts.search_patterns(typed, 1, 'prefix');
    end if;
    -- Addresses, numbers and codes have one spelling. A full stop may end an initial.
    folded := btrim(accounts.fold_spelling(word));
    if tolerance = 'exact' or word !~ '^[a-z][a-z-]*\.?$' or length(folded) < least(2, length(rtrim(word, '.'))) then
        return patterns;
    end if;
    patterns := patterns || ('% ' || folded || ending);
    if length(folded) not between 4 and 20 then
        return patterns;
    end if;
    ending := case when length(folded) < 6 then ' %' else '%' end; -- Too many words begin almost like a short one.
    if tolerance = 'half' then
        patterns := patterns || array['% ' || left(folded, (length(folded) - 1) / 2) || '%',
            '%' || right(folded, length(folded) / 2) || ending];
    elsif tolerance = 'typo' then
        patterns := patterns || array(
            select distinct '% ' || left(folded, i - 1) || rest || ending
            from generate_series(1, length(folded)) i, unnest(array['_' || substr(folded, i + 1), substr(folded, i + 1),
                '_' || substr(folded, i), substr(folded, i + 1, 1) || substr(folded, i, 1) || substr(folded, i + 2)]) rest);
    end if;
    return patterns;
end $$;

-- The terms for the query's four longest words.
create or replace function search_terms_of(query text, tolerance text) returns search_terms
language plpgsql immutable strict parallel safe as $$
declare
    indexed constant text := case when tolerance = 'typo' and query ~ '\s' then 'half' else tolerance end;
begin
    return (accounts.search_patterns(query, 1, indexed), accounts.search_patterns(query, 2, indexed),
        case when indexed <> tolerance then accounts.search_patterns(query, 1, tolerance) end,
        case when indexed <> tolerance then accounts.search_patterns(query, 2, tolerance) end,
        accounts.search_patterns(query, 3, tolerance), accounts.search_patterns(query, 4, tolerance));
end $$;

-- Whether the key matches all terms. The planner inlines this function. `is_one_word` says that `terms.second` is null:
-- a cached plan has it as a constant, while `terms` stays a parameter. IS NOT FALSE keeps the planner from using the
-- index for that condition.
create or replace function matches_terms(key text, terms search_terms, is_one_word boolean) returns boolean
language sql immutable parallel safe
return key like any ((terms).first) and (is_one_word or key like any ((terms).second))
    and ((terms).whole_first is null or (key like any ((terms).whole_first) and key like any ((terms).whole_second)) is not false)
    and (is_one_word or (terms).third is null or (key like any ((terms).third) and key like any ((terms).fourth)) is not false);

-- Whether the key has the query's words, in any order. The terms are computed once only if the planner knows the query.
create or replace function search_matches(key text, query text, tolerance text default 'part') returns boolean
language sql immutable parallel safe
return matches_terms(key, search_terms_of(query, tolerance), search_patterns(query, 2, 'exact') is null);

-- For sorting the keys that match: 1 is the best.
create or replace function search_rank(key text, exact search_terms, spelling search_terms, prefix search_terms) returns integer
language plpgsql immutable parallel safe as $$
declare
    is_one_word constant boolean := exact.second is null;
begin
    return case when accounts.matches_terms(key, exact, is_one_word) then 1
        when accounts.matches_terms(key, spelling, is_one_word) then 2
        when accounts.matches_terms(key, prefix, is_one_word) then 3 else 4 end;
end $$;

-- Published. An address in .invalid (RFC 2606) is our placeholder for an account without one.
create or replace view v_users as
    select id as user_id, coalesce(buyer_email, email) as email, first_name, last_name, stepik_user_id, telegram_id,
        case when deleted_at is null then ''::bytea end as boom_code_ciphertext, -- holds no code; see has_code
        boom_code_version, locale, created_at, deleted_at is null as has_code
    from users;

-- Published for notification senders. Deleted users are never notified.
create or replace view v_notification_settings as
    select id as user_id, case when email like '%.invalid' then '' else email end as email,
        case when telegram_verified_at is not null then telegram_id end as telegram_id, locale, time_zone,
        notify_by_telegram as by_telegram, notify_by_email as by_email, quiet_from, quiet_to, muted_topics
    from users where deleted_at is null;

-- For libs/courses: no address, name or code. A Telegram ID counts only once its owner has linked it.
create or replace view v_students as
    select id as user_id, stepik_user_id, case when telegram_verified_at is not null then telegram_id end as telegram_id,
        true as has_code, locale, time_zone
    from users where deleted_at is null;

-- Published: the Stepik IDs that count in these courses only. All others count everywhere. A Stepik ID that an author
-- entered is no proof. It counts only in that author's courses, until Stepik or an admin confirms it.
create or replace view v_unverified_stepik_ids as
    select id as user_id, stepik_user_id, stepik_id_scope_course_ids as courses
    from users where stepik_id_scope_course_ids is not null and stepik_user_id is not null and deleted_at is null;

-- Published for limits per person. A mailbox ID is a hash of an address, so erase its copies with the account.
create or replace view v_mailboxes as select id as user_id, mailbox_id from users;

create or replace view v_unlinked_chats as select telegram_id, left_at from unlinked_chats;

-- Lets other slices follow a merge of accounts even if its event is late or lost.
create or replace view v_merged_accounts as select id as user_id, merged_into from users where merged_into is not null;

-- Deleted and merged accounts, for every slice (libs/runtime).
create or replace view v_closed_accounts as
    select id as user_id, merged_into, deleted_at as ended_at from users where deleted_at is not null;

-- A block belongs to the mailbox, so it holds for every account whose email arrives there. One exception: an author can
-- sign in to an account that they made with anybody's address, and must not block a rival for the address's owner.
-- `offset 0` keeps the planner from hashing the audit log instead of looking up one account (decision 109).
create or replace view v_blocked_senders as
    select u.id as user_id, r.sender
    from blocked_senders r join users blocker on blocker.id = r.user_id join users u using (delivery_mailbox_id)
    where blocker.mailbox_id <> blocker.id or u.mailbox_id = u.id or not exists (select from audit_log
        where target = 'user/' || blocker.id and action in ('session.start', 'identity.link') offset 0)
    union all
    select u.id, sender from invitation_emails i join users u on u.delivery_mailbox_id = i.mailbox_id, unnest(i.senders) sender
    where i.is_refused;

-- The topics that a mailbox's owner has turned off, for the other accounts that staff have made with that mailbox.
create or replace view v_mailbox_muted_topics as
    select u.id as user_id, topic from users u join users holder using (delivery_mailbox_id), unnest(holder.muted_topics) topic
    where u.mailbox_id = u.id and holder.id <> u.id and holder.email_verified_at is not null and holder.muted_topics <> '{}';

create or replace view v_mail_bounces as select user_id, address_hash, bounced_at from mail_bounces;

-- What telegram-bot needs for broadcasts.
create or replace view v_readers as
    select id as user_id, first_name, last_name, marketing_consent_text is not null as wants_offers, marketing_consent_changed_at
    from users where deleted_at is null;

-- Only accounts that their owners have linked: an ID that staff entered may be somebody else's.
create or replace view v_telegram_names as
    select id as user_id, telegram_id, telegram_username from users
    where telegram_verified_at is not null and telegram_id is not null and deleted_at is null;

-- Published for search_matches(): the name and the email address, which are all that the modules' lists show.
create or replace view v_search_keys as
    select id as user_id, coalesce(key_without_username, search_key) as search_key from users where deleted_at is null;

-- For certificates. v_users has the names too, but beside columns that rewards should not read.
create or replace view v_names as
    select id as user_id, first_name, last_name from users where deleted_at is null;

-- Published: a secret link that this person got before `revoked_at` no longer works, because an intruder may have it.
-- Slices read this whenever a link is used, so there is no message that could be late or lost.
create or replace view v_link_revocations as
    select id as user_id, links_revoked_at as revoked_at from users where links_revoked_at is not null;
