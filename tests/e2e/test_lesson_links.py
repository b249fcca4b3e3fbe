"""The link that an author copies into a lesson on Stepik leads a student to that lesson's video, without a sweep and
without a reload."""
import json
import statistics

import pytest

from support.free_courses import enable_sign_in, make_free
from support.node import SCREENSHOTS, run_node
from support.world import COURSE, PRODUCTION_LIMITS, eventually

pytestmark = pytest.mark.modules()


def new_students(world, count):
    return world.control("POST", "/students", {"course": COURSE, "count": count})["students"]


@pytest.mark.parametrize("is_free", [False, True], ids=["grade_book", "student_tokens"])
def test_the_link_leads_through_sign_in_to_the_videos(world, is_free):
    enable_sign_in(world)
    world.start_all(stepik_sync={"STEPIK_SWEEP_SECONDS": "3600"})
    if is_free:
        make_free(world)
    lesson, unsolved, without_video = [lesson for lesson, tasks in world.connect_course() if tasks > 0][:3]
    world.attach_videos([unsolved])
    videos = {row["lesson"]: row["media"] for row in world.control("GET", "/subscriptions")["lessons"]}
    parts = [{"part": 1, "boom_media": videos[lesson]}, {"part": 2, "boom_media": videos[without_video]}]
    world.gateway("PUT", f"/v1/courses/{COURSE}/lessons/{lesson}/media", {"parts": parts})
    eventually(60, "the only sweep is over", lambda: world.sql("select 1 from learning.courses where last_sweep_good"))
    author = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})
    world.gateway("PUT", f"/v1/users/{author['id']}/roles", {"role": "author", "course_id": COURSE})
    world.gateway("POST", "/v1/users", {"email": "unlinked@example.org", "locale": "en"})
    students = {screen: student["user"] for screen, student in zip(("desk", "phone"), new_students(world, 2))}
    for student in students.values():
        world.pass_lesson(student, lesson)

    facts = {"course": COURSE, "lesson": lesson, "unsolved": unsolved, "withoutVideo": without_video}
    facts.update(author=author["email"], students=students, isFree=is_free)
    run_node("lesson_links.mjs", world.gateway_url, world.sandbox_url, SCREENSHOTS, facts)
    world.assert_settled(expected=2, subscriptions=4)


@pytest.mark.long("browser")
@pytest.mark.optimised
def test_the_video_is_offered_within_3_s_during_a_sweep_and_a_backlog(world):
    """At a student's first click the sweep has not reached the student yet; at the second, the student is known."""
    world.start_all(**PRODUCTION_LIMITS)
    queued = world.enrol(100)
    new_students(world, 9_890)
    students = new_students(world, 10)
    lessons = [lesson for lesson, tasks in world.connect_course() if tasks > 0][:12]
    world.attach_videos(lessons)
    for _, user in queued:
        for lesson in lessons:
            world.gateway(
                "POST", "/v1/grants", {"user": user, "course": COURSE, "lesson": lesson, "reason": "a backlog"}
            )
    for student in students:
        account = {"email": student["email"], "stepik_user_id": student["user"], "locale": "en"}
        world.gateway("POST", "/v1/users", account)
    for target in ("stepik", "boomstream"):
        world.control("POST", "/faults", {"target": target, "kind": "latency", "share": 1, "millis": 300})
    eventually(60, "grants go out", world.grants)

    facts = {"course": COURSE, "lessons": lessons[:2], "students": students}
    seconds = json.loads(run_node("lesson_link_latency.mjs", world.gateway_url, world.sandbox_url, facts))
    ((swept,),) = world.sql("select count(*) from learning.v_enrollments")
    backlog = world.grants("pending")
    print(f"median {statistics.median(seconds):.2f} s of {seconds}; {swept} students swept, {backlog} grants queued")
    assert 100 < swept < 10_000 and backlog > 100, "the load ended before the last click"
    assert max(seconds) <= 3
