-- Why: a refund in Stars needs a balance, so gift rules leave recent payments alone, except those of the bot's owners.
-- Code before this migration still works: it only adds a view.

create view v_kept_stars as select bot, telegram_id, stars, paid_at from star_payments where returned_at is null;
