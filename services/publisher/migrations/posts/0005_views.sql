-- Other daemons read one view of each kind, which combines the rows of all topics.

create view v_personal_data as
    select * from drafts_personal_data;

create view v_faults as
    select * from drafts_faults
    union all select * from sending_faults;

create view v_today as
    select * from editor_today
    union all select * from sending_today;
