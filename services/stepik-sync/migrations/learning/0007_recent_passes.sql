-- For v_recent_passes.
create index lesson_progress_by_discovery on lesson_progress (seen_at) where passed and not backfill;
