-- Why: a post was refused in its own author's other course once its approver had left the team, and no retry helped.
-- Code before this migration still works: the function keeps its shape.

set local check_function_bodies = off;

-- Whether the post may go to the channel, or be edited there: the channel is of the post's course, of a course that the
-- approver may sell, or of a course with the same author.
create or replace function may_post_in(p posts, channel uuid) returns boolean language sql stable as $$
    select exists (select from telegram.v_channels c where c.channel_id = channel and (c.course_id = p.course_id
        or exists (select from accounts.v_roles r where r.user_id = p.approved_by
            and (r.role = 'admin' or r.role = 'author' and r.course_id = c.course_id))
        or exists (select from accounts.v_team_members m where m.user_id = p.approved_by
            and m.course_id = c.course_id and 'sales' = any (m.rights))
        or exists (select from accounts.v_roles a join accounts.v_roles b using (user_id, role)
            where role = 'author' and a.course_id = p.course_id and b.course_id = c.course_id)))
$$;
