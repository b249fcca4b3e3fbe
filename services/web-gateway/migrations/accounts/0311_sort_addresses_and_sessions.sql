-- Why: the accounts and sessions that are there get what 0310 has columns for. Nobody loses their last way in: an address
-- is closed only where Google, Stepik or Telegram opens the account.
-- Code before this migration still works: it reads none of these columns.

-- An address is proved where its owner set it, came with it from a provider, or came by a letter to it since it was set.
with last_change as (
    select distinct on (target) target, id, at, who = target as is_by_owner from audit_log
    where what = 'user.change' and lower(before->>'email') <> lower(after->>'email') order by target, id desc),
proofs as (
    select u.id, coalesce(
        case when c.is_by_owner then c.at end,
        case when lower(u.google_email) = lower(u.email) or (u.created_by like 'sign-in/%' and c.id is null)
            then u.created_at end,
        -- Without a session before it, a password can only have been set by a letter.
        (select min(a.at) from audit_log a where a.target = 'user/' || u.id and a.id > coalesce(c.id, 0)
            and ((a.what = 'session.start' and a.after->>'signed_in_by' = 'mail_link')
                or (a.what = 'password.set' and not exists (select from audit_log s
                    where s.target = a.target and s.what = 'session.start' and s.id < a.id))))) as at
    from users u left join last_change c on c.target = 'user/' || u.id
    where u.deleted_at is null and u.email not like '%.invalid')
update users u set email_proved_at = p.at from proofs p where p.id = u.id and p.at is not null;

-- The owner of these has come another way, and nobody has asked whose the address is. Notices to an address that an
-- author wrote would tell that author what the owner learns and buys elsewhere.
update users u set email_closed_at = now(), notice_email = notice_email and not acts_as_author(created_by)
where deleted_at is null and email not like '%.invalid' and email_proved_at is null
    and (google_sub is not null or stepik_proved_at is not null or telegram_proved_at is not null)
    and not exists (select from user_roles r where r.user_id = u.id);

delete from sign_in_links l using users u
where u.id = l.user_id and u.email_closed_at is not null and l.signed_in_by = 'mail_link';
delete from password_links l using users u where u.id = l.user_id and u.email_closed_at is not null;
delete from telegram_codes c using users u where u.id = c.user_id and u.email_closed_at is not null;

update sessions s set lent_by = u.created_by from users u
where u.id = s.user_id and s.signed_in_by = 'code' and is_only_author(u.created_by);

-- The audit log does not say which link began a session. It was made within the day before; an author's counts.
update sessions s set lent_by = (select a.who from audit_log a
    where a.target = 'user/' || s.user_id and a.what = 'sign_in_link.create' and a.after->>'signs_in_by' = 'staff_link'
        and a.at between s.created_at - interval '1 day' and s.created_at and is_only_author(a.who) order by a.id desc limit 1)
where s.signed_in_by = 'staff_link';

update sign_in_links l set handed_out_by = (select a.who from audit_log a
    where a.target = 'user/' || l.user_id and a.what = 'sign_in_link.create' and a.at = l.forget_at - interval '2 days' limit 1)
where l.signed_in_by = 'staff_link';

-- A person has one link to the bot at a time: the newest.
update telegram_links l set handed_out_by = (select nullif(a.who, a.target) from audit_log a
    where a.target = 'user/' || l.user_id and a.what = 'telegram_link.create' order by a.id desc limit 1)
where l.user_id is not null;
