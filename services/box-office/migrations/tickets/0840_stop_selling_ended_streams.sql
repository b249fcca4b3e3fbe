-- Why: a stream may end before its announced end. A ticket without a recording then gives nothing, and has no refund
-- button. Code before this migration still works: the view keeps its columns.

set local check_function_bodies = off;

-- Whether the show's stream has ended, and the kind gives neither a seat nor a recording. Reopening the stream undoes this.
create function is_kind_spent(s shows, k kinds) returns boolean
language sql stable security definer set search_path = tickets, pg_temp as $$
    select (s.is_online or k.admits_to = 'stream') and exists (select from stage.v_streams t
        where t.show_id = s.show_id and t.ended_at is not null
            and (coalesce(k.recording_days, s.recording_days) = 0 or t.began_at is null))
$$;

create or replace view sold_kinds as
    select k.kind_id, k.show_id, s.course_id, s.title as page_title, s.title || ': ' || k.title as title, s.about,
        k.currency, k.amount, k.places, case when k.admits_to <> 'stream' then s.places end as places_of_show,
        s.starts_at, s.ends_at, s.is_online or k.admits_to = 'stream' as is_online,
        k.is_on and s.state = 'announced' and (not k.is_pass or exists (select from show_sizes z
            where z.show_id = s.show_id and z.needs_pass and (z.costs_money or s.audience = 'course')))
            and not (s.is_live and is_kind_spent(s, k)) as is_on_sale,
        k.is_pass, s.state = 'cancelled' as is_cancelled
    from kinds k join shows s using (show_id) where s.state <> 'draft';
