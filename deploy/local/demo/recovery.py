"""Counts lost grants after a daemon is killed, and restores the sandbox's state after its restart."""
import itertools
import json
import os
import pathlib
import subprocess

from courses import CONNECTED, PYTHON
from processes import DemoError, call
from school import prepare_sandbox

COURSE = PYTHON.id

# The sandbox is the source of truth for passes, like Stepik. Our database has the accounts, grants and manual
# revocations.
GRANTS = """select u.stepik_user_id as user, g.lesson_id as lesson, bool_or(g.state in ('confirmed', 'revoked')) as is_answered
          from accounts.v_users u left join access.v_grants g on g.user_id = u.user_id
          where u.stepik_user_id is not null group by 1, 2"""
STUDENTS = """select e.stepik_user_id as user, coalesce(u.first_name, '') as first_name, coalesce(u.last_name, '') as last_name,
                coalesce(u.email, '') as email, e.is_teacher, e.date_joined, e.last_viewed
              from learning.v_enrollments e left join accounts.v_users u using (stepik_user_id)
              where e.course_id = {course} and e.left_at is null"""
PASSES = """select stepik_user_id as user, lesson_id as lesson from learning.v_lesson_state
            where passed and steps_total > 0 and course_id = {course}"""
WEBHOOKS = """select provider, '/billing/webhooks/' || provider || '/' || webhook_token as path from billing.provider_accounts
             where provider in ('yookassa', 'stripe', 'crypto_pay')"""


def psql(system, *args):
    environment = {**os.environ, **system.servers, "PGTZ": "UTC", "PGCLIENTENCODING": "UTF8"}
    return subprocess.run(["psql", "-AtX", *args, "coursegate"], env=environment, capture_output=True, encoding="utf-8")


def query_rows(system, query, course=COURSE):
    result = psql(system, "-c", f"select coalesce(json_agg(t), '[]') from ({query.format(course=course)}) t")
    if result.returncode:
        raise DemoError(f"the database is not responding: {result.stderr.strip()}")
    return json.loads(result.stdout)


def run_script(system, *files, **variables):
    """Runs files of sql/ in one transaction, with each variable as JSON. The daemons are working on the same rows, so
    the transaction is repeated after a deadlock."""
    args = [f"--file={pathlib.Path(__file__).parent / 'sql' / name}" for name in files]
    args += [f"--set={name}={json.dumps(value)}" for name, value in variables.items()]
    while (done := psql(system, "-1", "--set=ON_ERROR_STOP=1", "--set=VERBOSITY=verbose", *args)).returncode:
        if "40P01" not in done.stderr:
            raise DemoError(f"the history could not be written: {done.stderr.strip()}")


def count_lost_grants(system):
    """Returns (lessons passed on Stepik by known users, how many of them are still locked, duplicate buyer
    requests)."""
    ours = query_rows(system, GRANTS)
    known = {r["user"] for r in ours}
    answered = {(r["user"], r["lesson"]) for r in ours if r["is_answered"]}
    students = [s for course in CONNECTED for s in system.control("GET", f"progress?course={course.id}")["students"]]
    ledger = system.control("GET", "ledger")
    passed = {(s["user"], lesson) for s in students for lesson in s["lessons"] if s["user"] in known}
    return len(passed), len(passed - answered), sum(b["created"] - b["deleted"] > 1 for b in ledger["buyers"])


def restore_course(system, course):
    """Returns the numbers of students and of passes. Lessons that people have added since the start are gone."""
    lessons = [lesson.id for lesson in course.lessons if lesson.tasks]
    students = query_rows(system, STUDENTS, course.id)
    passes = {(p["user"], p["lesson"]) for p in query_rows(system, PASSES, course.id) if p["lesson"] in lessons}
    for student in students:
        own = [(student["user"], lesson) for lesson in lessons]
        in_order = len(list(itertools.takewhile(passes.__contains__, own)))  # unlike a pass, these keep last_viewed
        known = {name: value for name, value in student.items() if value is not None}
        system.control("POST", "students", {"course": course.id, "list": [{**known, "passed_lessons": in_order}]})
        for user, lesson in passes.intersection(own[in_order:]):
            system.control("POST", "pass", {"course": course.id, "user": user, "lesson": lesson})
    audit = {"dry_run": False, "budget": 100000}
    call("POST", f"{system.site}/v1/courses/{course.id}/audits", audit, system.secret("ADMIN_API_TOKEN"))
    return len(students), len(passes)


def restore_sandbox(system):
    """Unlike the real services, the sandbox loses its state on a restart. Restores enrollments, passed lessons,
    Boomstream buyers (through a reconciliation) and payment webhook URLs from our database."""
    students, passes = zip(*(restore_course(system, course) for course in CONNECTED))
    prepare_sandbox(system)
    for shop in query_rows(system, WEBHOOKS) if "billing" in system.modules else []:
        system.control(
            "PUT",
            f"payments/{shop['provider'].replace('_', '-')}",
            {"webhook_url": system.resolve_placeholder("url", "web-gateway") + shop["path"]},
        )
    return sum(students), sum(passes)
