"""A lock for each video, and free lessons. The player refuses what was not passed, as the page and /v1/why say.

The sandbox also simulates the two kinds of Boomstream that keep a video in one subscription only."""
import re
import signal

import pytest
from support.clock import wait_out_end_of_day
from support.world import COURSE, call, eventually

LOCKS = f"/v1/courses/{COURSE}/locks"
DELAY_SECONDS = 20  # of an answer; the daemon is killed before it comes


def made(world):
    return [s for s in world.control("GET", "/subscriptions")["subscriptions"] if s["name"].startswith("CG-")]


def buyers(world, email):
    return [b for b in world.control("GET", "/ledger")["buyers"] if b["live"] and b["email"].startswith(email)]


def plays(world, lesson, code):
    return call(world.sandbox_url, "GET", f"/V{lesson}/config?id_recovery={code}")[1]["mediaData"] is not None


def problems(world):
    return [lock["problem"] for lock in world.gateway("GET", LOCKS)["locks"] if lock["problem"]]


def free(world, *lessons):
    world.gateway(
        "PUT", f"/v1/courses/{COURSE}/free-lessons", {"lessons": [{"lesson_id": lesson} for lesson in lessons]}
    )


def delay_answer(world, method):
    world.control(
        "POST",
        "/faults",
        {
            "target": "boomstream",
            "kind": "timeout_after",
            "path": f"/api/ppv/{method}",
            "count": 1,
            "millis": DELAY_SECONDS * 1000,
        },
    )


def agree(world, lessons, student, wanted):
    code = buyers(world, student["email"])[0]["hash"]
    why = {
        lesson: world.gateway("GET", f"/v1/why?user={student['id']}&course={COURSE}&lesson={lesson}")["open"]
        for lesson in lessons
    }
    site = world.visitor(student["email"])
    for lesson in lessons:
        says = (f"/lessons/{lesson}/watch" in site.get(f"/lessons/{lesson}"), why[lesson], plays(world, lesson, code))
        assert says == (lesson in wanted,) * 3, f"lesson {lesson}: page, /v1/why and player say {says}"


def pass_lessons(world, lessons):
    ((student, user),) = world.enrol(1)
    for lesson in lessons:
        world.pass_lesson(student, lesson)
    eventually(
        60,
        "the passed lessons are open",
        lambda: len(world.sql("select 1 from access.grants where user_id = %s and state = 'confirmed'", user))
        == len(lessons),
    )
    return world.gateway("GET", f"/v1/users/{user}")


def move_through_kills(world, lessons, student):
    """Each start looks for moves at once. The daemon dies after the first addbuyer, after the second, and after the
    old buyer's deletion."""

    def in_locks():
        return [b["subscription"] for b in buyers(world, student["email"]) if b["subscription"] != group]

    def kill():
        world.stop("boomstream-grant", signal.SIGKILL)
        world.sql(
            "update access.buyers set asked_until = now() where asked_until is not null;"  # its claim runs out
            "update access.subscription_lists set next_at = now()"
        )

    def kill_after(method, has_happened):
        world.start(
            "boomstream-grant", BOOMSTREAM_DEADLINE_SECONDS=str(DELAY_SECONDS)
        )  # else it reads back and goes on
        eventually(60, f"{method} has taken effect", has_happened)
        kill()
        is_open = [
            world.gateway("GET", f"/v1/why?user={student['id']}&course={COURSE}&lesson={lesson}")["open"]
            for lesson in lessons[:2]
        ]
        assert all(is_open), f"a move has closed a lesson: {is_open}"

    ((group,),) = world.sql("select distinct former_code from access.locks")
    kill()
    kill_after("addbuyer", in_locks)  # make_locks has ordered this delay
    assert len(in_locks()) == 1, f"the first buyer did not go alone: {in_locks()}"
    delay_answer(world, "addbuyer")
    kill_after("addbuyer", lambda: len(in_locks()) == 2)
    world.start("boomstream-grant")
    eventually(
        60,
        "the old buyer is spare",
        lambda: world.sql("select 1 from access.buyers where subscription_code = %s and state = 'closing'", group),
    )
    world.stop("boomstream-grant")
    world.sql("update access.buyers set due_at = now() where state = 'closing'")  # 30 days later
    delay_answer(world, "deletebuyer")
    kill_after("deletebuyer", lambda: len(buyers(world, student["email"])) == 2)
    world.start("boomstream-grant")
    eventually(60, "nobody is left in the group", lambda: world.gateway("GET", LOCKS)["former_buyers"] == 0)
    agree(world, lessons, student, lessons[:2])
    again = [b for b in buyers(world, student["email"]) if b["refreshed"]]
    assert not again, f"Boomstream was asked twice for a buyer: {again}"


def make_locks(world, lessons):
    world.control("PUT", "/settings", {"second_subscription": "refused"})
    world.gateway("POST", LOCKS, {})
    eventually(60, "the author is told of the refusal", lambda: problems(world) == ["refused"])
    told = [fault["kind"] for fault in world.gateway("GET", "/v1/trouble")["trouble"]]
    assert told == ["locks"], f"the refusal is no fault: {told}"
    assert len(made(world)) == 1, f"the others wait for the first: {made(world)}"

    world.control("PUT", "/settings", {"second_subscription": "allowed"})
    steps = [
        ("addmedia", lambda: made(world)[0]["media"]),
        ("addbuyer", lambda: buyers(world, "trial@")),
        ("deletebuyer", lambda: not buyers(world, "trial@")),
        ("create", lambda: len(made(world)) == 2),
    ]
    for method, has_happened in steps:
        delay_answer(world, method)
        if method == "addmedia":
            world.gateway("POST", LOCKS, {})
        else:
            world.start("boomstream-grant")
        # Boomstream has carried the call out, and the daemon dies without the answer.
        eventually(60, f"{method} has taken effect", has_happened)
        world.stop("boomstream-grant", signal.SIGKILL)
        world.sql("update access.locks set due_at = now() where due_at is not null")  # its claim runs out
    world.control(
        "POST", "/faults", {"target": "boomstream", "kind": "empty_body", "path": "/api/ppv/create", "count": 1}
    )
    delay_answer(world, "addbuyer")  # of the older student's first move
    world.start("boomstream-grant", BOOMSTREAM_MOVES_AT_ONCE="0")  # the moves begin with the next start
    eventually(90, "each video has its lock", lambda: world.gateway("GET", LOCKS)["exposed_videos"] == 0)
    assert sorted(s["media"] for s in made(world)) == sorted(
        [f"V{lesson}"] for lesson in lessons
    ), f"one for each video: {made(world)}"
    assert not buyers(world, "trial@"), "the trial's buyer is left over"


@pytest.fixture
def lessons(world):
    """Four lessons of a running system. They have no video yet."""
    world.start_all()
    yield [lesson for lesson, steps in world.connect_course() if steps > 0][:4]
    world.assert_nothing_parked()
    world.assert_no_surprises()


@pytest.fixture
def locks(world, lessons):
    world.attach(lessons, single=False)
    world.control("PUT", "/settings", {"second_subscription": "allowed"})
    world.gateway("POST", LOCKS, {})
    eventually(90, "each video has its lock", lambda: world.gateway("GET", LOCKS)["exposed_videos"] == 0)


def test_locks_are_made_once_and_buyers_move_despite_kills(world, lessons):
    world.attach(lessons, single=False)
    assert world.gateway("GET", LOCKS)["exposed_videos"] == 4, "one code opens all four"
    older = pass_lessons(world, lessons[:2])
    make_locks(world, lessons)
    move_through_kills(world, lessons, older)


@pytest.mark.usefixtures("locks")
def test_a_pass_opens_only_its_lock(world, lessons):
    world.control("PUT", "/settings", {"buyers_begin_without_devices": True})
    student = pass_lessons(world, lessons[1:2])
    code = buyers(world, student["email"])[0]["hash"]
    eventually(60, "the passed lesson plays on a new device", lambda: plays(world, lessons[1], code))
    agree(world, lessons, student, lessons[1:2])


@pytest.mark.usefixtures("locks")
def test_visitors_watch_a_free_lesson_with_a_daily_code(world, lessons):
    def code():
        found = re.search(
            r"id_recovery(?:=|&#61;|&#x3D;)(\d{9})",
            str(call(world.gateway_url, "GET", f"/free/{COURSE}/{lessons[0]}")[1]),
        )
        return found and found[1]

    def next_day():
        before = code()
        world.sql(
            "begin; create temporary table days on commit drop as table access.visitor_buyers; delete from access.visitor_buyers;"
            " insert into access.visitor_buyers select lock_id, day - 1, hash, is_live from days;"
            " update access.locks set due_at = now() where purpose = 'visitors'; commit"
        )
        free(world, lessons[0])  # wakes the daemon
        return eventually(60, "a new day's code", lambda: code() not in (None, before) and code())

    wait_out_end_of_day(180)  # the test changes the days itself
    free(world, lessons[0])
    codes = [eventually(60, "the free lesson's page", code)]
    assert [lesson for lesson in lessons if plays(world, lesson, codes[0])] == [
        lessons[0]
    ], "visitors watch the free lesson, and no other"
    codes += [next_day(), next_day()]
    assert [plays(world, lessons[0], c) for c in codes] == [
        False,
        True,
        True,
    ], "yesterday's code lives one day longer, and no more"

    world.control("PUT", "/settings", {"second_subscription": "moved"})
    free(world, lessons[1])
    eventually(60, "the author is told what is missing", lambda: problems(world) == ["one_subscription"])
    assert any(
        s["media"] == [f"V{lessons[1]}"] for s in made(world) if "free" not in s["name"]
    ), "the students have lost a video to visitors"
    eventually(60, "a lesson that is free no more has no visitors", lambda: not buyers(world, "visitors-"))


def test_videos_move_into_their_locks_one_at_a_time(world, lessons):
    """Boomstream takes each video out of the group when it gets its lock, and is slow with the new grants."""
    lessons = lessons[:3]
    world.attach(lessons, single=False)
    student = pass_lessons(world, lessons)
    code = buyers(world, student["email"])[0]["hash"]
    world.control("PUT", "/settings", {"second_subscription": "moved"})
    world.control(
        "POST",
        "/faults",
        {
            "target": "boomstream",
            "kind": "latency",
            "path": "/api/ppv/addbuyer",
            "count": len(lessons) + 1,
            "millis": 1500,
        },
    )
    world.gateway("POST", LOCKS, {})

    def all_have_moved():
        is_done = world.gateway("GET", LOCKS)["exposed_videos"] == 0
        away = [lesson for lesson in lessons if not plays(world, lesson, code)]
        # The first may have come back while the others were asked.
        assert len(away) <= 1 or plays(world, away[0], code), f"a student has lost several videos at once: {away}"
        return is_done and not away

    eventually(90, "each video plays in its lock", all_have_moved)
