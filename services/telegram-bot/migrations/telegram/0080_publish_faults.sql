-- Why: incidents are of whatever kinds the slices declare (libs/faults), and letters that wait here are such a fault.
-- Code before this migration still works. It sees an open incident of a renamed kind end, and begin again.

alter table incidents drop constraint incidents_kind_known;
update incidents set kind = case kind when 'grants' then 'refused' when 'subscription' then 'subscription_gone' else 'foreign_buyers' end
    where kind in ('grants', 'subscription', 'buyers') and ended_at is null;
comment on column incidents.course_id is '0: the whole installation';

create view v_faults as
    select 'letters' as kind, null as course_id, null as user_id, min(created_at) as since, count(*) as n, null as people,
           max(problem) as detail, null as reasons
    from mail_queue where state = 'waiting' and problem <> '' having count(*) > 0;
