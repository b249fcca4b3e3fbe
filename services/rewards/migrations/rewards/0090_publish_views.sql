-- Why: other daemons read one view of each kind, and each room has its own rows for it.

create view v_personal_data as
    select * from certificates_personal_data
    union all select * from sittings_personal_data
    union all select * from gifts_personal_data
    union all select * from given_tries_personal_data
    union all select * from places_personal_data;

create view v_faults as
    select * from certificates_faults;

create view v_today as
    select * from certificates_today
    union all select * from gifts_today;
