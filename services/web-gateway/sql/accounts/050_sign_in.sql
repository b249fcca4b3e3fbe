-- Views and functions over the tables of migrations/accounts/0005_sign_in.sql.

-- Published for stepik-sync alone.
create or replace view v_stepik_tokens as
    select c.stepik_user_id, c.connection_id, c.connected_at, c.access_token_ciphertext, c.refresh_token_ciphertext, c.expires_at,
        u.id as user_id
    from stepik_connections c join users u using (stepik_user_id)
    where u.stepik_verified_at is not null and u.deleted_at is null;

create or replace view v_stepik_connections as select stepik_user_id, connection_id from v_stepik_tokens;

-- A trigger covers every way in which a link ends: unlinking, erasure, a change by staff. It is deferred because a
-- merge moves the Stepik ID from one account to another within its transaction.
create or replace function delete_unlinked_connection() returns trigger language plpgsql as $$
begin
    delete from accounts.stepik_connections where stepik_user_id = old.stepik_user_id
        and not exists (select from accounts.v_stepik_tokens where stepik_user_id = old.stepik_user_id);
    return null;
end $$;
drop trigger if exists delete_unlinked_connection on users; -- a constraint trigger cannot be replaced
create constraint trigger delete_unlinked_connection after update of stepik_user_id, stepik_verified_at on users
    deferrable initially deferred for each row when (old.stepik_verified_at is not null)
    execute function delete_unlinked_connection();

-- Wakes the gateways, which close the event streams of ended sessions. They find expired sessions by polling once a
-- minute.
create or replace function notify_session_ended() returns trigger language plpgsql as $$
begin
    notify session_ended;
    return null;
end
$$;
create or replace trigger notify_ended after delete on sessions
    for each row when (old.expires_at > now()) execute function notify_session_ended();

create or replace view v_security_alerts as
    select notification_id, user_id, telegram_id, language, changes, notified_at
    from security_alerts where by_telegram and notified_at > now() - interval '1 day';

-- Staff whose commands the bot does not carry out now.
create or replace view v_locked_staff as
    select u.id as user_id from users u left join second_factors f on f.user_id = u.id and f.confirmed_at is not null
    where exists (select from user_roles r where r.user_id = u.id)
    and case when f.user_id is not null then coalesce(f.bot_unlocked_until <= now(), true)
          else exists (select from user_roles r where r.user_id = u.id and r.role = 'admin')
         or not exists (select from user_roles r where r.user_id = u.id and r.bot_unlocked_until > now()) end;

-- Accounts that a launch of the Mini App made, and that still have Telegram as their only sign-in method.
create or replace view v_app_accounts as
    select u.id as user_id from users u
    where u.created_by = 'sign-in/mini_app' and u.deleted_at is null and u.email like '%.invalid'
        and u.google_sub is null and u.stepik_user_id is null
        and not exists (select from password_hashes p where p.user_id = u.id)
        and not exists (select from user_roles r where r.user_id = u.id);

-- Telegram accounts that their owners linked on the site within the last hour: not in the bot, and not by signing up.
create or replace view v_new_telegram_links as
    select u.id as user_id, u.telegram_id, u.first_name, u.telegram_verified_at as linked_at from users u
    where u.deleted_at is null and u.telegram_verified_at > now() - interval '1 hour'
        and exists (select from audit_log a where a.target = 'user/' || u.id and a.action = 'identity.link'
            and a.after ->> 'method' = 'telegram' and a.at >= u.telegram_verified_at and a.actor = a.target and a.via_daemon is null);

-- stage stops playback when the session that asked for it has ended.
create or replace view v_sessions as select session_id from sessions where expires_at > now();
