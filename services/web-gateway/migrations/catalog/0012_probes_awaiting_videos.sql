-- The last run lacked the two videos of its Boomstream part, so it is repeated once the course has them.
alter table probes add column awaits_videos boolean not null default false;
