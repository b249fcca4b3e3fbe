-- What other slices read.

-- Published for billing: what can be sold.
create or replace view v_goods as
    select package_id as item_id, course_id, title, '/homework?package=' || package_id as path from packages;

-- `courses` keeps an author out of the account of somebody who has sent work to others.
create or replace view v_personal_data as
    select t.user_id, jsonb_strip_nulls(jsonb_build_object('package', p.title, 'created_at', t.created_at, 'address', t.address,
        'comment', t.comment, 'fields', t.fields, 'file', f.name, 'state', t.state, 'ended_at', t.ended_at, 'answer', l.result,
        'lesson', nullif(o.lesson_title, ''))) as data,
        array[p.course_id] as courses
    from tasks t join packages p using (package_id) left join files f using (task_id) left join task_topics o using (task_id)
    left join lease_results l on l.token = t.token;

-- Published for web-gateway: the homework shown on a lesson page. The paths are those of domain/url_paths.hpp.
create or replace view v_lesson_tasks as
    select t.user_id, p.course_id, o.lesson_id, t.number, t.state, coalesce(t.ended_at, t.created_at) as updated_at,
        coalesce(case when o.reply_to is not null then nullif(t.comment, '') end,
            nullif(t.address, ''), f.name, nullif(t.comment, ''), p.title) as sent,
        case when t.state = 'done' then coalesce(l.result, '') else '' end as answer,
        '/homework?task=' || t.task_id as path, '/homework?package=' || t.package_id || '&reply_to=' || t.task_id as reply_path
    from tasks t join task_topics o using (task_id) join packages p using (package_id) left join files f using (task_id)
    left join lease_results l on l.token = t.token
    where t.state <> 'cancelled' and o.lesson_id is not null;

-- Buyers read before they pay how much a package gives a day, and how soon the feedback comes.
create or replace view v_allowances as select package_id as item_id, submissions_per_day, turnaround_seconds from packages;

-- Published for billing: a purchase whose attempt is used has no button for a refund.
create or replace view v_submissions as
    select order_id, package_id as item_id from tasks where state not in ('cancelled', 'failed');

create or replace view v_today as
    select 'homework' as kind, array[p.course_id] as courses, t.created_at as since,
           '/admin/homework/tasks/' || t.task_id as path, null::text as currency, null::bigint as amount,
           null::text as title, null::text as time_zone, false as is_at_venue
    from tasks t join packages p using (package_id) where t.state = 'waiting';

-- For the lesson page. `is_used_today`: the day's units are used up. Only /homework shows rarer reasons for having
-- none.
create or replace view v_current_packages as
    select b.user_id, b.course_id, p.title, '/homework?package=' || p.package_id as path,
        exists (select from quota_days d join tasks t using (user_id, package_id, day)
            where d.user_id = b.user_id and d.package_id = p.package_id and t.order_id = b.order_id
                and d.ends_at > now() and t.state <> 'cancelled'
            group by d.ends_at having count(*) >= p.submissions_per_day) as is_used_today
    from billing.v_bought_goods b join packages p on p.package_id = b.item_id
    where b.since <= now() and coalesce(b.until > now(), true);

-- Feedback stays on the home page for three days, or until the student sends the next homework.
create or replace view v_home_items as
    select t.user_id, 'homework_review' as kind, p.course_id, coalesce(nullif(o.lesson_title, ''), p.title) as title,
        '/homework?task=' || t.task_id as path, t.ended_at as since, null::timestamptz as until,
        null::text as time_zone, false as is_at_venue
    from tasks t join packages p using (package_id) left join task_topics o using (task_id)
    where t.state = 'done' and t.ended_at > now() - interval '3 days' and not exists (
        select from tasks n where n.user_id = t.user_id and n.number > t.number and n.created_at > t.ended_at);

create or replace view v_home_item_users as
    select user_id from tasks where state = 'done' and ended_at > now() - interval '3 days';

create or replace view v_library_items as
    select b.user_id, 'homework_package' as kind, p.course_id, p.title, '/homework?package=' || p.package_id as path,
        min(b.since) as since, nullif(max(coalesce(b.until, 'infinity')), 'infinity') as until,
        null::text as time_zone, false as is_at_venue
    from billing.v_bought_goods b join packages p on p.package_id = b.item_id
    where coalesce(b.until > now(), true) group by b.user_id, p.package_id
    union all select user_id, 'submissions', null, null, '/homework', null, null, null, false from tasks;
