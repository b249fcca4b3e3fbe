-- Views and functions over the tables of migrations/telegram/0004_stars.sql.

create or replace view v_star_invoices as select payment_id, link, refusal, cancelled_at from star_invoices;

create or replace view v_star_payments as
    select charge_id, bot, payment_id, stars, paid_at, requested_by, refusal, returned_at, renewal_stopped_at from star_payments;

-- `gifts`: [{"gift_id": "5170145012310081615", "stars": 15, "emoji": "💝"}, …] in Telegram's order; a limited gift also
-- has "remaining" and "total". `gifts` and `balance` are null if the read failed or is older than five minutes.
-- The balance allows for gifts that were done since the reading.
-- A bot belongs to the people who are authors of every course in v_bots.courses (empty: of all courses).
create or replace view v_gift_lists as
    select l.bot, case when l.read_at > now() - interval '5 minutes' then l.gifts end as gifts,
        case when l.read_at > now() - interval '5 minutes' then l.balance - (
            select coalesce(sum(c.stars), 0)::bigint from gift_calls c
            where c.bot = l.bot and c.state = 'done' and c.settled_at > l.read_at
                and c.requested_at > l.read_at - interval '1 minute') end as balance,
        l.read_at
    from gift_lists l;

-- waiting → requested → done, refused, or unknown → done, not_completed. After a 429 or a call that was not sent,
-- requested → waiting. not_completed → done happens only if Telegram pays later than it promises. `stars` of a done
-- call is what was paid.
create or replace view v_gift_calls as
    select purchase_id, bot, gift_id, stars, state, reason, detail, queued_at, requested_at, settled_at from gift_calls;

-- `content` is image/webp, image/jpeg or image/png for a thumbnail, and unpacked Lottie (application/json) for an
-- animation. `sha256` (hex) names it in URLs.
create or replace view v_gift_stickers as
    select gift_id, kind, sha256, content_type, content from gift_stickers where content is not null;

-- The people whom a bot has met, so that it can send them a gift. Join accounts.v_students by telegram_id.
create or replace view v_known_chats as select bot, chat_id as telegram_id from chats where not is_group and unreachable_at is null;

-- A refund in Stars needs a balance, so gift rules leave recent payments alone, except those of the bot's owners.
create or replace view v_reserved_stars as select bot, telegram_id, stars, paid_at from star_payments where returned_at is null;
