-- Why: stage stops a picture when the session that asked for it has ended.

create view v_sessions as select session_id from sessions where expires_at > now();
