-- Why: an author could write a stranger's address beside the Stepik number of a student that the author controls. The
-- stranger then counted as that author's student, even after proving the address (decision 58).

-- The views of other slices may not be there yet.
set local check_function_bodies = off;

-- Whether only an author's note of a Stepik number ties the account's owner to that author's courses. The owner
-- confirms the note by proving the number, by buying there, or by watching there after the first proof: before the
-- proof the author could have watched. In plpgsql, so that only the rows that need it pay for it.
create function is_only_noted(u users) returns boolean language plpgsql stable as $$
begin
    if u.stepik_user_id is null or u.stepik_courses is null or u.stepik_proved_at is not null
        or (u.google_sub is null and coalesce(u.email_proved_at, u.telegram_proved_at) is null) then
        return false;
    end if;
    return not exists (select from accounts.watched w where w.user_id = u.id and w.course_id = any (u.stepik_courses)
            and w.last_at > coalesce(least(u.email_proved_at, u.email_closed_at, u.telegram_proved_at), '-infinity'))
        and not exists (select from accounts.v_personal_data d where d.user_id = u.id and d.courses && u.stepik_courses);
end $$;
