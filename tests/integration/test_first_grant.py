"""The main job, end to end: a lesson that is passed on Stepik unlocks its video."""
import contextlib
import datetime
import json
import time
import uuid

import pytest
from support.world import COURSE, TOKEN, World, call, eventually

pytestmark = pytest.mark.modules()


@contextlib.contextmanager
def running_core(name, modules=None):
    """The core daemons. In the end every daemon has to stop cleanly."""
    with World(name, modules=modules) as world:
        world.start_all()
        yield world
        world.assert_no_crashes()
        for instance in reversed(list(world.processes)):
            assert world.stop(instance) == 0, world.log_tail(instance)


def add_course(world):
    """Returns the lessons that can be passed. The first three have a video."""
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]
    assert len(lessons) == 49
    world.attach_videos(lessons[:3])
    return lessons


def add_students(world, lessons):
    """Four students pass the first lesson, and each gets exactly one grant."""
    students = world.enrol(4)
    for stepik_id, _ in students:
        world.pass_lesson(stepik_id, lessons[0])
    world.assert_settled(expected=4, subscriptions=4)
    return students


@pytest.fixture(scope="module")
def world():
    with running_core("first_grant", modules=[]) as world:
        yield world


@pytest.fixture(scope="module")
def lessons(world):
    return add_course(world)


@pytest.fixture(scope="module", autouse=True)  # it counts all grants, so it comes before any test
def students(world, lessons):
    return add_students(world, lessons)


@pytest.fixture
def own_world():
    with running_core("first_grant_with_module") as world:
        yield world


@pytest.mark.main_path
def test_a_passed_lesson_opens_its_video_and_no_other(world, lessons, students):
    opened = world.gateway("GET", f"/v1/access-explanation?user={students[0][1]}&course={COURSE}&lesson={lessons[0]}")
    locked = world.gateway("GET", f"/v1/access-explanation?user={students[0][1]}&course={COURSE}&lesson={lessons[1]}")
    assert opened["open"] is True, f"the passed lesson is locked: {opened}"
    assert (
        locked["open"] is False and locked["student"]["sentence"]
    ), f"the other lesson is open, or has no reason: {locked}"


def test_a_pass_waits_for_the_account(world, lessons):
    """Passed before the student had an account: granted as soon as the account is linked."""
    before = world.grants()
    ((stepik_id, _),) = world.enrol(1, accounts=False)
    world.pass_lesson(stepik_id, lessons[0])
    eventually(
        30,
        "the pass is seen",
        lambda: world.sql(
            "select 1 from learning.v_lesson_state where stepik_user_id = %s and lesson_id = %s and passed",
            stepik_id,
            lessons[0],
        ),
    )
    assert world.grants() == before, "granted to somebody without an account"
    world.gateway("POST", "/v1/users", {"email": f"late{stepik_id}@example.org", "stepik_user_id": stepik_id})
    eventually(30, "the waiting grant opens", lambda: world.grants() == before + 1)


def test_a_pass_waits_for_the_video(world, lessons, students):
    before = world.grants()
    world.pass_lesson(students[0][0], lessons[5])
    eventually(
        30,
        "the pass is seen",
        lambda: world.sql(
            "select 1 from learning.v_lesson_state where stepik_user_id = %s and lesson_id = %s and passed",
            students[0][0],
            lessons[5],
        ),
    )
    world.attach_videos([lessons[5]])
    eventually(30, "the grant opens when the video is attached", lambda: world.grants() == before + 1)


def test_staff_revoke_and_grant_by_hand(world, lessons, students):
    user = students[1][1]
    body = {"user": user, "course": COURSE, "lesson": lessons[0], "reason": "asked for by the test"}
    before = world.grants()
    world.gateway("POST", "/v1/revocations", body)
    eventually(30, "revoked", lambda: world.grants() == before - 1)
    explanation = world.gateway("GET", f"/v1/access-explanation?user={user}&course={COURSE}&lesson={lessons[0]}")
    assert explanation["open"] is False and "asked for by the test" in str(
        explanation
    ), f"the reason is not reported: {explanation}"
    world.gateway("POST", "/v1/grants", body)
    eventually(30, "granted again by hand", lambda: world.grants() == before)


@pytest.mark.modules("guest-list")
def test_a_guest_has_access_until_the_invitation_ends(own_world):
    """A guest has every video. When the invitation is withdrawn or expires, the buyers at Boomstream go, too."""
    world = own_world
    add_students(world, add_course(world))
    world.start("guest-list")
    world.gateway("POST", "/v1/users", {"email": "guest@example.org"})

    def count_buyers():
        return sum(buyer["live"] for buyer in world.buyers())

    def invite(**until):
        return world.gateway("POST", "/v1/guests", {"course_id": COURSE, "email": "guest@example.org", **until})[
            "guest_id"
        ]

    def seconds_until_locked(since):
        eventually(60, "the guest's buyers are deleted", lambda: count_buyers() == before)
        return time.time() - since

    before, grants_before = count_buyers(), world.grants()
    ((videos,),) = world.sql("select count(*) from catalog.v_lesson_media")
    assert videos >= 3
    guest = invite()
    eventually(30, "the guest's videos are open", lambda: count_buyers() == before + videos)
    world.gateway("DELETE", f"/v1/guests/{guest}", expect=(204,))
    revoked = seconds_until_locked(time.time())

    invite()
    eventually(30, "they are open again", lambda: count_buyers() == before + videos)
    ends = time.time() + 5  # still ahead when a busy machine handles the request
    invite(until=datetime.datetime.fromtimestamp(ends, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ"))
    eventually(10, "the invitation has expired", lambda: time.time() >= ends)
    print(f"a guest's buyers were deleted after: withdrawal {revoked:.1f} s, expiry {seconds_until_locked(ends):.1f} s")
    eventually(60, "the guest's grants are closed here, too", lambda: world.grants() == grants_before)


@pytest.mark.modules("billing")
def test_a_paid_course_opens_only_to_buyers(own_world):
    """A pass unlocks nothing that was not bought. What it unlocks to a buyer is gone from Boomstream after a refund;
    how soon is printed."""
    world = own_world  # selling the course would change what the other tests see
    lessons = add_course(world)
    add_students(world, lessons)
    world.start("billing")
    shop, product = str(uuid.uuid4()), str(uuid.uuid4())
    world.sql("insert into billing.sellers (seller_id, name) values (%s, 'Anna')", shop)
    world.sql(
        "insert into billing.seller_courses (course_id, seller_id, purchase_required_since) values (%s, %s, '2000-01-01')",
        COURSE,
        shop,
    )
    world.gateway(
        "PUT",
        f"/v1/products/{product}",
        {
            "title": "The course",
            "state": "on_sale",
            "contents": [{"course_id": COURSE}],
            "prices": [{"currency": "RUB", "amount": "1500"}],
        },
    )
    ((stepik_id, user),) = world.enrol(1)
    world.pass_lesson(stepik_id, lessons[0])

    def explain_access():
        return world.gateway("GET", f"/v1/access-explanation?user={user}&course={COURSE}&lesson={lessons[0]}")

    eventually(30, "the pass is seen", lambda: explain_access()["trail"]["progress"]["passed"])
    explanation = explain_access()
    assert (
        explanation["stage"] == "purchase_required"
        and explanation["student"]["link"] == f"/shop?course={COURSE}&lesson={lessons[0]}"
    ), f"nobody says where to buy: {explanation}"

    before = world.grants()
    (email,) = world.sql("select email from accounts.users where id = %s", user)[0]
    bought_at = time.time()
    order = world.gateway("POST", "/v1/orders", {"product_id": product, "email": email})["order_id"]
    eventually(60, "what was passed is open", lambda: world.grants() == before + 1)
    opened_at = time.time()
    world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": "0", "reason": "changed their mind"})
    eventually(60, "it is closed at Boomstream", lambda: world.grants() == before)
    print(
        f"what was bought opened after {opened_at - bought_at:.1f} s, and was closed {time.time() - opened_at:.1f} s after the refund"
    )


def test_wrong_keys_are_reported_until_they_are_fixed(world, lessons, students):
    """A wrong Boomstream key, a wrong Stepik secret, a token without gradebook access: the daemons stay up, say so
    in health, log and the trail, and recover when it is fixed."""
    keys = {
        "stepik_client_id": "sandbox-client",
        "stepik_client_secret": "sandbox-secret",
        "boomstream_api_key": "sandbox-key",
    }

    def put_keys(**changed):
        world.gateway("PUT", f"/v1/courses/{COURSE}", {**keys, **changed})

    def assert_reported(problem, daemon, text):
        explanation = json.dumps(
            world.gateway("GET", f"/v1/access-explanation?user={students[2][1]}&course={COURSE}&lesson={lessons[1]}"),
            ensure_ascii=False,
        )
        assert problem in explanation, f"the trail does not say '{problem}': {explanation}"
        eventually(60, f"{daemon} logs what is wrong", lambda: text in world.log(daemon))

    put_keys(boomstream_api_key="wrong-key")
    world.pass_lesson(students[2][0], lessons[1])
    problem = eventually(
        40,
        "the provider's refusal is reported",
        lambda: world.sql(
            "select problem from access.v_provider_health where course_id = %s and not ok and problem is not null",
            COURSE,
        ),
    )
    assert_reported(problem[0][0], "boomstream-grant", "rejected the API key of a course")
    before = world.grants()
    put_keys()
    eventually(90, "grants go on once the key is right", lambda: world.grants() >= before + 1)

    def stepik_problem():
        return world.sql(
            "select problems[1] from learning.v_course_health where course_id = %s and not ok "
            "and array_length(problems, 1) > 0",
            COURSE,
        )

    def is_healthy():
        return world.sql("select 1 from learning.v_course_health where course_id = %s and ok", COURSE)

    put_keys(stepik_client_secret="wrong-secret")
    problem = eventually(60, "the refused secret is reported", stepik_problem)
    assert_reported(problem[0][0], "stepik-sync", "wrong_secret")
    put_keys()
    eventually(60, "healthy again with the right secret", is_healthy)

    world.control("PUT", "/settings", {"grade_book_enabled": False})
    problem = eventually(60, "missing rights are reported", stepik_problem)
    assert "grade" in problem[0][0].lower(), f"no word of the grade book: {problem}"
    assert_reported(problem[0][0], "stepik-sync", "grade")
    world.control("PUT", "/settings", {"grade_book_enabled": True})
    eventually(90, "healthy again with rights", is_healthy)
    for instance in ("stepik-sync", "boomstream-grant", "web-gateway"):
        assert world.processes[instance].poll() is None, f"{instance} did not stay up"
        for secret in ("sandbox-secret", "wrong-secret", "sandbox-key", "wrong-key", TOKEN):
            assert secret not in world.log(instance), f"{instance} logs a secret: {secret}"


def test_validation_errors_name_their_field(world, lessons, students):
    code = {"boom_media": "HOP3CJoH"}
    for path, body, field in (
        ("/v1/users", {"email": "not-an-address"}, "email"),
        ("/v1/users", {"email": "a@example.org", "boom_code": "12"}, "boom_code"),
        ("/v1/grants", {"user": "nobody@example.org", "course": COURSE, "lesson": lessons[0], "reason": "x"}, "user"),
        ("/v1/grants", {"user": "nobody@example.org", "course": 1, "lesson": lessons[0], "reason": "x"}, ""),
        ("/v1/grants", {"user": students[0][1], "course": 1, "lesson": lessons[0], "reason": "x"}, "course"),
        ("/v1/grants", {"user": students[0][1], "course": COURSE, "lesson": 1, "reason": "x"}, "lesson"),
        ("/v1/grants", {"user": students[0][1], "course": COURSE, "lesson": lessons[0]}, "reason"),
        (
            f"/v1/courses/{COURSE}/media",
            {"rows": [{"lesson_id": lessons[9], "part": 1, "boom_media": "short"}]},
            "boom_media",
        ),
        (f"/v1/courses/{COURSE}/media", {"rows": [{"lesson_id": 1, "part": 1, **code}]}, "lesson_id"),
        (
            f"/v1/courses/{COURSE}/media",
            {"rows": [{"lesson_id": lessons[9], "part": 1, **code}, {"lesson_id": lessons[9], "part": 1, **code}]},
            "rows",
        ),
    ):
        status, response = call(world.gateway_url, "POST", path, body, TOKEN)
        assert 400 <= status < 500, f"{path} {body}: {status} {response}"
        assert field in (response.get("field") or ""), f"{path} {body}: the field is not named: {response}"


def test_the_api_needs_a_token(world):
    status, _ = call(world.gateway_url, "GET", "/v1/users")
    assert status == 401, f"no token gives {status}"


def test_a_poison_message_is_parked_redriven_and_dropped(world):
    """The message is dead-lettered with its reason, the others continue, and a redrive needs confirmation."""
    world.publish("boomstream-grant.passes", "not json")
    eventually(
        30, "the message is parked", lambda: "boomstream-grant.passes" in world.ctl("dead-letters", "list").stdout
    )
    shown = world.ctl("dead-letters", "show", "boomstream-grant.passes").stdout
    assert "reason" in shown, f"no reason shown: {shown}"
    plan = world.ctl("dead-letters", "redrive", "boomstream-grant.passes").stdout
    assert "nothing was changed" in plan, f"redrive acted without confirmation: {plan}"
    result = world.ctl("dead-letters", "redrive", "boomstream-grant.passes", "--yes", "--reason", "try it", check=False)
    assert (
        result.returncode == 1 and "1 failed again" in result.stdout
    ), f"the message did not fail again: {result.stdout}{result.stderr}"
    # the same by the API
    queue = "/v1/dead-letters/boomstream-grant.passes"
    assert {"queue": "boomstream-grant.passes", "dead_letter_count": 1} in world.gateway("GET", "/v1/dead-letters")[
        "queues"
    ], "the API does not report it"
    dead_letter = world.gateway("GET", queue)["messages"][0]
    assert dead_letter["body"] == "not json", "the API shows something else"
    poll_path = world.gateway("POST", queue, {"reason": "once more", "reason_contains": dead_letter["reason"]})[
        "poll_path"
    ]
    eventually(30, "it has failed once more", lambda: world.gateway("GET", poll_path)["failed_again"] == 1)
    drop_output = world.ctl(
        "dead-letters", "drop", "boomstream-grant.passes", "--yes", "--reason", "nobody knows it"
    ).stdout
    assert "1 dropped" in drop_output, f"the message was not dropped: {drop_output}"
    # A pass that was dead-lettered, and whose video was unlocked anyway.
    event = world.sql(
        "select f.event::text from accounts.event_log f join accounts.users u using (stepik_user_id) join access.v_grants g"
        " on g.user_id = u.id and g.lesson_id = f.lesson_id where f.type = 'lesson_passed' and g.state = 'confirmed' limit 1"
    )[0][0]
    world.publish("boomstream-grant.passes.dead", event.replace('"', '\\"'))
    eventually(
        30,
        "the pass is a dead letter",
        lambda: "already processed: 1" in world.ctl("dead-letters", "redrive", "boomstream-grant.passes").stdout,
    )
    result = world.ctl("dead-letters", "redrive", "boomstream-grant.passes", "--yes", "--reason", "look again").stdout
    assert "0 processed, 1 already processed, 0 failed again" in result, f"it was done twice: {result}"
    assert "no dead letters" in world.ctl("dead-letters", "list").stdout, "a dead letter is left"
    audit_row_count = world.sql(
        "select count(*) from accounts.audit_log where action in ('messages.redrive', 'messages.discard')"
    )[0][0]
    assert audit_row_count == 4, f"the audit log has {audit_row_count} of 4"
