-- Views and functions over the tables of migrations/rewards/0003_gifts.sql.

create or replace view gifts_personal_data as
    select user_id, jsonb_build_object('gift', emoji, 'stars', stars, 'for_courses', courses, 'state', state,
        'at', requested_at) as data, null::bigint[] as courses
    from gift_purchases where user_id is not null and channel is null and state <> 'skipped'
    union all
    select user_id, jsonb_build_object('notified_of_new_gifts_of_bot', bot), null from gift_watchers
    union all
    select user_id, jsonb_build_object('asked_to_open_bot', bot), null from gift_invitations;

create or replace view gifts_today as
    select 'gift_finishers' as kind, courses, approval_pending_since as since, '/admin/gifts?bot=' || bot as path,
        'XTR' as currency, unnest(pending_certificate_gift_prices) as amount
    from gift_bots
    union all
    select 'gift_news', courses, approval_pending_since, '/admin/gifts?bot=' || bot, 'XTR', unnest(pending_new_gift_prices) from gift_bots
    union all
    select 'gift_rules', b.courses, r.updated_at, '/admin/gifts/rules/' || r.rule_id, null, null
    from gift_rules r join gift_bots b using (bot) where r.stop_reason is not null;
