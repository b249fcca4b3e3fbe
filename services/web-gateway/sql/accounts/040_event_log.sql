-- Views and functions over the tables of migrations/accounts/0004_event_log.sql.

-- Published: later daemons catch up from here, then follow their own queue.
create or replace view v_event_log as select seq, xid, event, recorded_at from event_log;
