-- Why: a season admits to many shows. Where a place or a ticket for the door is needed, its holder orders the show's
-- pass for nothing, and so do the students of a show for the course (decision 85).

set local check_function_bodies = off;

-- The seasons that are good for this show, whenever it takes place.
create function seasons_for(s shows) returns table (kind_id uuid) language sql stable as $$
    select k.kind_id from tickets.kinds k where k.season is not null and s.audience = 'tickets' and (k.course_id = s.course_id
        or k.season_of = 'seller' and exists (select from billing.v_seller_courses a
            join billing.v_seller_courses b using (seller_id) where a.course_id = k.course_id and b.course_id = s.course_id))
$$;

-- Runs as its owner, as a view does.
create function season_holders(s shows) returns table (user_id uuid)
language sql stable security definer set search_path = tickets, pg_temp as $$
    select b.user_id from seasons_for(s) k join billing.v_bought_goods b on b.item_id = k.kind_id
    where b.since < s.ends_at and b.until > s.starts_at
$$;

create view v_listing_guests as
    select k.kind_id as item_id, g.user_id from kinds k join shows s using (show_id)
    cross join lateral (select user_id from season_holders(s)
        union all select user_id from students_of_course(s.course_id) where s.audience = 'course') g
    where k.is_pass and s.state = 'announced' and s.ends_at > now();

-- As before, with `why` = season. The link of an online show with limited places is for those who have taken a place.
create or replace view v_admitted as
    select t.show_id, t.holder_id as user_id, 'ticket' as why
    from tickets t join shows s using (show_id) where t.state = 'valid' and t.holder_id is not null and s.state = 'announced'
    union all select s.show_id, a.user_id, a.why
    from shows s cross join admitted_by_course(s.course_id, s.audience) a
    where s.state = 'announced' and (a.why = 'staff' or not s.is_online or s.places is null)
    union all select s.show_id, h.user_id, 'season'
    from shows s join show_sizes z using (show_id) cross join season_holders(s) h
    where s.state = 'announced' and not z.needs_pass;
