-- Orders never move, so the new author of a course does not see its earlier events, with their sales and buyers.

-- Written in plpgsql, so that the costly look-up of sales runs only for a transferred course.
create or replace function is_of_former_author(of_show uuid) returns boolean
language plpgsql stable security definer set search_path = '' as $$
declare
    had_ended boolean := (select s.state <> 'draft' and s.ends_at < c.transferred_at
        from tickets.shows s join catalog.v_course_titles c using (course_id)
        where s.show_id = of_show and c.transferred_at is not null);
begin
    if had_ended is null then
        return false;
    end if;
    return had_ended or exists (select from tickets.shows_sold_before_transfer where show_id = of_show);
end $$;

-- The courses in which a reader needs a permission to see a show. Only the site's staff have one in course 0.
create or replace function guarding_courses(of_show uuid, course bigint) returns bigint[] language sql stable
return case when is_of_former_author(of_show) then array[course, 0] else array[course] end;
