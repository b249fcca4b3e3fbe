"""Counts lost grants after a daemon is killed, and restores the sandbox's state after its restart."""
import json
import os
import subprocess

from processes import DemoError, call

COURSE = 247644

# The sandbox is the source of truth for passes, like Stepik. Our database has the accounts, grants and manual
# revocations.
GRANTS = """select u.stepik_user_id as user, g.lesson_id as lesson, bool_or(g.state in ('confirmed', 'revoked')) as is_answered
          from accounts.v_users u left join access.v_grants g on g.user_id = u.user_id and g.course_id = {course}
          where u.stepik_user_id is not null group by 1, 2"""
STUDENTS = """select e.stepik_user_id as user, coalesce(u.first_name, '') as first_name, coalesce(u.last_name, '') as last_name,
                coalesce(u.email, '') as email
              from learning.v_enrollments e left join accounts.v_users u using (stepik_user_id)
              where e.course_id = {course} and e.left_at is null"""
PASSES = """select stepik_user_id as user, lesson_id as lesson from learning.v_lesson_state
            where passed and steps_total > 0 and course_id = {course}"""
WEBHOOKS = """select provider, '/billing/webhooks/' || provider || '/' || webhook_token as path from billing.provider_accounts
             where provider in ('yookassa', 'stripe', 'crypto_pay')"""


def query_rows(system, query):
    statement = f"select coalesce(json_agg(t), '[]') from ({query.format(course=COURSE)}) t"
    asked = subprocess.run(
        ["psql", "-AtXc", statement, "coursegate"], env={**os.environ, **system.servers}, capture_output=True, text=True
    )
    if asked.returncode:
        raise DemoError(f"the database is not responding: {asked.stderr.strip()}")
    return json.loads(asked.stdout)


def count_lost_grants(system):
    """Returns (lessons passed on Stepik by known users, how many of them are still locked, duplicate buyer
    requests)."""
    ours = query_rows(system, GRANTS)
    known = {r["user"] for r in ours}
    answered = {(r["user"], r["lesson"]) for r in ours if r["is_answered"]}
    progress, ledger = (
        call("GET", f"{system.resolve_placeholder('url', 'sandbox')}/control/{what}")[1]
        for what in ("progress", "ledger")
    )
    if not progress or not ledger:
        raise DemoError("the sandbox is not responding")
    passed = {(s["user"], lesson) for s in progress["students"] for lesson in s["lessons"] if s["user"] in known}
    return len(passed), len(passed - answered), sum(b["created"] - b["deleted"] > 1 for b in ledger["buyers"])


def restore_sandbox(system):
    """Unlike the real services, the sandbox loses its state on a restart. Restores enrollments, passed lessons,
    Boomstream buyers (through a reconciliation) and payment webhook URLs from our database."""
    its_course = system.control("GET", f"courses/{COURSE}")  # as at its start: lessons that people added since are gone
    its_lessons = {lesson["lesson"] for module in its_course["modules"] for lesson in module["lessons"]}
    students = query_rows(system, STUDENTS)
    passes = [p for p in query_rows(system, PASSES) if p["lesson"] in its_lessons]
    for path, body in (("students", {"list": students}), ("pass-many", {"passes": passes})):
        if all(body.values()):
            system.control("POST", path, body)
    for shop in query_rows(system, WEBHOOKS) if "billing" in system.modules else []:
        system.control(
            "PUT",
            f"payments/{shop['provider'].replace('_', '-')}",
            {"webhook_url": system.resolve_placeholder("url", "web-gateway") + shop["path"]},
        )
    call(
        "POST",
        f"{system.resolve_placeholder('url', 'web-gateway')}/v1/courses/{COURSE}/audits",
        {"dry_run": False, "budget": 100000},
        system.secret("ADMIN_API_TOKEN"),
    )
    return len(students), len(passes)
