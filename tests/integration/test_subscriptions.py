"""A code for each student and video, the move from a group to that, and free lessons. The page, /v1/access-explanation and the
sandbox's player must agree."""
import re
import signal

import pytest
from support.clock import wait_out_end_of_day
from support.fault_injection import inject_faults, wait_for_injected_faults
from support.subscriptions import (
    SUBSCRIPTION,
    assert_moved_once,
    can_watch,
    change_to_single,
    expire_claims,
    former_buyers,
    has_finished_trial,
    live_buyers,
    pass_lessons,
    plays,
)
from support.world import COURSE, call, eventually

pytestmark = pytest.mark.modules()

DELAY_SECONDS = 20  # of a response; the daemon is killed before it comes


@pytest.fixture
def lessons(world):
    """Four lessons of a running system. They have no video yet."""
    world.start_all()
    yield [lesson for lesson, steps in world.connect_course() if steps > 0][:4]
    world.assert_no_dead_letters()
    world.assert_no_crashes()


def sign_in(world, user):
    return world.visitor(world.gateway("GET", f"/v1/users/{user}")["email"])


def assert_only_unlocked(world, lessons, user, wanted):
    site = sign_in(world, user)
    codes = [b["hash"] for b in world.buyers()]
    for lesson in lessons:
        observed = (
            f"/lessons/{lesson}/watch" in site.get(f"/lessons/{lesson}"),
            world.gateway("GET", f"/v1/access-explanation?user={user}&course={COURSE}&lesson={lesson}")["open"],
            sum(plays(world, lesson, code) for code in codes),
        )
        assert (
            observed == (lesson in wanted,) * 3
        ), f"lesson {lesson}: page, /v1/access-explanation and working codes are {observed}"
    assert all(can_watch(site, lesson) for lesson in wanted)


def test_each_passed_video_plays_with_its_own_code(world, lessons):
    world.control("PUT", "/settings", {"buyers_begin_without_devices": True})
    world.attach_videos(lessons)
    (user,) = pass_lessons(world, lessons[:3])
    eventually(60, "each code admits new devices", lambda: all(b["recovery"] for b in world.buyers()))
    assert_only_unlocked(world, lessons, user, lessons[:3])

    world.control("PUT", "/settings", {"buyers_begin_without_devices": False})
    second_part = {"lesson_id": lessons[0], "part": 2, "boom_media": f"V{world.lessons()[-1][0]}"}
    world.gateway("POST", f"/v1/courses/{COURSE}/media", {"rows": [second_part]})
    explanation_path = f"/v1/access-explanation?user={user}&course={COURSE}&lesson={lessons[0]}"
    eventually(60, "the added video is open", lambda: world.gateway("GET", explanation_path)["open"])
    site = sign_in(world, user)
    assert can_watch(site, lessons[0], 2) and can_watch(site, lessons[0], 1)


def test_a_student_moves_from_the_group_once_despite_kills(world, lessons):
    """Boomstream carries out each call of the move, and the daemon dies without the response."""
    world.attach_videos(lessons, single=False)
    world.await_subscription_types()
    assert world.gateway("GET", SUBSCRIPTION)["exposed_video_count"] == 4
    (user,) = pass_lessons(world, lessons[:2])
    site = sign_in(world, user)
    lacking = {"subscription_code": f"S{lessons[0]}"}
    preview = world.gateway("PUT", SUBSCRIPTION, {**lacking, "dry_run": True})
    assert {video["lesson_id"] for video in preview["missing_videos"]} == set(lessons[1:])
    assert world.gateway("PUT", SUBSCRIPTION, lacking, expect=(400,))["field"] == "subscription_code"

    def kill_after(method, has_happened):
        fault = {"target": "boomstream", "kind": "timeout_after", "path": f"/api/ppv/{method}", "count": 1}
        world.control("POST", "/faults", {**fault, "millis": DELAY_SECONDS * 1000})
        world.start("boomstream-grant", BOOMSTREAM_DEADLINE_SECONDS=str(DELAY_SECONDS))
        eventually(60, f"{method} has taken effect", has_happened)
        world.stop("boomstream-grant", signal.SIGKILL)
        expire_claims(world)
        assert all(can_watch(site, lesson) for lesson in lessons[:2]), "the move has closed a video"

    world.attach_videos(lessons[2:])  # so that the address trial is over before the first kill
    eventually(60, "the address trial is over", lambda: has_finished_trial(world, "SBXVIDEO"))
    world.stop("boomstream-grant")
    change_to_single(world)
    kill_after("addbuyer", lambda: live_buyers(world, "SBXVIDEO"))
    assert live_buyers(world, "SBXGROUP"), "the old code ended before both new ones were confirmed"
    kill_after("deletebuyer", lambda: not live_buyers(world, "SBXGROUP"))
    world.start("boomstream-grant")
    eventually(60, "nobody is left in the group", lambda: former_buyers(world) == 0)
    assert_only_unlocked(world, lessons, user, lessons[:2])
    assert_moved_once(world, students=1, videos=2)


@pytest.mark.long("crash subscriptions")
def test_students_keep_watching_while_their_moves_meet_faults_and_kills(world, lessons):
    world.attach_videos(lessons, single=False)
    users = pass_lessons(world, lessons, students=12)
    change_to_single(world)
    inject_faults(world, 0.2, seed=49, all_kinds=False)
    opened = "select count(distinct (user_id, lesson_id)) from access.v_grants where cardinality(videos) = 1"

    def restart_until_moved():
        world.stop("boomstream-grant", signal.SIGKILL)
        assert world.sql(opened) == [(len(users) * len(lessons),)], "the move has closed a video"
        expire_claims(world)
        world.start("boomstream-grant")
        return former_buyers(world) == 0

    eventually(600, "nobody is left in the group", restart_until_moved, every=4)
    print(wait_for_injected_faults(world, 0.2, all_kinds=False, limit=120))
    world.control("DELETE", "/faults")
    assert not live_buyers(world, "SBXGROUP")
    assert_moved_once(world, len(users), len(lessons))


def test_visitors_watch_a_free_lesson_with_a_daily_code(world, lessons):
    def code():
        page = str(call(world.gateway_url, "GET", f"/free/{COURSE}/{lessons[0]}")[1])
        found = re.search(r"id_recovery(?:=|&#61;|&#x3D;)(\d{9})", page)
        return found and found[1]

    def next_day():
        before = code()
        world.sql(
            "begin; create temporary table days on commit drop as table access.visitor_buyers; delete from access.visitor_buyers;"
            " insert into access.visitor_buyers select free_video_id, day - 1, hash, is_live from days;"
            " update access.free_videos set due_at = now(); commit"
        )
        world.set_free_lessons(lessons[0])  # wakes the daemon
        return eventually(60, "a new day's code", lambda: code() not in (None, before) and code())

    wait_out_end_of_day(180)  # the test changes the days itself
    world.attach_videos(lessons)
    world.set_free_lessons(lessons[0])
    codes = [eventually(60, "the free lesson's page", code)]
    assert [lesson for lesson in lessons if plays(world, lesson, codes[0])] == lessons[:1]
    codes += [next_day(), next_day()]
    assert [plays(world, lessons[0], c) for c in codes] == [False, True, True], "a code lives for two days"
    world.set_free_lessons()
    eventually(60, "a lesson that is no longer free has no visitors", lambda: not live_buyers(world, "SBXVISIT"))


def sign_in_as_author(world):
    user = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})["id"]
    world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "author", "course_id": COURSE})
    return sign_in(world, user)


def test_subscriptions_of_free_lessons_and_previous_videos_count_as_used(world, lessons):
    def at_boomstream(method, query):
        call(world.sandbox_url, "GET", f"/api/ppv/{method}?apikey=sandbox-key&format=json&{query}")

    def shows(path, *texts):
        page = author.get(path)
        return all(text in page for text in texts)

    author, tab, former = sign_in_as_author(world), f"/admin/courses/{COURSE}", f"S{lessons[1]}"
    media, row = f"/v1/courses/{COURSE}/media", {"lesson_id": lessons[1], "part": 1}
    world.attach_videos(lessons[:1])
    world.set_free_lessons(lessons[0])
    world.gateway("POST", media, {"rows": [{**row, "boom_media": f"V{lessons[1]}", "subscription_code": former}]})
    pass_lessons(world, lessons[1:2])
    eventually(60, "the free lesson plays", lambda: world.sql("select from access.v_free_lessons"))
    world.control("PUT", "/videos/REPLACED", {"state": "processing", "course": COURSE})
    at_boomstream("addmedia", "code=SBXVIDEO&media=REPLACED")
    world.gateway("POST", media, {"rows": [{**row, "boom_media": "REPLACED", "subscription_code": "SBXVIDEO"}]})
    assert not shows(tab, "Not used by any lesson")
    assert shows(tab, "Visitors watch free lessons", "Students still watch", "previous video keep it")

    deleted = (former, "SBXVISIT")
    for code in deleted:
        at_boomstream("delete", f"code={code}")
    world.sql("update access.provider_health set next_subscription_check_at = now()")
    warnings = [f"{code} no longer exists" for code in deleted]
    eventually(60, "the course warns", lambda: shows(tab, "Visitors cannot watch it", *warnings))
    assert not shows(tab, "previous video keep it")
    world.gateway("POST", f"/v1/courses/{COURSE}/audits", {"dry_run": True}, expect=(202,))
    results = [f"{code} could not be compared" for code in deleted]
    user = world.gateway("POST", "/v1/users", {"email": "operator@example.org", "locale": "en"})["id"]
    world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "ops"})
    operator = sign_in(world, user)
    eventually(
        60, "the comparison names both", lambda: all(text in operator.get("/admin/problems") for text in results)
    )
    assert "is in sync" not in operator.get("/admin/problems")

    world.set_free_lessons()
    eventually(60, "an unused subscription is no problem", lambda: not shows(tab, warnings[1]))


def test_errors_of_former_keys_are_not_shown(world, lessons):
    def errors():
        page = author.get(f"/admin/courses/{COURSE}")
        return [text in page for text in ("Stepik rejected", "Boomstream rejected")]

    author = sign_in_as_author(world)
    world.connect_course(stepik_client_secret="wrong-secret", boomstream_api_key="wrong-key")
    world.attach_videos(lessons[:1])
    eventually(90, "both keys are rejected", lambda: all(errors()))
    world.stop("stepik-sync")
    world.stop("boomstream-grant")
    world.connect_course()
    assert not any(errors())


def test_an_author_previews_a_video_with_a_buyer_that_nothing_counts(world, lessons):
    """In a subscription of each type. The second time, the daemon dies after each call, without its response."""
    world.control("PUT", "/settings", {"buyers_begin_without_devices": True})
    world.attach_videos(lessons[:1])
    world.attach_videos(lessons[1:2], single=False)
    eventually(60, "the address trial is over", lambda: has_finished_trial(world, "SBXVIDEO"))
    author, course = sign_in_as_author(world), f"/admin/courses/{COURSE}"
    single, group = (f"{course}/lessons/{lesson}/preview" for lesson in lessons[:2])
    title = next(v["title"] for v in world.control("GET", "/subscriptions")["lessons"] if v["lesson"] == lessons[0])
    eventually(60, "the row has the video's title", lambda: f"<small>{title}" in author.get(course))

    def play(page):
        frame = eventually(60, "the player", lambda: re.search(r'<iframe[^>]* src="([^"]+)', author.get(page)))
        assert 'data-state="plays"' in author.get(frame[1])
        return frame[1][-9:]

    def kill_after(method, act, buyers_left):
        fault = {"target": "boomstream", "kind": "timeout_after", "path": f"/api/ppv/{method}", "count": 1}
        world.control("POST", "/faults", {**fault, "millis": DELAY_SECONDS * 1000})
        act()
        eventually(60, f"{method} has taken effect", lambda: sum(b["live"] for b in world.buyers()) == buyers_left)
        world.stop("boomstream-grant", signal.SIGKILL)
        world.sql("update access.preview_buyers set next_attempt_at = now()")  # the claim expires
        # After the usual deadline of 2 s, the daemon would delete the second buyer before a slow test sees one left.
        world.start("boomstream-grant", BOOMSTREAM_DEADLINE_SECONDS=str(DELAY_SECONDS))

    author.send(single, single)
    codes = [play(single)]
    assert [lesson for lesson in lessons if plays(world, lesson, codes[0])] == lessons[:1]
    kill_after("addbuyer", lambda: author.send(group, group), 2)
    codes.append(play(group))
    assert [len(live_buyers(world, code)) for code in ("SBXVIDEO", "SBXGROUP")] == [1, 1]

    world.gateway("POST", f"/v1/courses/{COURSE}/audits", {"dry_run": True}, expect=(202,))
    audit = "select missing, extra, wrong_expiry_count from access.audits where state = 'done'"
    assert eventually(120, "the audit ends", lambda: world.sql(audit))[0] == (0, 0, 0)
    for counted in ("grants", "buyers", "external_buyers", "v_video_statuses where earned_count > 0"):
        assert not world.sql(f"select 1 from access.{counted}"), counted
    assert not world.sql("select type from accounts.event_log where type ~ '^(grant|notification)'")

    kill_after("deletebuyer", lambda: world.sql("update catalog.video_previews set ends_at = now()"), 1)
    eventually(60, "both buyers are forgotten", lambda: not world.sql("select 1 from access.preview_buyers"))
    assert not any(b["live"] for b in world.buyers())
    assert not any(plays(world, lesson, code) for lesson, code in zip(lessons, codes))


def test_three_keys_give_a_course_its_subscription_and_one_test(world):
    world.start("sandbox")
    world.start("web-gateway", STEPIK_URL=world.sandbox_url, BOOMSTREAM_URL=world.sandbox_url)
    world.start("stepik-sync")
    user = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})["id"]
    world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "author", "course_id": COURSE})
    listed = world.control("GET", "/subscriptions")
    for video in listed["lessons"][3:]:  # the connection test reads Stepik slowly
        world.control("POST", "/course/remove-lesson", {"lesson": video["lesson"]})
    for subscription in listed["subscriptions"]:
        call(world.sandbox_url, "POST", "/api/ppv/delete", {"code": subscription["subscription"]}, "sandbox-key")
    author, page, form = world.visitor("author@example.org"), f"/admin/courses/{COURSE}", "/admin/courses/connect"
    keys = {"client_id": "sandbox-client", "client_secret": "sandbox-secret", "api_key": "sandbox-key"}
    author.send(f"{form}?course={COURSE}", form, test_connection="on", **keys)
    eventually(
        60,
        "the connection test waits for videos",
        lambda: "once two videos of the course are ready" in author.get(page),
    )

    def attach(videos):
        rows = [{"lesson_id": video["lesson"], "part": 1, "boom_media": video["media"]} for video in videos]
        world.gateway("POST", f"/v1/courses/{COURSE}/media", {"rows": rows})

    eventually(60, "the lessons are synced", lambda: world.gateway("GET", f"/v1/courses/{COURSE}")["modules"])
    attach(listed["lessons"][:2])
    eventually(60, "the connection test has passed by itself", lambda: ": passed" in author.get(page), every=0.5)
    attach(listed["lessons"][2:3])
    (ours,) = world.control("GET", "/subscriptions")["subscriptions"]
    assert (ours["kind"], ours["media"]) == ("single", [video["media"] for video in listed["lessons"][:3]])

    world.control("POST", "/courses", {"course": 300001, "copy_of": COURSE})
    author.send(f"{form}?course=300001", form, test_connection="on", copy_from=COURSE)
    assert ": passed" in author.get("/admin/courses/300001")
    assert world.sql("select count(*) from catalog.probes") == [(1,)]
    assert world.gateway("GET", "/v1/courses/300001")["default_subscription"] == ours["subscription"]
