-- Why: for staff without a second factor the bot's word was enough, so its token or a stolen Telegram account had their
-- rights. Now all staff open the bot's commands on the site, for twelve hours; who has a second factor shows it there.
-- Code before this migration still works: it leads the newly locked staff to setting up a second factor.

-- For people without a second factor; second_factors.bot_until counts for the others.
alter table user_roles add column bot_until timestamptz;

create or replace view v_locked_staff as
select u.id as user_id from users u left join second_factors f on f.user_id = u.id and f.confirmed_at is not null
where exists (select from user_roles r where r.user_id = u.id)
  and case when f.user_id is not null then coalesce(f.bot_until <= now(), true)
      else exists (select from user_roles r where r.user_id = u.id and r.role = 'admin')
        or not exists (select from user_roles r where r.user_id = u.id and r.bot_until > now()) end;
