-- Why: other daemons read one view of each kind, and each room has its own rows for it.

create view v_personal_data as
    select * from tickets_personal_data
    union all select * from wallet_personal_data
    union all select * from reminders_personal_data
    union all select * from door_personal_data;

create view v_faults as
    select * from tickets_faults;

create view v_today as
    select * from tickets_today
    union all select * from shows_today;
