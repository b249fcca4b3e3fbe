-- Views and functions over the tables of migrations/0000_messaging.sql.

-- Shows operators which dead letters were handled after all.
create or replace view v_handled as select handler, message_id from inbox;

-- The daemon renews these while it is ready (libs/runtime).
create or replace view v_heartbeat as
    select holder as process, held_until > now() as is_current from leases where name like 'heartbeat/%';
