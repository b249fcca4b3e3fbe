"""The school's past. The daemons really process every pass, so each video has its buyer and plays. The scripts in sql/
then move their records back in time."""
import collections
import datetime
import random

from courses import PYTHON, SQL, say
from people import ANN, MARIA, numbered_student
from processes import wait_for
from recovery import query_rows, run_script

DAY = datetime.timedelta(days=1)
DAYS = 36  # more than a chart's 30, so that its first days are not empty
STUDENTS = {PYTHON.id: range(42), SQL.id: range(38, 54)}
DROP_OUT = {"nested-loops": 0.3, "recursion": 0.4, "join": 0.3}  # the share who give up at the hard lessons

# `times` has the time of enrolment, which unlocks the first lesson, and then that of each pass.
Enrolment = collections.namedtuple("Enrolment", "course person times")


def simulate_student(course, joined_at, now, rng):
    """Nobody finishes a course here, so Maria is the only graduate."""
    times, pace = [joined_at], rng.uniform(0.6, 2.2)
    for lesson in course.lessons[1:-1]:
        at = times[-1] + DAY * pace * rng.uniform(0.1, 1.9)
        if at.weekday() >= 5 and rng.random() < 0.4:
            at += 2 * DAY
        if at > now or rng.random() < DROP_OUT.get(lesson.poster, 0.04):
            break
        times.append(at)
    return times


def plan_history(now):
    def evenly(count, first_days_ago, last_days_ago):
        return [now - DAY * (first_days_ago - (first_days_ago - last_days_ago) * n / (count - 1)) for n in range(count)]

    plan = [
        Enrolment(PYTHON, ANN, evenly(5, 8, 0.02)),
        Enrolment(SQL, ANN, evenly(6, 20, 2)),
        Enrolment(PYTHON, MARIA, evenly(len(PYTHON.lessons), 29, 0.01)),
    ]
    for course in (PYTHON, SQL):
        numbers = STUDENTS[course.id]
        for position, number in enumerate(numbers):
            joined_at = now - DAY * (1 + DAYS * (1 - position / len(numbers)) ** 1.3)  # the school is growing
            times = simulate_student(course, joined_at, now, random.Random(course.id + number))
            plan.append(Enrolment(course, numbered_student(number), times))
    return sorted(plan, key=lambda enrolment: enrolment.times[0])


def enrol(system, plan):
    for person in {e.person["user"]: e.person for e in plan if e.person is not ANN}.values():
        account = {name: person[name] for name in ("email", "first_name", "last_name")}
        system.api("POST", "/v1/users", {**account, "stepik_user_id": person["user"], "locale": say.code})
    for course, person, times in plan:
        dates = {"date_joined": f"{times[0]:%FT%TZ}", "last_viewed": f"{times[-1]:%FT%TZ}"}
        system.control(
            "POST", "students", {"course": course.id, "list": [{**person, **dates, "passed_lessons": len(times) - 1}]}
        )
    # Ann was enrolled already, with three passes.
    system.control("POST", "pass", {"user": ANN["user"], "lesson": PYTHON.lessons[4].id})


def wait_for_unlocks(system, wanted):
    """`wanted` is a set of (Stepik ID, lesson). A grant's event is the last record that it leaves."""
    query = """select g.stepik_user_id, lesson_id from access.grants g
               join accounts.event_log e using (user_id, lesson_id) where e.type = 'grant_issued'"""
    wait_for("unlocking the past videos", lambda: wanted <= {tuple(r.values()) for r in query_rows(system, query)}, 0.5)


def ask_question(system):
    text = say(
        "Why does range(5) stop at 4?", "Почему range(5) заканчивается на 4?", "Чому range(5) закінчується на 4?"
    )
    system.sign_in(numbered_student(30)).send(f"/help/ask?course={PYTHON.id}", "/help/ask", text=text)


def add_history(system):
    """Returns the list of Enrolment."""
    plan = plan_history(datetime.datetime.now(datetime.timezone.utc))
    enrol(system, plan)
    unlocks = [
        {"stepik_user_id": person["user"], "lesson_id": lesson.id, "at": at.isoformat()}
        for course, person, times in plan
        for lesson, at in zip(course.lessons, times)
    ]
    wait_for_unlocks(system, {(u["stepik_user_id"], u["lesson_id"]) for u in unlocks})
    run_script(system, "mute.sql", "unlocks.sql", "history.sql", unlocks=unlocks)
    ask_question(system)
    return plan
