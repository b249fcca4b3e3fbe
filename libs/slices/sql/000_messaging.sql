-- Views and functions over the tables of migrations/0000_messaging.sql.

-- Shows operators which dead letters were handled after all.
create or replace view v_handled as select handler, message_id from inbox;
