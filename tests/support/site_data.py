"""What the database holds when the site and the bot are measured: the sample course and its students."""
import hashlib
import pathlib
import random
import time

from support.phone import OFFSET
from support.world import COURSE, ROOT

FIRST = 900_000_000  # Stepik ID of the first student, as in site_students.sql
KINDS_OF_STUDENTS = 50  # so many in a row have passed 0 to 49 lessons, and some wait for a video (site_students.sql)


def add_course(world):
    """The sample course's 49 lessons with tasks, as stepik-sync would have read them, each with a video."""
    modules, lessons = [], []
    for line in (ROOT / "services/sandbox/course" / f"{COURSE}.tsv").read_text(encoding="utf-8").splitlines():
        kind, *fields = line.split("\t")
        if kind == "section":
            modules.append((int(fields[0]), fields[1]))
        elif kind == "lesson":
            lessons.append((modules[-1][0], int(fields[0]), fields[2], []))
        elif kind == "step" and fields[3] != "0":
            lessons[-1][3].append(int(fields[1]))
    lessons = [entry for entry in lessons if entry[3]]
    world.sql(
        "insert into learning.courses (course_id, structure_read_at, good_sweep_ended_at, is_public)"
        " values (%s, now(), now(), true)",
        COURSE,
    )
    world.sql(
        "insert into learning.course_health (course_id, ok, checked_at) values (%s, true, now() + interval '1 day')",
        COURSE,
    )
    world.sql("insert into access.provider_health (course_id) values (%s)", COURSE)
    for n, (module, title) in enumerate(modules, 1):
        world.sql("insert into learning.stepik_modules values (%s, %s, %s, %s)", COURSE, module, n, title)
    step = 0
    for n, (module, lesson, title, steps) in enumerate(lessons, 1):
        world.sql(
            "insert into learning.stepik_lessons values (%s, %s, %s, %s, %s, %s, %s, now())",
            COURSE,
            lesson,
            module,
            n,
            title,
            len(steps),
            len(steps),
        )
        for position in steps:
            step += 1
            world.sql(
                "insert into learning.stepik_steps values (%s, %s, %s, %s, 'choice', true, '-infinity')",
                COURSE,
                step,
                lesson,
                position,
            )
    world.gateway(
        "PUT",
        f"/v1/courses/{COURSE}",
        {"title": "Sample", "stepik_client_id": "client", "stepik_client_secret": "secret"},
    )
    world.gateway("PUT", f"/v1/courses/{COURSE}/subscriptions/VIDEOS", {"kind": "single"})
    world.gateway(
        "POST",
        f"/v1/courses/{COURSE}/media",
        {
            "rows": [
                {"lesson_id": lesson, "part": 1, "boom_media": f"VIDEO{n:03}", "subscription_code": "VIDEOS"}
                for n, (_, lesson, _, _) in enumerate(lessons)
            ]
        },
    )


class Students:
    """The first `count` students; each has a session, and an account on Telegram."""

    def __init__(self, world):
        self.world, self.count, self.known_to_sandbox = world, 0, 0
        self.cookies = world.log_dir / "cookies"

    def grow_to(self, count):
        started_at = time.monotonic()
        text = pathlib.Path(__file__).with_name("site_students.sql").read_text()
        while self.count < count:
            last = min(count, self.count + 10000) - 1
            self.world.sql("BEGIN;" + text % {"course": COURSE, "first": self.count, "last": last} + "COMMIT")
            self.count = last + 1
        self.world.sql("VACUUM ANALYZE")
        chosen = random.Random(1).sample(range(count), min(count, 20000))
        self.cookies.write_text("".join(self.cookie(n) + "\n" for n in chosen))
        print(f"  {count} students ({time.monotonic() - started_at:.0f} s)", flush=True)

    @staticmethod
    def cookie(ordinal):
        return "__Host-session=" + hashlib.sha256(f"token{ordinal}".encode()).hexdigest()

    def register_telegram_ids(self, count):
        """Telegram ids of the first `count`; the sandbox gets to know them."""
        new = [{"user": FIRST + n} for n in range(self.known_to_sandbox, count)]
        if new:
            self.world.control("POST", "/students", {"course": COURSE, "list": new})
        self.known_to_sandbox = max(self.known_to_sandbox, count)
        return [FIRST + n + OFFSET for n in range(count)]
