-- All instances together keep to the rate limits of a provider's API (libs/budget).

-- One row per provider, locked for the length of one short statement.
create table call_budgets (
    provider     text             primary key,
    next_call_at      timestamptz      not null default '-infinity', -- the earliest start of the next call
    paused_until timestamptz      not null default '-infinity', -- the provider asked for it (Retry-After)
    urgent_priority_until timestamptz      not null default '-infinity', -- an urgent call waits: others yield
    rate_share_after_pause    double precision not null default 1,           -- the share of the rate when the pause ends, …
    ramp_up_duration     interval         not null default '0',         -- … which grows by the whole rate in this time
    per_second   double precision not null default 0,           -- informational: the rate …
    circuit      text             not null default 'closed'     -- … and whether the provider responds
) with (fillfactor = 10, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);

-- Calls in flight, one row per instance. What a killed one held is free again when its lease runs out.
create table call_holders (
    provider    text        not null,
    holder      text        not null,
    in_flight   int         not null,
    held_until  timestamptz not null,
    waiting_since timestamptz, -- it was asked to retry, …
    waits_until timestamptz, -- … and should have by then
    primary key (provider, holder)
) with (fillfactor = 10, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);
