-- The feed of access expiry dates is gone.
drop table calendar_links;
