-- Why: what an author's acts send to people who are not their students has a daily limit, and its reader can refuse the sender.
-- Code before this migration still works: it adds a table and a view.

create table unasked_notices (
    user_id     uuid        not null,
    fact        text        not null,
    course_id   bigint      not null,
    senders     text[]      not null, -- 'course/<id>', and 'user/<id>' of each of its authors at that time
    is_offer    boolean     not null, -- an invitation or a gift; false: videos open or close
    is_counted  boolean     not null, -- the reader was no student of the senders
    token       uuid        not null unique default gen_random_uuid(), -- in the link that refuses; it opens nothing else
    admitted_at timestamptz not null default now(),
    primary key (user_id, fact)
);
create index unasked_notices_counted on unasked_notices (admitted_at) where is_counted;

create view v_unasked_notices as select token, user_id, senders from unasked_notices;
