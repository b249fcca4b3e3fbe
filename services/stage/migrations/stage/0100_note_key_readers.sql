-- Why: a person who has left the team could still stream with a key that the person had copied.

create table key_readers (
    show_id  uuid not null references streams on delete cascade,
    user_id  uuid not null,
    key_salt uuid not null, -- of the key that was shown last
    primary key (show_id, user_id)
);

create or replace view v_personal_data as
    select * from gate_personal_data
    union all select * from chat_personal_data
    union all select * from player_personal_data
    union all select * from money_personal_data
    union all select * from numbers_personal_data
    union all select user_id, jsonb_build_object('kind', 'saw_stream_key', 'show_id', show_id), null from key_readers;
