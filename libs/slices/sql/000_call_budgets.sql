-- Views and functions over the tables of migrations/0000_call_budgets.sql.

-- The share of the configured rate that may be used at a moment: above 0, and at most 1.
create or replace function budget_share(p_budget call_budgets, p_at timestamptz) returns double precision
language sql stable as $$
    select case when p_budget.ramp_up_duration = '0' or p_budget.paused_until + p_budget.ramp_up_duration <= p_at then 1
        when p_budget.paused_until >= p_at then p_budget.rate_share_after_pause
        else least(1, p_budget.rate_share_after_pause
            + extract(epoch from p_at - p_budget.paused_until) / extract(epoch from p_budget.ramp_up_duration)) end
$$;

-- Takes up to p_calls calls for one instance, which has p_in_flight already. With `taken` = 0: not now; ask again
-- after wait_us, or after quiet_us where the provider asked for a pause. Otherwise the first may start wait_us from
-- now.
--
-- Rate (p_per_second; 0: none): up to 50 ms of unused time are made up for. An urgent call that has to wait leaves a
-- marker, and while that lasts no other is let in; only urgent calls book a start in the future. Slots (p_places: in
-- flight of all instances together; 0: not counted): the instance that waits longest goes first. Crash of the caller:
-- before the commit nothing happened; after it the slots come free with their lease, and the rate has lost a moment.
create or replace function take_from_budget(p_provider text, p_holder text, p_calls int, p_urgent boolean,
    p_per_second double precision, p_places int, p_in_flight int, p_lease interval,
    out taken int, out wait_us bigint, out quiet_us bigint)
language plpgsql as $$
declare
    budget call_budgets;
    t      timestamptz;
    free   timestamptz; -- from then on a call may start
    since  timestamptz; -- this instance waits
    room   int;
begin
    taken := 0;
    wait_us := 0;
    quiet_us := 0;
    select * into budget from call_budgets where provider = p_provider for update;
    if not found then
        insert into call_budgets (provider) values (p_provider) on conflict do nothing;
        select * into budget from call_budgets where provider = p_provider for update;
    end if;
    t := clock_timestamp();
    p_per_second := p_per_second * budget_share(budget, t);
    free := case when p_per_second > 0 then greatest(budget.next_call_at, t - interval '50 milliseconds') else t end;

    if budget.paused_until > t then
        quiet_us := extract(epoch from least(budget.paused_until, t + interval '1 day') - t) * 1000000;
    elsif budget.urgent_priority_until > t and not p_urgent then
        wait_us := extract(epoch from budget.urgent_priority_until - t) * 1000000;
    elsif free > t + (case when p_urgent then interval '2 seconds' else interval '2 milliseconds' end) then
        wait_us := extract(epoch from free - t) * 1000000;
    elsif free > t then
        taken := 1;
    elsif p_per_second > 0 then
        taken := least(p_calls, 1 + floor(extract(epoch from t - free) * p_per_second)::int);
    else
        taken := p_calls;
    end if;

    if p_places > 0 then
        select h.waiting_since into since from call_holders h
            where h.provider = p_provider and h.holder = p_holder and h.waits_until > t;
        since := coalesce(since, t);
        if taken > 0 then
            select p_places - p_in_flight - coalesce(sum(h.in_flight) filter (where h.held_until > t), 0)
                    - count(*) filter (where h.waits_until > t and h.waiting_since < since and not p_urgent)
                into room from call_holders h where h.provider = p_provider and h.holder <> p_holder;
            taken := greatest(0, least(taken, room));
            wait_us := case when taken = 0 then 25000 else 0 end;
        end if;
    end if;

    if taken > 0 and p_per_second > 0 then
        wait_us := greatest(0, extract(epoch from free - t) * 1000000);
        update call_budgets set next_call_at = free + make_interval(secs => taken / p_per_second) where provider = p_provider;
    elsif taken = 0 and p_urgent and quiet_us = 0 and budget.urgent_priority_until < t + interval '150 milliseconds' then
        update call_budgets set urgent_priority_until = t + interval '300 milliseconds' where provider = p_provider;
    end if;

    if p_places > 0 then
        if taken > 0 or quiet_us > 0 then
            since := null;
        end if;
        update call_holders h set in_flight = p_in_flight + taken, held_until = t + p_lease, waiting_since = since,
                waits_until = t + (wait_us + 100000) * interval '1 microsecond'
            where h.provider = p_provider and h.holder = p_holder;
        if not found then
            delete from call_holders h where h.held_until < t - interval '1 hour'; -- of instances that have ended
            insert into call_holders (provider, holder, in_flight, held_until, waiting_since, waits_until)
                values (p_provider, p_holder, p_in_flight + taken, t + p_lease, since,
                    t + (wait_us + 100000) * interval '1 microsecond');
        end if;
    end if;
end
$$;
