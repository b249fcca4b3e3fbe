"""The running core daemons with two small courses, three students and their author."""
import html
import itertools
import re
import signal
import time

from support.free_courses import allow_access, connect_stepik, enable_sign_in
from support.histories.model import Course, Lesson, Model, Module, Student, Video
from support.world import DAEMONS, call, eventually, wait

BYSTANDERS = range(900002001, 900002005)  # Stepik IDs
RIVALS_COURSE = 300009
# Work that a failing provider cannot hold up, and work that it can.
OWN_WORK = """select from accounts.outbox union all select from learning.outbox union all select from access.outbox
    union all select from access.reconcile_queue"""
IS_POLLED = "course_id in (select course_id from catalog.courses where state = 'connected')"
PROVIDER_WORK = {
    "stepik": f"""select from learning.sweeps where finished_at is null
        union all select from learning.courses where structure_due_at < now() and {IS_POLLED}
        union all select from learning.sweeps where {IS_POLLED}
            group by course_id having max(started_at) < now() - interval '300 s'""",
    "boomstream": """select from access.buyers where due_at < now() and ends_at > now() or request_deadline is not null
        union all select from access.media where next_fetch_at < now()""",
}
# A failing page is skipped after seven attempts. The clock must not pass their pauses while one is still running.
PAGE_ATTEMPTS = """select from learning.sweep_pages p join learning.sweeps s using (sweep_id)
    where s.finished_at is null and p.done_at is null and coalesce(p.retry_at < now(), true)"""


def timestamp(date):
    return date and time.strftime("%FT%TZ", time.gmtime(date))


class School(Model):
    """Course A has a gradebook and course B is free. The one named `single` has a subscription of that type, and the
    other has a group. In both, the last task of lesson 1 has a review, and that of lesson 2 allows three attempts."""

    def __init__(self, world, clock, single, settings=None):
        super().__init__()
        self.world, self._clock = world, clock
        self.videos, self.spare_videos, self.fault_ids, self.pages_read = {}, {}, {}, {}
        self._visitors, self._numbers, self.rivals_lessons = {}, itertools.count(1), None
        enable_sign_in(world)
        world.start_all(**(settings or {"stepik_sync": {"STEPIK_SWEEP_SECONDS": "0"}}))
        self.configure_sandbox(page_size=2)
        self._author = self.add_account("author")
        for number, name in enumerate(("ann", "bob", "eve"), 900001001):
            self.students.append(Student(name, number, self.add_account(name), login=name))
        for number, name in enumerate("AB", 300001):
            self.courses.append(Course(name, number, f"VIDEOS0{name}", name == single, is_free=name == "B"))
            self.lessons += self._add_course(self.courses[-1])
            self._enrol_students(self.courses[-1])
            self._connect_course(self.courses[-1])
            self.appoint_author(self.courses[-1])
        for student in self.students:
            self.connect_stepik(student)
        self._add_bystanders(self.courses[1])

    def _add_bystanders(self, course):
        """With more students than lessons, a free course polls submissions. Their access has ended."""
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
        """On Stepik and Boomstream. Returns its lessons."""
        key = self.key(course)
        self.control(course, "/courses", client_id=key, client_secret=key, boomstream_api_key=key, free=course.is_free)
        self.control(course, "/subscriptions", code=course.subscription, kind="single" if course.is_single else "group")
        modules = self.modules(course)
        for lesson in (lesson for module in modules for lesson in module["lessons"]):
            self.control(course, "/course/remove-lesson", lesson=lesson["lesson"])
        course.modules = [Module(module["module"]) for module in modules[:2]]
        lessons = [self.add_lesson(course, f"{course.name}{number}", is_new=False) for number in (1, 2, 3)]
        self.control(course, "/course/configure-step", step=max(lessons[0].tasks), review=True)
        self.reviewed_tasks.add(max(lessons[0].tasks))
        self.limit_attempts(course, max(lessons[1].tasks), 3)
        # An empty list of videos proves nothing, so one stays in the subscription.
        self.spare_videos[course] = self.upload_video(course)
        return lessons

    def _connect_course(self, course):
        key, lessons = self.key(course), course.outline()[::-1]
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

    def rivals_lesson(self):
        """The next one of course R, whose author has another Boomstream project. The model does not judge it."""
        if not self.rivals_lessons:
            course = Course("R", RIVALS_COURSE, "VIDEOS0R", is_single=True, is_free=False)
            self.rivals_lessons = itertools.cycle(self._add_course(course)[:2])
            self._enrol_students(course)
            self._connect_course(course)
        return next(self.rivals_lessons)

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
        copy.unlocks_on_review = original.unlocks_on_review
        self.courses.append(copy)
        self.control(copy, "/courses", copy_of=original.id, title="The next cohort")
        dates = [one.not_before for one in original.modules] + [lesson.own_date for lesson in original.outline()]
        first = min(filter(None, dates), default=None)
        shift = {None: None} | {date: date - first + self.noon_in(4) for date in dates if date}
        listed = {}
        for old, new in zip(original.modules, self.modules(copy)):
            copy.modules.append(Module(new["module"], [], old.begins_at, old.ends_at, shift[old.not_before]))
            for lesson, one in zip(old.lessons, new["lessons"], strict=True):
                listed[lesson] = self._copy_lesson(lesson, Lesson("", copy, copy.modules[-1], one["lesson"], set()))
                listed[lesson].own_date = shift[lesson.own_date]
        for number, lesson in enumerate([listed[old] for old in self.lessons if old in listed], 1):
            lesson.name = f"C{number}"
            self.lessons.append(lesson)
        self._enrol_students(copy)
        self.appoint_author(copy)
        calendar = {"first_unlock_date": timestamp(shift[first])[:10]} if first else {}
        self.change_course(copy, copy_from=original.id, **calendar)
        pending = "select from catalog.courses where pending_copy_from is not null"
        eventually(60, "the lessons are copied", lambda: not self.world.sql(pending))

    def _copy_lesson(self, old, new):
        steps = dict(zip(self.steps(old), self.steps(new), strict=True))
        new.tasks, new.disabled_tasks = {steps[task] for task in old.tasks}, {steps[t] for t in old.disabled_tasks}
        self.reviewed_tasks |= {steps[task] for task in steps if task in self.reviewed_tasks}
        self.max_attempts |= {steps[task]: self.max_attempts[task] for task in steps if task in self.max_attempts}
        new.video, new.own_rule, new.is_new = old.video, old.own_rule, False
        new.module.lessons.append(new)
        return new

    # ---- Stepik and Boomstream -------------------------------------------------------------------
    def key(self, course):
        return f"key-of-course-{(course.original or course).id}"

    def boomstream_key(self, course):
        return self.key(course) + "x" * (course.original or course).key_number

    def control(self, course, path, method="POST", **fields):
        return self.world.control(method, path, {"course": course.id, **fields})

    def configure_sandbox(self, **settings):
        self.world.control("PUT", "/settings", settings)

    def at_boomstream(self, course, method, **fields):
        body = {"code": course.subscription, **fields}
        response = call(self.world.sandbox_url, "POST", f"/api/ppv/{method}", body, self.boomstream_key(course))[1]
        assert response["Status"] == "Success", response

    def buyers(self, course):
        return [b for b in self.world.buyers() if b["subscription"] == course.subscription]

    def modules(self, course):
        return self.world.control("GET", f"/courses/{course.id}")["modules"]

    def steps(self, lesson):
        listed = (one for module in self.modules(lesson.course) for one in module["lessons"])
        return [step["step"] for one in listed if one["lesson"] == lesson.id for step in one["steps"]]

    def add_lesson(self, course, name, is_new=True, tasks=2, module=0):
        """At the beginning of the module."""
        module = course.modules[module]
        added = self.control(course, "/course/add-lesson", section=module.id, title=name, steps=tasks)
        lesson = Lesson(name, course, module, added["lesson"], set(), is_new=is_new)
        lesson.tasks = set(self.steps(lesson)[:tasks])
        module.lessons.insert(0, lesson)
        return lesson

    def limit_attempts(self, course, task, limit):
        self.control(course, "/course/configure-step", step=task, max_submissions=limit or 0)
        self.max_attempts.pop(task, None)
        self.max_attempts |= {task: limit} if limit else {}

    def upload_video(self, course, state="ready", is_in_subscription=True):
        video = Video(f"VIDEO{next(self._numbers):03}", state, is_in_subscription)
        self.videos[video.code] = video
        self.control(course, f"/videos/{video.code}", "PUT", state=state)
        if is_in_subscription:
            self.at_boomstream(course, "addmedia", media=video.code)
        return video

    # ---- our site --------------------------------------------------------------------------------
    def _session(self, name):
        week = self.seconds_ahead // (7 * 86400)  # sessions expire
        if (name, week) not in self._visitors:
            browser = self.world.visitor(f"{name}@example.org")
            self._visitors[name, week] = browser, browser.get("/profile").split('"csrf" value="')[1].split('"')[0]
        return self._visitors[name, week]

    def visitor(self, name):
        return self._session(name)[0]

    def submit(self, path, login="author", /, **fields):
        """Posts a form."""
        browser, csrf = self._session(login)
        return browser.get(path, {"csrf": csrf, **fields})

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

    def grant(self, student, lesson):
        request = {"user": student.user_id, "course": lesson.course.id, "lesson": lesson.id, "reason": "a test"}
        self.world.gateway("POST", "/v1/grants", request)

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
    def noon_in(self, days):
        return int(self.now() // 86400 + days) * 86400 + 43200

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
        # Calls succeed in spite of empty lists, and the clock must not take the time of one that is under way.
        failing = {name for name, fault in self.faults.items() if fault not in (None, "empty_lists")}
        failing |= {course.wrong_key for course in self.courses}
        work = " union all ".join([OWN_WORK, *(sql for name, sql in PROVIDER_WORK.items() if name not in failing)])
        if self.faults["stepik"] == "failing_page":
            work += f" union all {PAGE_ATTEMPTS}"
        began = busy_at = time.monotonic()
        calls = None
        while time.monotonic() < min(busy_at + 0.25, began + max_seconds):
            wait(0.08)
            before, calls = calls, self.world.control("GET", "/counters")["calls"]
            if before not in (None, calls) or self.world.sql(work):
                busy_at = time.monotonic()
