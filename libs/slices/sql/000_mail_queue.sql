-- Views over the tables of migrations/0000_mail_queue.sql.

-- A slice that sends email adds these rows to its v_problems. A sign-in email expires within minutes, so an email that
-- has failed still counts for an hour, unless the server has accepted another since. One refused message is no problem,
-- but three in a row are: some providers block a sender by calling every message spam.
create or replace view mail_problems as
    select 'emails' as kind, min(created_at) as since, count(*) as n,
        (array_agg(problem order by attempted_at desc))[1] as detail
    from mail_queue
    where failure_cause in ('sender', 'message') and (state in ('waiting', 'sending') or state = 'failed'
        and attempted_at > greatest(now() - interval '1 hour', (select max(attempted_at) from mail_queue where state = 'sent')))
    having bool_or(failure_cause = 'sender' or state <> 'failed') or count(*) >= 3
    union all
    select 'email_budget', min(held_at), count(*), null from mail_queue
    where state = 'waiting' and source is not null and quota_charged_at is null and held_at is not null having count(*) > 0;
