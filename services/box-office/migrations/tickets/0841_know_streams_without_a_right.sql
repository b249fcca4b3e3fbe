-- Why: a student without a pass, and everybody after a cancellation, read that the show did not exist. And the staff
-- could not download the recording of a cancelled show. Code before this migration still works: it refuses every
-- token of a cancelled show by itself.

create or replace view v_stream_rights as
    select t.show_id, t.holder_id as user_id, 'ticket' as why, coalesce(k.recording_days, s.recording_days) as recording_days
    from tickets t join kinds k using (kind_id) join shows s on s.show_id = t.show_id
    where t.state = 'valid' and t.holder_id is not null and s.state = 'announced' and s.is_live and k.admits_to <> 'door'
    union all select s.show_id, a.user_id, 'staff', s.recording_days
    from shows s cross join staff_of_course(s.course_id) a where s.state <> 'draft' and s.is_live
    union all select s.show_id, a.user_id, 'course', s.recording_days
    from shows s cross join students_of_course(s.course_id) a
    where s.state = 'announced' and s.is_live and s.audience = 'course' and (not s.is_online or s.places is null)
    union all select s.show_id, b.user_id, 'season', s.recording_days
    from shows s cross join seasons_of_stream(s) k cross join buyers_of_item(k.kind_id) b
    where s.state = 'announced' and s.is_live and b.since < s.ends_at and b.until > s.starts_at;

-- Who may know of a show, although it is for a course's students only.
create view v_show_insiders as
    select s.show_id, c.user_id from shows s cross join students_of_course(s.course_id) c where s.audience = 'course'
    union all select show_id, holder_id from tickets where holder_id is not null;
