"""Searches every table of every daemon for a text that should not be stored."""
from support.world import Failed, eventually


def find_traces(world, markers):
    """{table: one of its rows that contains a marker, in any letter case}"""
    patterns = ["%" + marker.replace("_", r"\_") + "%" for marker in markers]
    tables = world.sql(
        "select format('%I.%I', schemaname, tablename) from pg_tables where schemaname !~ '^(pg_|information_schema)'"
    )
    searches = [f"(select '{t}', t::text from {t} t where t::text ilike any(%s) limit 1)" for t, in tables]
    return dict(world.sql(" union all ".join(searches), *[patterns] * len(tables)))


def wait_for_no_traces(world, markers):
    try:
        eventually(30, f"no table has {markers}", lambda: not find_traces(world, markers))
    except Failed:
        raise Failed(f"{markers} still stand in: {find_traces(world, markers)}") from None
