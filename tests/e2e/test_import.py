"""An author imports her students from a CSV file with bad rows: sees what would happen, row by row, confirms,
watches the progress bar and downloads the result; a student signs in with the code that was made for him. On a
phone and on desktop, each page checked with axe-core in both themes."""
import contextlib

import psycopg2
import pytest

from support.browser_callbacks import serve_callbacks
from support.node import SCREENSHOTS, run_node
from support.world import COURSE, free_port

pytestmark = pytest.mark.modules()


@pytest.fixture
def brake_url(world):
    """Yields a URL that pauses imports. After POST /hold an import can be started, but the gateway skips its locked row
    until POST /release."""
    with contextlib.closing(psycopg2.connect(world.database_url())) as db:

        def hold():
            db.cursor().execute("select from accounts.imports where state = 'previewed' for key share")

        with serve_callbacks({"hold": hold, "release": db.rollback}) as url:
            yield url


def test_author_imports_students_from_a_file_with_bad_rows(world, brake_url):
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    world.start("web-gateway", APP_URL=world.gateway_url)
    world.gateway(
        "PUT", f"/v1/courses/{COURSE}", {"title": "Sample", "stepik_client_id": "c", "stepik_client_secret": "s"}
    )
    author = world.gateway(
        "POST",
        "/v1/users",
        {"email": "author@example.org", "first_name": "Anna", "boom_code": "123456789", "locale": "en"},
    )["id"]
    world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
    scenario = {"email": "author@example.org", "code": "123456789", "rows": 600, "brake": brake_url}
    print(run_node("import.mjs", world.gateway_url, SCREENSHOTS, scenario))
    created = world.sql("select count(*) from accounts.users where created_by = %s", f"user/{author}")[0][0]
    assert created == 2 * scenario["rows"], f"{created} students were made, not {2 * scenario['rows']}"
    world.assert_no_dead_letters()
    world.assert_no_crashes()
