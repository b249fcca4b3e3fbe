"""The views, functions and triggers of services/*/sql, in a database with all modules."""
import concurrent.futures

import pytest
from support import slices
from support.world import ROOT, eventually, services

SIGNATURES = ROOT / "tests/contract/sql-signatures.txt"
SCHEMAS = [schema for declared in slices.declarations().values() for schema in declared["schemas"]]
SELECT_SIGNATURES = """
select line from (
  select relnamespace, 'view ' || c.oid::regclass || ': '
      || string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' order by attnum)
    from pg_class c join pg_attribute on attrelid = c.oid where relkind = 'v' group by c.oid
  union all select pronamespace, 'function ' || pronamespace::regnamespace || '.' || proname
      || '(' || pg_get_function_identity_arguments(oid) || '): ' || pg_get_function_result(oid) from pg_proc
  union all select relnamespace, 'trigger ' || c.oid::regclass || '.' || tgname || ': exists'
    from pg_trigger join pg_class c on c.oid = tgrelid where not tgisinternal
) s (schema, line) where schema::regnamespace::text = any (%s) order by line collate "C"
"""


def test_the_list_of_signatures_is_current(world, request):
    """tests/lint/compatibility compares that list with the last release's."""
    found = [line.replace("timestamp with time zone", "timestamptz") for line, in world.sql(SELECT_SIGNATURES, SCHEMAS)]
    if request.config.getoption("write_signatures"):
        SIGNATURES.write_text("\n".join(found) + "\n")
    hint = "run PYTEST_ADDOPTS=--write-signatures tests/run --only list_of_signatures"
    assert found == SIGNATURES.read_text().splitlines(), hint


@pytest.mark.long("scenarios")
def test_all_definitions_are_applied_again_while_videos_are_granted(world):
    world.start_all()
    for daemon in set(services.daemons()) - set(world.processes) - {"stage"}:  # stage needs a media server
        world.start(daemon)
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:4]
    world.attach_videos(lessons)
    students = world.enrol(10)
    fresh = world.dump_schema()
    world.sql("create or replace function accounts.has_signed_in(person uuid) returns boolean return false")
    for schema in SCHEMAS:
        world.sql(f"update {schema}.schema_migrations set sha256 = 'of an earlier version' where name ~ '^sql/'")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        upgrade = pool.submit(world.ctl, "migrate")
        for lesson in lessons:
            for stepik_id, _ in students:
                world.pass_lesson(stepik_id, lesson)
        while not upgrade.done():
            world.gateway("GET", "/v1/grants")
    assert "applied accounts/sql/" in upgrade.result().stdout
    eventually(120, "every video is granted", lambda: world.grants() == len(lessons) * len(students))
    assert world.dump_schema() == fresh
    world.assert_no_errors_logged()
