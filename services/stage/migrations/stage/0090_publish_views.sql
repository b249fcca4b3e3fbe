-- Why: other daemons read one view of each kind, and each room has its own rows for it.

create view v_personal_data as
    select * from gate_personal_data
    union all select * from chat_personal_data
    union all select * from player_personal_data
    union all select * from money_personal_data
    union all select * from numbers_personal_data;

create view v_faults as
    select * from recording_faults
    union all select * from studio_faults;

create view v_today as
    select * from studio_today;
