"""A free Stepik course, whose progress is read with each student's own token."""
import html
import re

from support.world import COURSE, eventually, free_port
from visitor import Visitor

SIGN_IN = {"STEPIK_LOGIN_CLIENT_ID": "sandbox-client", "STEPIK_LOGIN_CLIENT_SECRET": "sandbox-secret"}


def enable_sign_in(world):
    """Call this before web-gateway starts."""
    world.gateway_url = world.gateway_url or f"http://127.0.0.1:{free_port()}"
    world.extra_env.setdefault("web-gateway", {}).update(SIGN_IN, APP_URL=world.gateway_url)


def make_free(world, course_id=COURSE):
    world.control("POST", "/course/plan", {"course": course_id, "free": True})


def start_free_course(world, lesson_count):
    """Starts the core daemons, and connects the sample course as a free one. Returns the ids of its first lessons with
    tasks, which have videos."""
    enable_sign_in(world)
    world.start_all()
    make_free(world)
    lessons = [lesson for lesson, tasks in world.connect_course() if tasks > 0][:lesson_count]
    world.attach_videos(lessons)
    eventually(60, "the course uses students' tokens", lambda: world.sql("select 1 from learning.v_token_courses"))
    return lessons


def connect_stepik(world, stepik_user_id):
    """Signs in with Stepik, which creates the account if there is none. Returns the signed-in Visitor."""
    student = Visitor(world.gateway_url)
    allow_access(world, student, student.get("/login/stepik"), stepik_user_id)
    return student


def allow_access(world, student, consent_page, stepik_user_id):
    hidden = re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', consent_page)
    fields = {name: html.unescape(value) for name, value in hidden}
    student.get(f"{world.sandbox_url}/oauth2/authorize/", {**fields, "user": stepik_user_id, "allow": "yes"})


def revoke_tokens(world, stepik_user_id):
    world.control("POST", "/revoke-tokens", {"user": stepik_user_id})


def reconnect_students(world):
    """The students whose tokens were lost connect again, as their notification asks."""
    lost = "select stepik_user_id from learning.v_lost_connections natural join accounts.v_stepik_connections"
    for (student,) in world.sql(lost):
        connect_stepik(world, student)
