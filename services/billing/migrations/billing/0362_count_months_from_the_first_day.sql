-- Why: the n-th month ends n months after the first one began, in the buyer's calendar. Adding a month to the last end
-- kept a buyer of 31 January on the 28th for ever.

alter table orders
    add column counted_from timestamptz, -- when the first of these months began; null: at begins_at
    add column months int;               -- from then to ends_at; null: those of its own term

-- A zone that this server does not know counts as UTC: a payment must not fail for it.
create function months_later(since timestamptz, months int, zone text) returns timestamptz
language plpgsql stable as $$
begin
    return ((since at time zone coalesce(zone, 'UTC')) + make_interval(months => months)) at time zone coalesce(zone, 'UTC');
exception when invalid_parameter_value then
    return ((since at time zone 'UTC') + make_interval(months => months)) at time zone 'UTC';
end $$;
