"""The demo's school: what the sandbox knows of it, and its name, second course and free lesson on the site."""
import base64
import json
import pathlib

from courses import CONNECTED, DESCRIPTIONS, PYTHON, SQL, UNCONNECTED, say
from people import ANN, AUTHOR, BORIS, FIRST_NAMES, LAST_NAMES
from processes import call, wait_for

ART = pathlib.Path(__file__).resolve().parent / "art"
BOT, BOT_TOKEN = 8_090_000_001, "8090000001:sandbox-bot-token-known-to-everyone"
NAME = say("Northlight School", "Школа Northlight", "Школа Northlight")


def picture(name):
    return (ART / f"{name}.png").read_bytes()


def outline(course):
    """In the format of services/sandbox/course/247644.tsv."""
    rows, section = [("course", course.id, AUTHOR["user"], course.id, course.title)], None
    for lesson in course.lessons:
        if lesson.section != section:
            section = lesson.section
            rows.append(("section", lesson.id + 1, section))
        rows += [("lesson", lesson.id, lesson.id + 2, lesson.title), ("step", lesson.id * 10 + 1, 1, "text", 0, "-")]
        rows += [("step", task, position, "choice", 1, "-") for position, task in enumerate(lesson.tasks, 2)]
    return "\n".join("\t".join(map(str, row)) for row in rows)


def sample_video(course, lesson):
    """The name of a file in services/sandbox/videos."""
    return "queries" if course is SQL else "loops" if lesson.poster.endswith("loops") else "lists"


def write_sandbox_school(path):
    """Writes the file for SANDBOX_SCHOOL."""
    courses = (PYTHON, UNCONNECTED, SQL)  # the sandbox numbers their subscriptions in this order
    images = {c.id: c.cover for c in courses} | {lesson.id: lesson.poster for c in courses for lesson in c.lessons}
    school = {
        "language": say.code,
        "first_names": FIRST_NAMES,
        "last_names": LAST_NAMES,
        "people": [AUTHOR, ANN],
        "courses": [
            {
                "outline": outline(c),
                "boomstream_api_key": c.boomstream_key,
                "free": c not in CONNECTED,
                "has_subscriptions": c in CONNECTED,
            }
            for c in courses
        ],
        "images": [{"id": number, "path": str(ART / f"{name}.png")} for number, name in images.items()],
        "videos": [{"id": lesson.id, "name": sample_video(c, lesson)} for c in courses for lesson in c.lessons],
    }
    path.write_text(json.dumps(school))


def connect_course(system, course):
    path = f"/v1/courses/{course.id}"
    system.api(
        "PUT",
        path,
        {
            "title": course.title,
            "stepik_client_id": "sandbox-client",
            "stepik_client_secret": "sandbox-secret",
            "boomstream_api_key": course.boomstream_key,
            "default_subscription": course.subscription,
        },
    )
    author = system.find_user(AUTHOR["email"])["id"]
    system.api("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": course.id})
    wait_for(f"syncing the structure of course {course.id}", lambda: system.api("GET", path)["modules"])
    rows = [
        {
            "lesson_id": video["lesson"],
            "part": 1,
            "boom_media": video["media"],
            "subscription_code": course.subscription,
        }
        for video in system.control("GET", f"subscriptions?course={course.id}")["lessons"]
    ]
    system.api("POST", f"{path}/media", {"rows": rows})


def prepare_sandbox(system):
    """Adds what its file cannot hold: the bot's name, and a student of the unconnected course."""
    call("POST", f"{system.resolve_placeholder('url', 'sandbox')}/bot{BOT_TOKEN}/setMyName", {"name": NAME})
    system.control("POST", "students", {"course": UNCONNECTED.id, "list": [BORIS]})


def set_up_school(system):
    """`coursegate-ctl demo` has connected the first course."""
    system.api("PUT", "/v1/school", {"name": NAME, "logo": base64.b64encode(picture("logo")).decode()})
    connect_course(system, SQL)
    prepare_sandbox(system)
    path = f"/v1/courses/{PYTHON.id}"
    free = {"lessons": [{"lesson_id": PYTHON.lessons[0].id}], "subscription_code": "SBXVISIT"}
    system.api("PUT", f"{path}/free-lessons", free)
    for lesson in PYTHON.lessons:
        if text := DESCRIPTIONS.get(lesson.poster):
            system.api("PUT", f"{path}/lessons/{lesson.id}/description", {"description": text})
