"""The student's dashboard as a good Flask developer would write it: persistent connection, three statements, Jinja2.
tests/bench/site runs it under gunicorn. It knows less than the real one: no rules, no manual grants, one
language."""
import hashlib
import json
import os
import pathlib
from datetime import datetime, timezone

import psycopg2
import psycopg2.extras
from flask import Flask, redirect, render_template, request

app = Flask(__name__, template_folder=".")
app.jinja_env.trim_blocks = app.jinja_env.lstrip_blocks = True
connection = None
STEPIK_URL = os.environ["STEPIK_URL"]
HAS_SHOP = "billing" in os.environ["MODULES"]
CATALOGUE = json.loads(pathlib.Path(os.environ["TEXTS"]).read_text())  # Coursegate's own (tests/bench/peers.py)

SESSION = """
select u.id, u.stepik_user_id, u.email, u.first_name
  from accounts.sessions s join accounts.users u on u.id = s.user_id
 where s.token_hash = %s and s.expires_at > now()"""

COURSES = """
select c.course_id, c.title, e.last_read_at, h.ok
  from learning.v_enrollments e
  join catalog.courses c using (course_id)
  join learning.v_course_health h using (course_id)
 where e.stepik_user_id = %s order by c.course_id"""

LESSONS = """
select s.module_id, s.module_title, s.lesson_id, s.lesson_title, p.passed, p.steps_passed, p.steps_total,
       st.position as next_step, m.boom_media, g.state as grant_state
  from learning.v_structure s
  left join learning.v_lesson_state p
    on p.course_id = s.course_id and p.lesson_id = s.lesson_id and p.stepik_user_id = %(stepik_user_id)s
  left join learning.v_steps st on st.course_id = s.course_id and st.step_id = p.missing_steps[1]
  left join catalog.lesson_media m on m.course_id = s.course_id and m.lesson_id = s.lesson_id and m.part = 1
  left join access.v_grants g
    on g.user_id = %(id)s and g.course_id = s.course_id and g.lesson_id = s.lesson_id
 where s.course_id = %(course_id)s and not s.is_removed
 order by s.module_position, s.lesson_position"""

STATE_LABELS = {  # state, label, reason, action
    "confirmed": ("open", "unlocked", "The video for “{lesson}” is unlocked.", ""),
    "requested": (
        "warning",
        "unlocking",
        "The video for “{lesson}” is unlocking now.",
        "Reload the page in a minute.",
    ),
    "failed": (
        "locked",
        "locked",
        "The video for “{lesson}” could not be unlocked. The author needs to fix this.",
        "Contact the author",
    ),
    "no_video": (
        "locked",
        "locked",
        "“{lesson}” has no video yet.",
        "Continue the course. The video will unlock automatically when the author adds it.",
    ),
    None: ("locked", "locked", "Solve all tasks to unlock the video: {passed} of {total} so far.", "Solve on Stepik"),
}


def query_rows(statement, values):
    global connection
    if connection is None:
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
        connection.autocommit = True
    with connection.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as cursor:
        cursor.execute(statement, values)
        return cursor.fetchall()


@app.template_global()
def say(key, **places):
    """The catalogue's text with its placeholders filled; `n` chooses the plural form. KeyError where the catalogue
    lacks the key."""
    return CATALOGUE[key][0 if places.get("n") == 1 else -1].format_map(places)


def read_course(user, course):
    seconds = int((datetime.now(timezone.utc) - course["last_read_at"]).total_seconds())
    when = (
        say("just now")
        if seconds < 10
        else say("{n} second ago", n=seconds)
        if seconds < 60
        else say("{n} minute ago", n=seconds // 60)
    )
    out = {
        "course_id": course["course_id"],
        "title": course["title"],
        "passed": 0,
        "open": 0,
        "lessons": 0,
        "modules": [],
        "last_synced_label": say(
            "Progress synced {when}."
            if course["ok"]
            else "Stepik is currently unavailable. Your progress was last synced {when}.",
            when=when,
        ),
    }
    for row in query_rows(LESSONS, {**user, **course}):
        if not out["modules"] or out["modules"][-1]["module_id"] != row["module_id"]:
            out["modules"].append(
                {
                    "module_id": row["module_id"],
                    "title": row["module_title"],
                    "passed": 0,
                    "open": 0,
                    "unfolded": False,
                    "lessons": [],
                }
            )
        module = out["modules"][-1]
        state, word, sentence, action = STATE_LABELS[row["grant_state"] or (None if row["boom_media"] else "no_video")]
        lesson = {
            "lesson_id": row["lesson_id"],
            "title": row["lesson_title"],
            "state": state,
            "state_label": say(word),
            "sentence": say(sentence, lesson=row["lesson_title"], passed=row["steps_passed"], total=row["steps_total"]),
            "action": action and say(action),
            "link": None,
            "number": out["lessons"] + 1,
            "task_count": "",
            "steps_passed": row["steps_passed"],
            "steps_total": row["steps_total"],
        }
        if row["grant_state"] is None and row["boom_media"]:
            lesson["task_count"] = say("{passed} of {n} task", passed=row["steps_passed"], n=row["steps_total"])
        if row["grant_state"] is None and row["next_step"]:
            lesson["link"] = f"{STEPIK_URL}/lesson/{row['lesson_id']}/step/{row['next_step']}"
            if "next" not in out:
                out["next"] = lesson
                module["unfolded"] = True
        if state == "warning":
            out["card"] = lesson
        for counted in (out, module):
            counted["passed"] += bool(row["passed"])
            counted["open"] += state == "open"
        out["lessons"] += 1
        module["lessons"].append(lesson)
    if "next" not in out:
        out["modules"][0]["unfolded"] = True
    out.setdefault("card", out.get("next", out["modules"][0]["lessons"][0]))
    out["progress"] = (
        say("Passed {passed} of {n} lesson", passed=out["passed"], n=out["lessons"])
        + " · "
        + say("{n} video unlocked", n=out["open"])
    )
    return out


@app.get("/dashboard")
def dashboard():
    token = request.cookies.get("__Host-session", "")
    found = query_rows(SESSION, (hashlib.sha256(token.encode()).digest(),))
    if not found:
        return redirect("/login?next=/dashboard")
    user = found[0]
    courses = [read_course(user, c) for c in query_rows(COURSES, (user["stepik_user_id"],))]
    csrf = hashlib.sha256(b"csrf" + token.encode()).hexdigest()
    return render_template("dashboard.html", user=user, courses=courses, csrf=csrf, has_shop=HAS_SHOP)
