-- Views and functions over the tables of migrations/telegram/0003_broadcasts.sql.

-- Functions here read views of other schemas, which may be migrated later.
set local check_function_bodies = off;

create or replace view v_mail_setup as select has_server from mail_setup;

create or replace view v_broadcast_recipients as
    select r.user_id, coalesce(r.course_id, b.course_id) as course_id, b.started_at, r.ordinal,
        -- A cut between words splits no emoji.
        coalesce(nullif(b.subject, ''), substring(left(b.body || ' ', 61) from '^(.+)\s'), left(b.body, 60)) as subject,
        case when r.outcome is null then case when b.state = 'stopped' then 'withdrawn' else 'waiting' end
            when r.outcome = 'sent' then case when r.bot = '' then 'by_email' else 'by_telegram' end
            when r.outcome in ('gone', 'declined') then 'unreachable' else r.outcome end as outcome,
        b.broadcast_id
    from broadcast_recipients r join broadcasts b using (broadcast_id);

-- The first lesson that the person has begun and not passed, or else the first that is not passed. Lessons that are not
-- open on Stepik or wait for review are skipped.
create or replace function next_lesson_of(person uuid, course bigint) returns table (lesson_id bigint, title text)
language sql stable as $$
    with lessons as not materialized (
        select * from learning.v_structure where course_id = course and not is_removed and gradable_steps > 0
            and coalesce(begins_at <= now(), true) and coalesce(closes_at > now(), true)),
    progress as not materialized (select * from learning.v_lesson_state where course_id = course
        and stepik_user_id = (select e.stepik_user_id from accounts.v_user_enrollments e
            where e.user_id = person and e.course_id = course))
    -- The first case is cheap, and it is that of every stuck student. `offset 0` (decision 109) keeps it a lookup of
    -- the begun lessons.
    select lesson_id, (select coalesce(nullif(t.lesson_title, ''), t.lesson_id::text) from lessons t
        where t.lesson_id = ahead.lesson_id)
    from (select coalesce(
        (select t.lesson_id from progress l, lateral (select * from lessons where lesson_id = l.lesson_id offset 0) t
            where not l.passed and l.steps_passed > 0 and l.in_review_since is null order by t.module_position, t.lesson_position limit 1),
        (select lesson_id from lessons where lesson_id not in (select lesson_id from progress where passed or in_review_since is not null)
                and lesson_id not in (select d.lesson_id from access.v_lesson_decision d
                    where d.user_id = person and d.course_id = course and d.reason in ('locked_manually', 'waits_for_author'))
            order by module_position, lesson_position limit 1)) as lesson_id offset 0) ahead
    where lesson_id is not null $$;

-- Whether the person has all these rights now, as an admin, an author or a member of a team. The nil id is the admin
-- token.
create or replace function has_rights(person uuid, required text[]) returns boolean language sql stable as $$
    select person = '00000000-0000-0000-0000-000000000000' or not exists (select from unnest(required) one
        where not exists (select from accounts.v_staff_permissions p where p.user_id = person
            and (p.course_id is null or p.course_id::text = split_part(one, ':', 1)) and split_part(one, ':', 2) = any (p.can_edit))) $$;

-- Whether the person has paid for something in the course, asked for something such as a ticket, or accepted a gift. It
-- is in plpgsql so that the planner does not inline it, and it runs only for the rows that need it.
create or replace function has_accepted_course(person uuid, courses bigint[]) returns boolean
language plpgsql stable set plan_cache_mode = force_generic_plan as $$
begin
    return exists (select from accounts.v_buyers where user_id = person and course_id = any (courses))
        or exists (select from accounts.v_accepted_courses where user_id = person and course_id = any (courses))
        or exists (select from accounts.v_course_students where user_id = person and course_id = any (courses) and has_accepted);
end $$;

-- Those whose address has had a hard bounce in either daemon, and has been neither changed nor verified since.
create or replace function bounced_users() returns table (user_id uuid) language sql stable as $$
    select b.user_id from (select user_id, address_hash, bounced_at from telegram.mail_bounces
        union all select user_id, address_hash, bounced_at from accounts.v_mail_bounces) b
    join accounts.v_emails e on e.user_id = b.user_id
    where md5(lower(e.email)) = b.address_hash and b.bounced_at > coalesce(e.last_verified_at, '-infinity') $$;

-- How a broadcast reaches each of `people` now. `their_courses` has a course for each entry, out of `courses`; of a
-- person's entries the course visited last counts. `bot`: the first of `bots` that the person talks to, '' for email,
-- null if unreachable. Telegram is for people who are enrolled or have accepted the course: of others the staff know
-- only the email, and a count must not reveal more. `is_stranger`: one of those others, or the person has not signed in
-- to an account that an author made. Marketing consent counts for the seller who received it, or, if it was given in
-- the profile, in the person's own courses. What everybody needs is joined; the subqueries run only for those who need
-- them.
create or replace function delivery_routes(people uuid[], their_courses bigint[], courses bigint[], writer uuid, is_offer boolean,
    bots text[], has_mail boolean)
returns table (user_id uuid, course_id bigint, last_viewed timestamptz, chat_id bigint, bot text, is_stranger boolean)
language sql stable as $$
    select distinct on (r.user_id) r.user_id, r.course_id, r.last_viewed, coalesce(n.telegram_id, 0),
        case when x.user_id is not null or 'news' = any (n.muted_topics) then null
            when t.bot is not null and n.by_telegram and (k.is_enrolled or k.has_accepted) then t.bot
            when has_mail and n.by_email and n.email <> ''
                and not exists (select from accounts.v_mailbox_muted_topics m where m.user_id = r.user_id and m.topic = 'news')
                and not exists (select from telegram.bounced_users() b where b.user_id = r.user_id) and (not is_offer
                or p.wants_offers and (k.is_enrolled or k.has_accepted) or exists (select from accounts.v_offer_consents o
                    where o.user_id = r.user_id and r.course_id = any (o.courses)
                        and o.given_at > coalesce(p.marketing_consent_changed_at, '-infinity') offset 0)) then ''
        end,
        (not k.is_enrolled or (n.telegram_id is null
            and exists (select from accounts.v_unverified_stepik_ids s where s.user_id = r.user_id)
            and not exists (select from accounts.v_emails m where m.user_id = r.user_id and m.verified_at is not null)))
            and not k.has_accepted
    -- After DISTINCT ON or "nth = 1" the planner would expect a few hundred people, and look each of them up singly.
    from (select * from (select m.user_id, m.course_id, e.last_viewed, e.user_id is not null as is_enrolled,
            row_number() over (partition by m.user_id order by e.last_viewed desc nulls last, e.user_id, m.course_id) as nth
        from (select unnest(people), unnest(their_courses)) m (user_id, course_id)
        left join accounts.v_user_enrollments e on e.user_id = m.user_id and e.course_id = m.course_id
            and e.course_id = any (delivery_routes.courses)) f where nth <= 1) r
    left join accounts.v_notification_settings n on n.user_id = r.user_id
    left join accounts.v_readers p on p.user_id = r.user_id and is_offer
    left join accounts.v_blocked_senders x on x.user_id = r.user_id
        and (x.sender in ('course/' || r.course_id, 'user/' || writer) or x.sender in (
            select 'user/' || a.user_id from accounts.v_roles a where a.role = 'author' and a.course_id = r.course_id))
    left join telegram.chats t on t.bot = any (delivery_routes.bots) and t.chat_id = n.telegram_id and not t.is_group and t.unreachable_at is null
        and (t.bot, r.course_id) not in (select b.name, c.id from telegram.bots b, unnest(delivery_routes.courses) c (id)
            where b.courses <> '{}' and c.id <> all (b.courses))
    cross join lateral (select r.is_enrolled, telegram.has_accepted_course(r.user_id, array[r.course_id]) as has_accepted) k
    order by r.user_id, array_position(delivery_routes.bots, t.bot) $$;

-- The same for one person; always one row.
create or replace function delivery_route(person uuid, course bigint, writer uuid, is_offer boolean, bots text[], has_mail boolean)
returns table (bot text) language sql stable as $$
    select bot from telegram.delivery_routes(array[person], array[course], array[course], writer, is_offer, bots, has_mail) $$;

-- The recipients that a message would reach now; the count before sending and the list of recipients both come from
-- here. `outcome` is null for people who get the message. The daily limit counts for all courses of these courses'
-- authors together. An automated message skips users already notified for the trigger, and those who have not been on
-- Stepik for 30 days. If the student
-- had to wait (v_student_waits), the 30 days start again after the wait, unless they had run out before it.
create or replace function resolve_recipients(people uuid[], their_courses bigint[], courses bigint[], kind text, writer uuid,
    is_offer boolean, is_automatic boolean, bots text[], has_mail boolean, strangers_a_day integer)
returns table (user_id uuid, course_id bigint, occasion text, was_notified boolean, chat_id bigint, bot text, is_stranger boolean, outcome text)
language sql stable as $$
    with found as materialized (
        select r.user_id, r.course_id, o.occasion, t.was_notified, r.chat_id, r.bot, r.is_stranger
        from telegram.delivery_routes(people, their_courses, courses, writer, is_offer, bots, has_mail) r
        cross join lateral (select case kind when 'finishing' then kind
            when 'away' then 'away/' || (r.last_viewed at time zone 'UTC')::date
            when 'stuck' then 'stuck/' || coalesce((select lesson_id from telegram.next_lesson_of(r.user_id, r.course_id)), 0)
            end as occasion offset 0) o
        cross join lateral (select o.occasion is not null and exists (select from telegram.automated_message_deliveries t
            where t.user_id = r.user_id and t.course_id = r.course_id and t.occasion = o.occasion) as was_notified) t
        where not is_automatic or (not t.was_notified and (r.last_viewed > now() - interval '30 days' or exists (
            select from accounts.v_user_enrollments e join accounts.v_student_waits w using (course_id, stepik_user_id)
            where e.user_id = r.user_id and e.course_id = r.course_id and w.ended_at > now() - interval '30 days'
                and r.last_viewed > w.began_at - interval '30 days' offset 0))))
    select *, case when bot is null then 'declined'
        when is_stranger and user_id >= (select user_id from found where is_stranger and bot is not null order by user_id
            limit 1 offset greatest(0, strangers_a_day - (select count(*) from telegram.broadcasts b
                join telegram.broadcast_recipients r using (broadcast_id)
                where b.started_at > now() - interval '1 day' and r.is_stranger
                    and (r.course_id = any (resolve_recipients.courses) or r.course_id in (
                        select theirs.course_id from accounts.v_roles a join accounts.v_roles theirs using (user_id, role)
                        where role = 'author' and a.course_id = any (resolve_recipients.courses))))))
        then 'limited' end
    from found $$;

-- The students of these courses whom no audience can include.
create or replace function count_without_account(courses bigint[]) returns table (people integer) language sql stable as $$
    select count(distinct stepik_user_id)::int from accounts.v_at_risk_students
    where risk_type = 'no_account' and course_id = any (courses) $$;

-- Recipient and sender data for personalizing a message; always one row. `contact` is the course's, or else the
-- sender's email. `reply_to` is the contact if that is an email, or else the sender's. A sender who has left the
-- course's staff is not named: automated messages outlast them.
create or replace function personalization_data(person uuid, course bigint, writer uuid)
returns table (first_name text, course_title text, contact text, reply_to text) language plpgsql stable
set plan_cache_mode = force_generic_plan as $$
#variable_conflict use_column
begin
    return query select coalesce((select r.first_name from accounts.v_readers r where r.user_id = person), ''),
        coalesce(nullif(c.title, ''), course::text), coalesce(nullif(c.contact, ''), w.email, ''),
        case when c.contact ~ '^[^@/]+@' then c.contact else coalesce(w.email, '') end
    from (select) one left join catalog.v_course_titles c on c.course_id = course
    left join accounts.v_notification_settings w on w.user_id = writer
        and exists (select from accounts.v_staff_permissions p
            where p.user_id = writer and (p.course_id is null or p.course_id = course) and p.can_edit @> '{member}');
end $$;

-- A broadcast as the daemon reads it.
create or replace function broadcast_summary(id uuid)
returns table (stage text, course_ids bigint[], course_title text, author text) language sql stable as $$
    select case b.state when 'confirmed' then 'accepted' when 'running' then 'sending' else b.state end, c.ids,
        (select string_agg(coalesce(nullif(h.title, ''), course_id::text), ', ' order by course_id)
            from unnest(c.ids) as course_id left join catalog.v_course_titles h using (course_id)),
        coalesce((select email from accounts.v_notification_settings n where n.user_id = b.written_by), '')
    from telegram.broadcasts b, lateral (select coalesce(b.courses, array[b.course_id]) as ids) c
    where b.broadcast_id = id $$;
