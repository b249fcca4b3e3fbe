-- Whether a task that was sent for review on Stepik is enough for the lesson's video.
alter table courses add column unlock_on_review boolean not null default false;
