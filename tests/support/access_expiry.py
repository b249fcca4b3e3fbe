"""Checks a student's access expiry at Boomstream, and the expiry calendar as a calendar app reads it."""
import datetime
import re
import urllib.request

import icalendar

from support.world import COURSE, Failed, eventually

TITLE = "Питон; основы, часть\\2 — очень длинное название, которое не помещается в строку"


def read_calendar(url):
    """Returns the events as (day, summary). icalendar forgives long lines and characters cut in two, so those are checked here."""
    with urllib.request.urlopen(url, timeout=30) as response:
        raw = response.read()
    if any(len(line) > 75 or "\n" in line.decode() for line in raw.split(b"\r\n")):
        raise Failed(f"the calendar has a long line, or a bare line feed: {raw}")
    calendar = icalendar.Calendar.from_ical(raw)
    events = calendar.walk("VEVENT")
    if (
        any(part.errors for part in calendar.walk())
        or not calendar.subcomponents
        or len({e["UID"] for e in events if e["DTSTAMP"]}) != len(events)
    ):
        raise Failed(f"the calendar is not valid: {raw}")
    return [(e.decoded("DTSTART"), str(e["SUMMARY"])) for e in events]


def check_access_expiry(world, author):
    """Needs a purchase that ends."""
    world.sql("update catalog.courses set title = %s", TITLE)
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
    author.send(page, f"{page}/access-expiry", access_until=str(day), reason="the spring group", what="set")
    eventually(
        30,
        "Boomstream has the student's end",
        lambda: world.sql(
            "select 1 from access.buyers b join accounts.student_expiries e using (user_id) where b.end_date = e.access_until and user_id = %s",
            user,
        ),
    )
    events = read_calendar(
        re.search(r"http[^<]+\.ics", author.send("/admin/calendar", "/admin/calendar", what="renew"))[0]
    )
    if (day, f"{TITLE}. Individual access expires: 1 student") not in events or not any(
        "A purchased add-on expires" in summary for _, summary in events
    ):
        raise Failed(f"the calendar: {events}")
