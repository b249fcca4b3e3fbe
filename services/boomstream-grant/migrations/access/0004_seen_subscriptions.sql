-- The subscriptions that each course's API key has seen (storage/seen_subscriptions.hpp).

create table seen_subscriptions (
    course_id bigint not null,
    subscription_code text not null,
    key_digest text not null, -- of the encrypted key that saw it; empty: not known
    primary key (course_id, subscription_code)
);

-- Only a confirmed buyer has an `end_date`. We do not know which key added it, so the videos are checked again.
insert into seen_subscriptions (course_id, subscription_code, key_digest)
select distinct course_id, subscription_code, ''
from buyers
where end_date is not null;

update media set next_fetch_at = now();
