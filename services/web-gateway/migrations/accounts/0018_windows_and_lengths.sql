-- The student has opened the player's own window since this attempt. No report can reach us from there.
alter table playback_attempts add column left_for_window boolean not null default false;

-- The length of the recording that `position` is in, in seconds, as its player has reported; 0: not known.
alter table playback_positions add column length integer not null default 0;

-- A video that was left at its end now has the position 0, so that a second viewing can resume.
update playback_positions set position = 0 where ended_at is not null and position <> 0;
