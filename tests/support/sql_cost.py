"""Measures what an operation costs the database, without a clock, by pg_stat_statements."""
import collections

Cost = collections.namedtuple("Cost", "statements plans buffers")
FREE = Cost(0, 0, 0)


def track_statements(world):
    """Call this before the daemons connect. Statements inside functions count towards their caller's buffers."""
    world.sql("create extension pg_stat_statements")
    for setting in ("track = 'all'", "track_planning = on", "track_utility = off"):
        world.sql(f'alter database "{world.database}" set pg_stat_statements.{setting}')


def _totals(world, with_functions):
    rows = world.sql(
        "select userid::regrole::text, queryid || ' ' || toplevel, query, calls * toplevel::int, plans,"
        " (shared_blks_hit + shared_blks_read) * toplevel::int"
        " from pg_stat_statements s join pg_database d on d.oid = s.dbid"
        " where d.datname = current_database() and case when toplevel then userid <> current_user::regrole else %s end",
        with_functions,
    )
    return {row[:3]: Cost(*row[3:]) for row in rows}


def cost_of(world, operation, arguments, with_functions=False, batched=()):
    """Calls `operation` with each argument. Returns the Cost of one call, and a text that lists its statements.

    Each statement counts with its minimum over the calls. That leaves out timers, retries and the first plans of a
    connection, which all depend on how busy the machine is, and keeps what every call does.
    `with_functions` adds the plans of statements inside functions. Statements that begin with one of `batched` count
    once, because the clock decides how many batches there are.
    """
    samples, before = [], _totals(world, with_functions)
    for argument in arguments:
        operation(argument)
        after = _totals(world, with_functions)
        samples.append({key: [a - b for a, b in zip(cost, before.get(key, FREE))] for key, cost in after.items()})
        before = after
    minima = {key: Cost(*map(min, zip(*(sample.get(key, FREE) for sample in samples)))) for key in before}
    costs = {key: cost for key, cost in minima.items() if cost != FREE}
    costs |= {key: cost._replace(statements=1) for key, cost in costs.items() if key[2].lstrip().startswith(batched)}
    lines = [f"{role} {cost} {' '.join(query.split())[:100]}" for (role, _, query), cost in costs.items()]
    return Cost(*map(sum, zip(FREE, *costs.values()))), "\n".join(sorted(lines))
