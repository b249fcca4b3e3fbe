-- Why: workers of the older system read a buyer's Telegram id and name with each task.
-- Code before this migration still works: it only adds a view.

-- Only accounts that their owners have linked: an id that staff wrote down may be somebody else's.
create view v_telegram_names as
    select id as user_id, telegram_id, telegram_username from users
    where telegram_proved_at is not null and telegram_id is not null and deleted_at is null;
