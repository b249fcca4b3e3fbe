-- The rows that the other daemons would have written around the students of site_students.sql. Where a row is
-- complicated, the daemon has written one sample (large_school.py), and the students get copies of it.
create temp table people on commit drop as
  select n, id as user_id, email, first_name, stepik_user_id, telegram_id, now() - mod(n, 719) * interval '1 hour' as at
    from accounts.users cross join lateral (select (stepik_user_id - %(first)s)::int as n) ordinal
   where n >= 0 order by n;
analyze people;

-- Learning: one in seven is inactive, one in eleven has passed nothing for ten days, and one in nine watches videos
-- here. For a few, the course is closed.
update learning.enrollments set last_viewed = now() - interval '20 days' where mod(stepik_user_id - %(first)s, 7) = 6;
update learning.lesson_progress set earliest_passed_at = now() - interval '10 days', latest_passed_at = now() - interval '10 days'
 where passed and mod(stepik_user_id - %(first)s, 11) = 10;
insert into accounts.course_closures (user_id, course_id) select user_id, %(course)s from people where mod(n, 700) = 500;
insert into accounts.lesson_views (course_id, lesson_id, user_id)
  select course_id, lesson_id, user_id from people join access.grants using (user_id) where mod(n, 9) = 0;
insert into accounts.playback_positions (user_id, course_id, lesson_id, part, ended_at)
  select user_id, course_id, lesson_id, 1, last_at from accounts.lesson_views;
-- The low transaction id makes these events history, which the feed's readers have passed.
insert into accounts.event_log (xid, event_id, event, recorded_at, type, course_id, lesson_id, stepik_user_id)
  select '3', user_id, jsonb_build_object('id', user_id, 'type', 'lesson_passed', 'data', jsonb_build_object(
           'course_id', %(course)s, 'lesson_id', %(lesson)s, 'stepik_user_id', stepik_user_id, 'backfill', false)),
         at, 'lesson_passed', %(course)s, %(lesson)s, stepik_user_id from people;

-- Support.
insert into accounts.audit_log (at, actor, action, target, request_id)
  select at, 'user/' || %(owner)s, 'user.create', 'user/' || user_id, user_id from people;
insert into accounts.questions (question_id, user_id, course_id, bot, waiting_since, last_at)
  select user_id, user_id, %(course)s, '', case when mod(n, 100) = 3 then at end, at from people where mod(n, 10) = 3;
insert into accounts.question_messages (message_id, question_id, ordinal, is_answer, written_by, text)
  select question_id, question_id, 1, false, user_id, 'When does the next module open?' from accounts.questions;
insert into accounts.faq_entries (entry_id, list, position, question, answer)
  values (gen_random_uuid(), 'school', 1, 'Is there a certificate?', 'Yes.');
insert into guests.guests (guest_id, course_id, email, user_id)
  select user_id, %(course)s, email, user_id from people where mod(n, 100) = 1;

-- Telegram: two in three talk to the bot, and one in five is in the channel.
insert into telegram.telegram_users (telegram_id, first_name) select telegram_id, first_name from people where mod(n, 3) < 2;
insert into telegram.chats (bot, chat_id) select 'main', telegram_id from people where mod(n, 3) < 2;
insert into telegram.channel_members (channel_id, telegram_id, name, status, checked_at)
  select %(channel)s, telegram_id, first_name, 'inside', now() from people where mod(n, 5) = 0;

-- Sales: half have bought the course, and one in ten a ticket.
create temp table sales on commit drop as
  select p.*, sample, gen_random_uuid() as new_id
    from people p join (values (%(order)s::uuid, 2), (%(ticket_order)s, 10)) s (sample, every) on mod(n, every) = 0;
analyze sales;
insert into billing.orders (order_id, number, seller_id, product_id, user_id, email, title, term, contents, currency,
    full_price, total, state, created_at, expires_at, paid_at, begins_at, unlock_mode)
  select new_id, 100 + row_number() over (order by at), seller_id, product_id, s.user_id, s.email, title, term, contents,
         currency, full_price, total, state, at, at, at, at, unlock_mode
    from sales s join billing.orders on order_id = sample;
insert into billing.order_goods (order_id, item_id, course_id)
  select new_id, item_id, course_id from sales join billing.order_goods on order_id = sample;
insert into billing.order_courses (order_id, course_id, user_id) select new_id, %(course)s, user_id from sales;
insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key, provider_object_id, created_at,
    succeeded_at)
  select new_id, new_id, account_id, currency, amount, state, new_id, new_id, at, at
    from sales join billing.payments on order_id = sample;
insert into billing.ledger (transaction_key, account, seller_id, provider, currency, amount, order_id, at)
  select replace(transaction_key, split_part(transaction_key, '/', 2), new_id::text), account, seller_id, provider, currency, amount,
         new_id, s.at
    from sales s join billing.ledger on order_id = sample;
update billing.ledger_check_cursor set last_entry_id = (select max(entry_id) from billing.ledger);
insert into billing.entitlements (order_id, user_id, course_id, lesson_id, since, until)
  select new_id, s.user_id, course_id, lesson_id, at, at + interval '60 days'
    from sales s join billing.entitlements on order_id = sample;
-- One in ten has subscribed, and a third of those have cancelled.
update billing.orders set term = 'month', ends_at = now() + interval '20 days', subscription_id = order_id, period = 1
  from sales where order_id = new_id and sample = %(order)s and mod(n, 10) = 0;
insert into billing.subscriptions (subscription_id, payment_id, paid_until, renews_at, created_at, state, cancelled_at, cancel_reason)
  select order_id, order_id, ends_at, ends_at, created_at, case when is_cancelled then 'cancelled' else 'active' end,
         case when is_cancelled then now() end, case when is_cancelled then 'buyer' end
    from billing.orders, lateral (select mod(number, 3) = 0 as is_cancelled) c where period = 1;
insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day, state, created_at, ended_at)
  select user_id, %(package)s, new_id, user_id, at, case when mod(n, 100) = 0 then 'waiting' else 'done' end, at,
         case when mod(n, 100) > 0 then at end from sales where sample = %(order)s;
update webhooks.webhooks set user_id = %(owner)s;
insert into webhooks.deliveries (webhook_id, event_id, type, course_id, ordering_key, body, state, attempt_count, last_attempt_at, response_status)
  select %(webhook)s, new_id, 'grant_issued', %(course)s, '', '{}', 'delivered', 1, now(), 200 from sales;

-- The show: half of the ticket holders have checked in, and the others have watched the stream for half an hour.
insert into tickets.tickets (ticket_id, show_id, ticket_type_id, order_id, ordinal, buyer_id, holder_id, holder_name, created_at)
  select new_id, show_id, ticket_type_id, new_id, ordinal, user_id, user_id, first_name, at
    from sales join tickets.tickets on order_id = sample;
insert into tickets.scans (scan_id, entrance_id, ticket_id, is_admitted, scanned_at)
  select new_id, entrance_id, new_id, true, now() from sales, tickets.entrances where sample = %(ticket_order)s and mod(n, 20) = 0;
update stage.streams set started_at = date_trunc('minute', now()) - interval '30 minutes';
insert into stage.viewed_minutes (show_id, user_id, minute, seconds)
  select show_id, user_id, started_at + m * interval '1 minute', 60
    from stage.streams, generate_series(0, 29) m, people where mod(n, 20) = 10;

-- Rewards: one in five has taken the exam, and one in ten has a certificate.
insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, started_at, ends_at, submitted_at,
    correct_count, is_passed, stepik_user_id)
  select user_id, %(exam)s, user_id, jsonb_build_array(jsonb_build_object('question_id', %(exam_question)s)), 60, at, at, at,
         (mod(n, 10) = 9)::int, mod(n, 10) = 9, stepik_user_id from people where mod(n, 5) = 4;
insert into rewards.answers (attempt_id, ordinal, question_id, given, is_correct)
  select attempt_id, 1, %(exam_question)s, '"3"', is_passed from rewards.exam_attempts;
insert into rewards.certificates (certificate_id, template_id, user_id, code, state, courses, stepik_user_id, earned_at,
    issued_at, version, name)
  select user_id, template_id, user_id, left(md5(email), 12), 'issued', courses, stepik_user_id, day, day, 1, first_name
    from people, rewards.certificate_templates, lateral (select now() - mod(n, 367) * interval '1 day' as day) d where mod(n, 10) = 9;
insert into rewards.leaderboard_entries (course_id, stepik_user_id, user_id, points, month_points, reached_at, exams)
  select %(course)s, stepik_user_id, user_id, 10 * mod(n * 31, 50), 10 * mod(n * 31, 50), at, (mod(n, 10) = 9)::int from people;
