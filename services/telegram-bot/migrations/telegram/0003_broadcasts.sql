-- Broadcasts are written on the site, in the bot or by a rule, and reach each student by Telegram or by email. The
-- recipients are stored before the first message is sent, so sending resumes with the same people after a crash.
--
-- The planner inlines the functions of this file that return tables. Keep each a single select in `language sql`,
-- neither volatile nor strict.

-- Functions here read views of other schemas, which may be migrated later.
set local check_function_bodies = off;

create table broadcasts (
    broadcast_id uuid primary key,
    bot text not null,
    course_id bigint not null,
    audience text not null, -- 'everybody', 'quiet_7', 'passed_<lesson>', …
    body text not null, -- plain, as the author wrote it
    written_by uuid not null,
    chat_id bigint not null, -- the author's, where its progress is reported …
    message_id bigint not null default 0, -- … in this message
    state text not null default 'draft',
    recipients integer not null default 0,
    queued integer not null default 0, -- the first N recipients are queued or were skipped
    settled integer not null default 0, -- the first N recipients have a known outcome
    sent integer not null default 0,
    gone integer not null default 0, -- have blocked the bot
    declined integer not null default 0, -- wanted no more notifications when their turn came
    failed integer not null default 0, -- rejected by Telegram, or nobody knows whether it arrived
    withdrawn integer not null default 0, -- the broadcast was stopped before their turn
    created_at timestamptz not null default now(),
    started_at timestamptz,
    finished_at timestamptz,
    told_at timestamptz not null default '-infinity',
    told integer not null default 0, -- report count; numbers the edits of the message
    courses bigint[], -- null: course_id alone
    student uuid, -- the recipient of the audience 'one'
    subject text not null default '',
    is_offer boolean not null default false, -- by email it needs the recipient's consent
    is_automatic boolean not null default false,
    by_mail integer not null default 0, -- of `sent`
    limited integer not null default 0, -- left out by the daily limit
    constraint broadcasts_state_known
        check (state in ('draft', 'confirmed', 'running', 'accepted', 'sending', 'stopping', 'done', 'stopped'))
) with (fillfactor = 50);
create index broadcasts_under_way on broadcasts (started_at) where state in ('confirmed', 'running', 'stopping');
create index broadcasts_by_age on broadcasts (created_at);
create index broadcasts_to_send on broadcasts (started_at) where state in ('accepted', 'sending');
create index broadcasts_by_student on broadcasts (student) where student is not null;

-- Kept for a year. A row is written once more, when the outcome of its message is known.
create table broadcast_recipients (
    broadcast_id uuid not null references broadcasts on delete cascade,
    place integer not null, -- 1, 2, …
    chat_id bigint not null,
    user_id uuid not null,
    outcome text, -- sent, gone, declined, failed, withdrawn
    course_id bigint, -- null: the broadcast's
    bot text, -- '': email; null: the broadcast's, or none
    letter_id uuid, -- in mail_queue
    is_stranger boolean not null default false, -- counts towards the daily limit
    primary key (broadcast_id, place)
);
-- Finds queued recipients without an outcome, without scanning finished ones.
create index broadcast_recipients_open on broadcast_recipients (broadcast_id, place) where outcome is null;
create index broadcast_recipients_by_user on broadcast_recipients (user_id);
create index broadcast_recipients_strangers on broadcast_recipients (broadcast_id) where is_stranger;

create table automatic_letters (
    course_id bigint not null,
    audience text not null check (audience in ('stuck', 'away', 'finishing')),
    is_on boolean not null,
    subject text, -- null: the default
    body text, -- null: the default
    is_offer boolean not null,
    changed_by uuid not null,
    checked_at timestamptz not null default '-infinity',
    primary key (course_id, audience)
);

-- An automated message is sent once for each row here.
create table told_occasions (
    user_id uuid not null,
    course_id bigint not null,
    occasion text not null, -- 'stuck/<lesson>', 'away/<day of the last visit>', 'finishing'
    primary key (user_id, course_id, occasion)
);

create view v_broadcast_recipients as
    select r.user_id, coalesce(r.course_id, b.course_id) as course_id, b.started_at, r.place,
        -- A cut between words splits no emoji.
        coalesce(nullif(b.subject, ''), substring(left(b.body || ' ', 61) from '^(.+)\s'), left(b.body, 60)) as subject,
        case when r.outcome is null then case when b.state = 'stopped' then 'withdrawn' else 'waiting' end
            when r.outcome = 'sent' then case when r.bot = '' then 'by_email' else 'by_telegram' end
            when r.outcome in ('gone', 'declined') then 'unreachable' else r.outcome end as outcome,
        b.broadcast_id
    from broadcast_recipients r join broadcasts b using (broadcast_id);

-- The first lesson that the person has begun and not passed, or else the first that is not passed.
create function next_lesson_of(person uuid, course bigint) returns table (lesson_id bigint, title text)
language sql stable as $$
    with lessons as not materialized (
        select * from learning.v_structure where course_id = course and not vanished and gradable_steps > 0),
    progress as not materialized (select * from learning.v_lesson_state where course_id = course
        and stepik_user_id = (select e.stepik_user_id from accounts.v_user_enrolments e
            where e.user_id = person and e.course_id = course))
    -- The first case is cheap, and it is that of every stuck student. OFFSET keeps it a lookup of the begun lessons.
    select lesson_id, (select coalesce(nullif(t.lesson_title, ''), t.lesson_id::text) from lessons t
        where t.lesson_id = ahead.lesson_id)
    from (select coalesce(
        (select t.lesson_id from progress l, lateral (select * from lessons where lesson_id = l.lesson_id offset 0) t
            where not l.passed and l.steps_passed > 0 order by t.module_position, t.lesson_position limit 1),
        (select lesson_id from lessons where lesson_id not in (select lesson_id from progress where passed)
            order by module_position, lesson_position limit 1)) as lesson_id offset 0) ahead
    where lesson_id is not null $$;

-- The students who have passed all lessons of a course but one. Each of them has passed one of the last two lessons, so
-- nobody else's passes are counted.
create function finishing_students(course bigint) returns table (stepik_user_id bigint) language sql stable as $$
    with lessons as materialized (
        select * from learning.v_structure where course_id = course and not vanished and gradable_steps > 0)
    select stepik_user_id from (
        select distinct stepik_user_id from learning.v_lesson_state where course_id = course and passed and lesson_id = any (
            array(select lesson_id from lessons order by module_position desc, lesson_position desc limit 2)) offset 0) far
    where (select count(*) - 1 from lessons) = (
        select count(*) filter (where l.lesson_id in (select lesson_id from lessons)) from learning.v_lesson_state l
        where l.course_id = course and l.stepik_user_id = far.stepik_user_id and l.passed) $$;

-- The people of an audience, each once, with the course that they visited last. `number` is days for the kind 'quiet',
-- and a lesson's id for 'passed' and 'unpassed'. 'stuck' and 'away' are the filters of the site's list of students.
create function audience_members(courses bigint[], kind text, number bigint, student uuid)
returns table (user_id uuid, course_id bigint, last_viewed timestamptz, by_enrolment boolean) language sql stable as $$
    -- All kinds but 'everybody' select by work on Stepik.
    with active as not materialized (
        select course_id, user_id, stepik_user_id, true as is_enrolled, since, until, last_viewed
        from accounts.v_user_enrolments where course_id = any (courses) and not is_teacher and left_at is null),
    -- One branch for each kind: the planner drops the others, and joins the one that is left as a whole.
    chosen as (
        select course_id, user_id, stepik_user_id, is_enrolled, since, until, last_viewed
        from accounts.v_course_students where course_id = any (courses) and not is_teacher and kind = 'everybody'
        union all
        select * from active
        where kind = 'quiet' and coalesce(last_viewed, since) < now() - number * interval '1 day'
        union all
        select * from active e where kind = 'passed' and exists (select from learning.v_lesson_state l
            where (l.course_id, l.lesson_id, l.stepik_user_id) = (e.course_id, number, e.stepik_user_id) and l.passed
                and l.course_id = any (courses))
        union all
        select * from active e where kind = 'unpassed' and not exists (select from learning.v_lesson_state l
            where (l.course_id, l.lesson_id, l.stepik_user_id) = (e.course_id, number, e.stepik_user_id) and l.passed
                and l.course_id = any (courses))
        union all
        select e.* from active e join accounts.v_people_in_need p using (course_id, stepik_user_id)
        where kind in ('stuck', 'away') and p.need = kind and (kind = 'stuck' or not exists (select from active o
            where o.stepik_user_id = e.stepik_user_id and o.last_viewed >= now() - interval '14 days'))
        union all
        select e.* from unnest(courses) c (id) cross join lateral telegram.finishing_students(c.id) f
        join active e on e.course_id = c.id and e.stepik_user_id = f.stepik_user_id where kind = 'finishing'),
    found as (
        select user_id, course_id, last_viewed, is_enrolled as by_enrolment from chosen
        -- Access has not ended. With ">" the planner would expect to lose two rows in three.
        where greatest(coalesce(until, 'infinity'), now()) <> now()
        union all
        select student, audience_members.courses[1], null, false where kind = 'one')
    -- After DISTINCT ON or "nth = 1" the planner would expect a few hundred people, and look each of them up singly.
    select user_id, course_id, last_viewed, by_enrolment from (select *, row_number() over (
        partition by user_id order by last_viewed desc nulls last, course_id, by_enrolment desc) as nth from found) f
    where nth <= 1 $$;

-- In plpgsql, so that only the rows that need it pay for it.
create function has_accepted_course(person uuid, courses bigint[]) returns boolean
language plpgsql stable set plan_cache_mode = force_generic_plan as $$
begin
    return exists (select from accounts.v_course_students where user_id = person and course_id = any (courses) and has_accepted);
end $$;

-- The people of an audience, and how a broadcast reaches each of them now. `bot`: the first of `bots` that the person
-- talks to, '' for email, null if unreachable. Telegram is for people who are enrolled, have paid or have accepted a
-- gift: of others the staff know only the email, and a count must not reveal more. `is_stranger`: one of those others,
-- or the person has not signed in to an account that an author made. What everybody needs is joined; the subqueries run
-- only for those who need them.
create function delivery_routes(courses bigint[], kind text, number bigint, student uuid, writer uuid, is_offer boolean,
    bots text[], has_mail boolean)
returns table (user_id uuid, course_id bigint, last_viewed timestamptz, chat_id bigint, bot text, is_stranger boolean)
language sql stable as $$
    select distinct on (r.user_id) r.user_id, r.course_id, r.last_viewed, coalesce(n.telegram_id, 0),
        case when x.user_id is not null or 'news' = any (n.muted_topics) then null
            when t.bot is not null and n.by_telegram and (k.is_enrolled or k.has_accepted) then t.bot
            when has_mail and n.by_email and n.email <> '' and (not is_offer or p.wants_offers or exists (
                select from accounts.v_offer_consents o
                where o.user_id = r.user_id and o.given_at > coalesce(p.offers_decided_at, '-infinity'))) then ''
        end,
        (not k.is_enrolled or (n.telegram_id is null
            and exists (select from accounts.v_stepik_notes s where s.user_id = r.user_id)
            and not exists (select from accounts.v_emails m where m.user_id = r.user_id and m.proved_at is not null)))
            and not k.has_accepted
    from telegram.audience_members(courses, kind, number, student) r
    left join accounts.v_notice_settings n on n.user_id = r.user_id
    left join accounts.v_readers p on p.user_id = r.user_id and is_offer
    left join accounts.v_refused_senders x on x.user_id = r.user_id
        and (x.sender in ('course/' || r.course_id, 'user/' || writer) or x.sender in (
            select 'user/' || a.user_id from accounts.v_roles a where a.role = 'author' and a.course_id = r.course_id))
    left join telegram.chats t on t.bot = any (delivery_routes.bots) and t.chat_id = n.telegram_id and not t.is_group and t.gone_at is null
        and (t.bot, r.course_id) not in (select b.name, c.id from telegram.bots b, unnest(delivery_routes.courses) c (id)
            where b.courses <> '{}' and c.id <> all (b.courses))
    cross join lateral (select r.by_enrolment or exists (select from accounts.v_user_enrolments e
            where e.user_id = r.user_id and e.course_id = r.course_id) as is_enrolled,
        exists (select from accounts.v_buyers b where b.user_id = r.user_id and b.course_id = r.course_id)
            or telegram.has_accepted_course(r.user_id, array[r.course_id]) as has_accepted) k
    order by r.user_id, array_position(delivery_routes.bots, t.bot) $$;

-- The same for one person; always one row.
create function delivery_route(person uuid, course bigint, writer uuid, is_offer boolean, bots text[], has_mail boolean)
returns table (bot text) language sql stable as $$
    select bot from telegram.delivery_routes(array[course], 'one', 0, person, writer, is_offer, bots, has_mail) $$;

-- The recipients that a message would reach now; the count before sending and the list of recipients both come from
-- here. `outcome` is null for people who get the message. The daily limit counts for all courses of these courses'
-- authors together. An automated message skips users already notified for the trigger, and those who have not been on
-- Stepik for 30 days.
create function resolve_recipients(courses bigint[], kind text, number bigint, student uuid, writer uuid, is_offer boolean,
    is_automatic boolean, bots text[], has_mail boolean, strangers_a_day integer)
returns table (user_id uuid, course_id bigint, occasion text, was_told boolean, chat_id bigint, bot text, is_stranger boolean, outcome text)
language sql stable as $$
    with found as materialized (
        select r.user_id, r.course_id, o.occasion, t.was_told, r.chat_id, r.bot, r.is_stranger
        from telegram.delivery_routes(courses, kind, number, student, writer, is_offer, bots, has_mail) r
        cross join lateral (select case kind when 'finishing' then kind
            when 'away' then 'away/' || (r.last_viewed at time zone 'UTC')::date
            when 'stuck' then 'stuck/' || coalesce((select lesson_id from telegram.next_lesson_of(r.user_id, r.course_id)), 0)
            end as occasion offset 0) o
        cross join lateral (select o.occasion is not null and exists (select from telegram.told_occasions t
            where t.user_id = r.user_id and t.course_id = r.course_id and t.occasion = o.occasion) as was_told) t
        where not is_automatic or (not t.was_told and r.last_viewed > now() - interval '30 days'))
    select *, case when bot is null then 'declined'
        when is_stranger and user_id >= (select user_id from found where is_stranger and bot is not null order by user_id
            limit 1 offset greatest(0, strangers_a_day - (select count(*) from telegram.broadcasts b
                join telegram.broadcast_recipients r using (broadcast_id)
                where b.created_at > now() - interval '3 days' and b.started_at > now() - interval '1 day' and r.is_stranger
                    and (r.course_id = any (resolve_recipients.courses) or r.course_id in (
                        select theirs.course_id from accounts.v_roles a join accounts.v_roles theirs using (user_id, role)
                        where role = 'author' and a.course_id = any (resolve_recipients.courses))))))
        then 'limited' end
    from found $$;

-- Recipient and sender data for personalizing a message; always one row. `contact` is the course's, or else the
-- sender's email. `reply_to` is the contact if that is an email, or else the sender's. A sender who has left the
-- course's staff is not named: automated messages outlast them.
create function personalization_data(person uuid, course bigint, writer uuid)
returns table (first_name text, course_title text, contact text, reply_to text) language sql stable as $$
    select coalesce((select r.first_name from accounts.v_readers r where r.user_id = person), ''),
        coalesce(nullif(c.title, ''), course::text), coalesce(nullif(c.contact, ''), w.email, ''),
        case when c.contact ~ '^[^@/]+@' then c.contact else coalesce(w.email, '') end
    from (select) one left join catalog.v_course_heads c on c.course_id = course
    left join accounts.v_notice_settings w on w.user_id = writer
        and (exists (select from accounts.v_roles r where r.user_id = writer and (r.role = 'admin' or r.course_id = course))
            or exists (select from accounts.v_team_members m where m.user_id = writer and m.course_id = course)) $$;

-- A broadcast as the daemon reads it.
create function broadcast_summary(id uuid)
returns table (stage text, course_ids bigint[], course_title text, author text) language sql stable as $$
    select case b.state when 'confirmed' then 'accepted' when 'running' then 'sending' else b.state end, c.ids,
        (select string_agg(coalesce(nullif(h.title, ''), course_id::text), ', ' order by course_id)
            from unnest(c.ids) as course_id left join catalog.v_course_heads h using (course_id)),
        coalesce((select email from accounts.v_notice_settings n where n.user_id = b.written_by), '')
    from telegram.broadcasts b, lateral (select coalesce(b.courses, array[b.course_id]) as ids) c
    where b.broadcast_id = id $$;
