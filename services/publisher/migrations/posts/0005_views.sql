-- Other daemons read one view of each kind, which combines the rows of all topics.

create view v_personal_data as
    select * from drafts_personal_data;

create view v_faults as
    select * from drafts_faults
    union all select * from sending_faults;

create view v_today as
    select *, null::text as title, null::text as time_zone, false as is_at_venue
    from (select * from editor_today union all select * from sending_today) t;
