-- Why: the Mini App makes an account for a stranger, and the bot greets a person who has linked Telegram on the site.
-- Code before this migration still works: it adds views.

-- Accounts that a launch of the Mini App made, and that still have Telegram as their only way in.
create view v_app_accounts as
    select u.id as user_id from users u
    where u.created_by = 'sign-in/mini_app' and u.deleted_at is null and u.email like '%.invalid'
        and u.google_sub is null and u.stepik_user_id is null
        and not exists (select from password_hashes p where p.user_id = u.id)
        and not exists (select from user_roles r where r.user_id = u.id);

-- Telegram accounts that their owners linked on the site within the last hour: not in the bot, and not by signing up.
create view v_new_telegram_links as
    select u.id as user_id, u.telegram_id, u.first_name, u.telegram_proved_at as linked_at from users u
    where u.deleted_at is null and u.telegram_proved_at > now() - interval '1 hour'
        and exists (select from audit_log a where a.target = 'user/' || u.id and a.what = 'identity.link'
            and a.after ->> 'way' = 'telegram' and a.at >= u.telegram_proved_at and a.who = a.target and a.through is null);
