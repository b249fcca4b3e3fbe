"""A second course beside the sample one."""
from support.world import call, eventually

SECOND_COURSE = 300001
SECOND_TITLE = "Second course"


def add_second_course(world, video_count, is_free=False):
    """Returns the ids of its first lessons with tasks, which have videos."""
    key, subscription, course = "key-of-second-course", "VIDEOS02", {"course": SECOND_COURSE}
    keys = dict.fromkeys(("client_id", "client_secret", "boomstream_api_key"), key)
    world.control("POST", "/courses", {**course, **keys, "free": is_free, "same_lessons": False})
    world.control("POST", "/subscriptions", {**course, "code": subscription, "kind": "single"})
    videos = [f"SECOND{n:02}" for n in range(video_count)]
    for video in videos:
        world.control("PUT", f"/videos/{video}", {**course, "state": "ready"})
        call(world.sandbox_url, "POST", "/api/ppv/addmedia", {"code": subscription, "media": video}, key)
    path = f"/v1/courses/{SECOND_COURSE}"
    keys = dict.fromkeys(("stepik_client_id", "stepik_client_secret", "boomstream_api_key"), key)
    world.gateway("PUT", path, {**keys, "title": SECOND_TITLE, "default_subscription": subscription})
    query = """select lesson_id from learning.v_structure where course_id = %s and gradable_steps > 0
        order by module_position, lesson_position limit %s"""
    rows = eventually(60, "the lessons are known", lambda: world.sql(query, SECOND_COURSE, video_count))
    for (lesson,), video in zip(rows, videos):
        world.gateway("PUT", f"{path}/lessons/{lesson}/media", {"parts": [{"part": 1, "boom_media": video}]})
    return [lesson for lesson, in rows]


def enrol_in(world, course, stepik_id):
    student = {"user": stepik_id, "email": f"{stepik_id}@stepik.example"}
    world.control("POST", "/students", {"course": course, "list": [student]})
