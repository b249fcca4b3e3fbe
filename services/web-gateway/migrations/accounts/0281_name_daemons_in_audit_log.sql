-- Why: any daemon that may note something in the audit log could write a row that looked like web-gateway's own.
-- Code before this migration still works: its rows have neither column.

alter table audit_log
    -- Who wrote the row: 'web-gateway', or the daemon whose broker login published the note. 'login/<name>' for a login
    -- that is no daemon's, 'broker' for a note that was put into the queue by hand. Null: older than this column.
    add column daemon text,
    -- When another daemon's note arrived. `at` is that daemon's word, this is our own clock.
    add column received_at timestamptz;
