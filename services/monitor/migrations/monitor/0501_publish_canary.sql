-- Why: the canary student gets no certificate and stands in no ranking.

create view v_canary as select user_id from rounds order by began_at desc limit 1;
