"""Checks a student's access expiry at Boomstream."""
import datetime

from support.world import COURSE, eventually


def check_access_expiry(world, author):
    ((stepik_id, user),) = world.enrol(1)  # a manual grant alone would not make a contact
    enrollment = "select 1 from learning.v_enrollments where stepik_user_id = %s"
    eventually(60, "the enrollment is known", lambda: world.sql(enrollment, stepik_id))
    ((lesson,),) = world.sql("select lesson_id from access.v_grants limit 1")
    world.gateway(
        "POST", "/v1/grants", {"user": user, "course": COURSE, "lesson": lesson, "reason": "the spring group"}
    )
    eventually(
        30,
        "the video is open",
        lambda: world.sql("select 1 from access.v_grants where user_id = %s and state = 'confirmed'", user),
    )
    page, day = f"/admin/students/{user}", datetime.date.today() + datetime.timedelta(days=100)
    author.send(page, f"{page}/access-expiry", access_until=str(day), reason="the spring group", intent="set")
    eventually(
        30,
        "Boomstream has the student's end",
        lambda: world.sql(
            "select 1 from access.buyers b join accounts.student_expiries e using (user_id) where b.end_date = e.access_until and user_id = %s",
            user,
        ),
    )
