"""The running core daemons with two small courses, three students and their author."""
import html
import itertools
import re
import signal
import time

from support.free_courses import allow_access, connect_stepik, enable_sign_in
from support.histories.model import Course, Lesson, Model, Student, Video
from support.world import DAEMONS, call, eventually, wait

BYSTANDERS = range(900002001, 900002005)  # Stepik IDs
# Work that a failing provider cannot hold up, and work that it can.
OWN_WORK = """select from accounts.outbox union all select from learning.outbox union all select from access.outbox
    union all select from access.reconcile_queue"""
IS_POLLED = "course_id in (select course_id from catalog.courses where archived_at is null)"
PROVIDER_WORK = {
    "stepik": f"""select from learning.sweeps where finished_at is null
        union all select from learning.courses where structure_due_at < now() and {IS_POLLED}
        union all select from learning.sweeps where {IS_POLLED}
            group by course_id having max(started_at) < now() - interval '300 s'""",
    "boomstream": """select from access.buyers where due_at < now() and ends_at > now() or request_deadline is not null
        union all select from access.media where next_fetch_at < now()
        union all select from access.audits where finished_at is null""",
}


class School(Model):
    """Course A has a gradebook and course B is free. The one named `single` has a subscription of that type, and the
    other has a group."""

    def __init__(self, world, clock, single, settings=None):
        super().__init__()
        self.world, self._clock, self.seconds_ahead = world, clock, 0
        self.videos, self._visitors, self._numbers = {}, {}, itertools.count(1)
        enable_sign_in(world)
        world.start_all(**(settings or {"stepik_sync": {"STEPIK_SWEEP_SECONDS": "0"}}))
        self.configure_sandbox(page_size=2)
        self._author = self.add_account("author")
        for number, name in enumerate(("ann", "bob", "eve"), 900001001):
            self.students.append(Student(name, number, self.add_account(name), login=name))
        for number, name in enumerate("AB", 300001):
            self._add_course(Course(name, number, f"VIDEOS0{name}", name == single, is_free=name == "B"))
            self.appoint_author(self.courses[-1])
        for student in self.students:
            self.connect_stepik(student)
        self._add_bystanders(self.courses[1])

    def _add_bystanders(self, course):
        """With more students than lessons, a free course polls submissions. Their access has ended, so they earn nothing."""
        self.control(course, "/students", list=[{"user": n, "email": f"{n}@stepik.example"} for n in BYSTANDERS])
        self.connect_bystanders()
        self.world.sql(
            "insert into accounts.student_expiries (user_id, course_id, access_until)"
            " select id, %s, now() from accounts.users where stepik_user_id = any (%s)",
            course.id,
            list(BYSTANDERS),
        )

    def wait_for_enrollments(self):
        """Only a student's token shows their free courses, so it must not be revoked before its first use."""
        enrolled = "select from learning.enrollments where course_id = %s and not is_teacher"
        expected = len(self.students) + len(BYSTANDERS)
        eventually(60, "all students are known", lambda: len(self.world.sql(enrolled, self.courses[1].id)) == expected)

    def connect_bystanders(self):
        for stepik_id in BYSTANDERS:
            connect_stepik(self.world, stepik_id)

    def add_account(self, name, **more):
        return self.world.gateway("POST", "/v1/users", {"email": f"{name}@example.org", "locale": "en", **more})["id"]

    def _add_course(self, course):
        self.courses.append(course)
        key = self.key(course)
        self.control(course, "/courses", client_id=key, client_secret=key, boomstream_api_key=key, free=course.is_free)
        self.control(course, "/subscriptions", code=course.subscription, kind="single" if course.is_single else "group")
        for module in self.modules(course):
            for lesson in module["lessons"]:
                self.control(course, "/course/remove-lesson", lesson=lesson["lesson"])
        lessons = [self.add_lesson(course, is_new=False) for _ in range(3)]
        self._enrol_students(course)
        self.upload_video(course)  # an empty list of videos proves nothing, so one stays in the subscription
        self.change_course(
            course,
            stepik_client_id=key,
            stepik_client_secret=key,
            boomstream_api_key=key,
            default_subscription=course.subscription,
        )
        path = f"/v1/courses/{course.id}"
        eventually(60, "the lessons are known", lambda: str(lessons[-1].id) in str(self.world.gateway("GET", path)))
        for lesson in lessons[:2]:
            self.attach(lesson, self.upload_video(course))

    def _enrol_students(self, course):
        for student in self.students:
            self.control(
                course, "/students", list=[{"user": student.stepik_id, "email": f"{student.name}@stepik.example"}]
            )
            student.courses.add(course)

    def appoint_author(self, course):
        self.world.gateway("PUT", f"/v1/users/{self._author}/roles", {"role": "author", "course_id": course.id})

    def add_copy(self, original):
        """Course C. Its students are in the original too, so one buyer may serve both courses."""
        copy = Course("C", 300003, original.subscription, original.is_single, is_free=False, original=original)
        self.courses.append(copy)
        self.control(copy, "/courses", copy_of=original.id, title="The next cohort")
        listed = {one["title"]: one for module in self.modules(copy) for one in module["lessons"]}
        for number, old in enumerate([lesson for lesson in self.lessons if lesson.name in listed], 1):
            new = listed[old.name]
            tasks = {step["step"] for step in new["steps"]}
            self.lessons.append(
                Lesson(f"C{number}", copy, new["lesson"], tasks, video=old.video, rule=old.rule, is_new=False)
            )
        self._enrol_students(copy)
        self.appoint_author(copy)
        self.change_course(copy, copy_from=original.id)
        pending = "select from catalog.courses where pending_copy_from is not null"
        eventually(60, "the lessons are copied", lambda: not self.world.sql(pending))

    # ---- Stepik and Boomstream -------------------------------------------------------------------
    def key(self, course):
        return f"key-of-course-{(course.original or course).id}"

    def control(self, course, path, method="POST", **fields):
        return self.world.control(method, path, {"course": course.id, **fields})

    def configure_sandbox(self, **settings):
        self.world.control("PUT", "/settings", settings)

    def at_boomstream(self, course, method, **fields):
        body = {"code": course.subscription, **fields}
        response = call(self.world.sandbox_url, "POST", f"/api/ppv/{method}", body, self.key(course))[1]
        assert response["Status"] == "Success", response

    def buyers(self, course):
        return [b for b in self.world.buyers() if b["subscription"] == course.subscription]

    def modules(self, course):
        return self.world.control("GET", f"/courses/{course.id}")["modules"]

    def add_lesson(self, course, is_new=True):
        name = f"{course.name}{1 + sum(lesson.course is course for lesson in self.lessons)}"
        self.control(course, "/course/add-lesson", section=self.modules(course)[0]["module"], title=name, steps=2)
        added = self.modules(course)[0]["lessons"][0]
        self.lessons.append(Lesson(name, course, added["lesson"], {s["step"] for s in added["steps"]}, is_new=is_new))
        return self.lessons[-1]

    def upload_video(self, course, state="ready", is_in_subscription=True):
        video = Video(f"VIDEO{next(self._numbers):03}", state, is_in_subscription)
        self.videos[video.code] = video
        self.control(course, f"/videos/{video.code}", "PUT", state=state)
        if is_in_subscription:
            self.at_boomstream(course, "addmedia", media=video.code)
        return video

    # ---- our site --------------------------------------------------------------------------------
    def visitor(self, name):
        week = self.seconds_ahead // (7 * 86400)  # sessions expire
        if (name, week) not in self._visitors:
            self._visitors[name, week] = self.world.visitor(f"{name}@example.org")
        return self._visitors[name, week]

    def submit(self, path, **fields):
        """Posts one of the author's forms."""
        author = self.visitor("author")
        return author.get(path, {"csrf": author.get("/profile").split('"csrf" value="')[1].split('"')[0], **fields})

    def submit_table(self, lesson, code):
        """Pastes one row, and confirms the preview."""
        path = f"/admin/courses/{lesson.course.id}/media"
        preview = self.submit(path, step="look", table=f"{lesson.id}\t1\t{code}")
        hidden = re.findall(r'type="hidden" name="(mark|table|add_to_subscription)" value="([^"]*)', preview)
        self.submit(path, step="add", **{name: html.unescape(value) for name, value in hidden})

    def change_course(self, course, **fields):
        return self.world.gateway("PUT", f"/v1/courses/{course.id}", fields)

    def attach(self, lesson, video):
        parts = [{"part": 1, "boom_media": video.code}] if video else []
        self.world.gateway("PUT", f"/v1/courses/{lesson.course.id}/lessons/{lesson.id}/media", {"parts": parts})
        lesson.video = video

    def connect_stepik(self, student):
        if student.is_linked:
            connect_stepik(self.world, student.stepik_id)
        else:
            browser = self.world.visitor(f"{student.login}@example.org")  # linking needs a fresh sign-in
            consent = browser.send("/profile/identities", "/profile/identities/stepik/link")
            allow_access(self.world, browser, consent, student.stepik_id)
            self._visitors.clear()  # linking has ended the other sessions
        student.is_linked, student.has_token = True, self.needs_tokens()

    # ---- time ------------------------------------------------------------------------------------
    def move_clock(self, seconds):
        self.seconds_ahead += seconds
        self._clock.put(seconds_ahead=self.seconds_ahead)

    def advance(self, seconds):
        """Moves the wall clock, runs the daemons' timers, and waits until they have done what they can."""
        self.move_clock(seconds)
        for daemon in DAEMONS:
            self.world.processes[daemon].send_signal(signal.SIGUSR1)
        self.wait_until_idle()

    def wait_until_idle(self, max_seconds=12):
        """Work that waits for the clock never ends, so running out of time is no failure. The verdict decides."""
        failing = {course.wrong_key for course in self.courses} | {name for name, fault in self.faults.items() if fault}
        work = " union all ".join([OWN_WORK, *(sql for name, sql in PROVIDER_WORK.items() if name not in failing)])
        began = busy_at = time.monotonic()
        calls = None
        while time.monotonic() < min(busy_at + 0.5, began + max_seconds):
            wait(0.15)
            before, calls = calls, self.world.control("GET", "/counters")["calls"]
            if before not in (None, calls) or self.world.sql(work):
                busy_at = time.monotonic()
