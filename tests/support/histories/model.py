"""What each student has earned, by the documented rules (decision 14, and the READMEs of the core daemons)."""
import collections
from dataclasses import dataclass, field


@dataclass(eq=False)
class Course:
    name: str
    id: int
    subscription: str
    is_single: bool
    is_free: bool  # it has no gradebook, so each student's own token is needed
    has_expired: bool = False
    wrong_key: str = None  # "stepik" or "boomstream"
    original: "Course" = None  # a copy shares its keys, subscription and videos
    is_archived: bool = False
    is_transferred: bool = False


@dataclass(eq=False)
class Video:
    code: str
    state: str = "ready"  # or processing, deleted
    is_in_subscription: bool = True

    def cause(self):
        if self.state == "deleted":
            return "video_missing"
        if not self.is_in_subscription:
            return "video_not_in_subscription"
        return "video_processing" if self.state == "processing" else None


@dataclass(eq=False)
class Lesson:
    name: str
    course: Course
    id: int
    tasks: set  # the steps that students can see
    disabled_tasks: set = field(default_factory=set)
    video: Video = None
    rule: str = "on_pass"
    is_new: bool = True  # it was added after the course was connected
    is_deleted: bool = False
    had_video: bool = False


@dataclass(eq=False)
class Student:
    name: str
    stepik_id: int
    user_id: str
    courses: set = field(default_factory=set)
    solved: set = field(default_factory=set)
    is_linked: bool = False
    has_token: bool = False
    login: str = None  # the name in the account's email address
    former_account: "Student" = None  # it has lost the Stepik ID to this one


@dataclass
class Access:
    """Of one student to one lesson."""

    manual: bool = None
    is_passed: bool = False  # a pass stays when tasks are added
    stays_unlocked: bool = False
    # It was earned only while something failed, and the rules do not say how far it got.
    may_stay_unlocked: bool = False
    predates_rule: bool = False  # so taking the rule back does not lock it
    may_predate_rule: bool = False
    watched: Video = None  # it has to keep playing until its replacement does


class Model:
    def __init__(self):
        self.courses, self.lessons, self.students = [], [], []
        self.faults = {"stepik": None, "boomstream": None}
        self.access = collections.defaultdict(Access)  # by (student, lesson)

    def accounts(self):
        return self.students + [student.former_account for student in self.students if student.former_account]

    def is_shared(self, course):
        return sum(other.subscription == course.subscription for other in self.courses) > 1

    def needs_tokens(self):
        return any(course.is_free for course in self.courses)

    def is_down(self, provider, course):
        fault = self.faults[provider]
        if fault == "empty_gradebook" and course.is_free or fault in ("empty_lists", "endless_pages", "failing_page"):
            fault = None
        return bool(fault) or course.wrong_key == provider

    def why_unreadable(self, student, course):
        causes = {"stepik"} if self.is_down("stepik", course) else set()
        return causes | ({"no_token"} if course.is_free and not student.has_token else set())

    def has_solved(self, student, lesson):
        return lesson.tasks and lesson.tasks <= student.solved

    def is_barred(self, student, lesson):
        return not lesson.video or lesson.course.has_expired or self.access[student, lesson].manual is False

    def rule_allows(self, student, lesson):
        if lesson.course.is_archived:
            return False
        if lesson.is_deleted or not student.is_linked or lesson.course not in student.courses:
            return False
        is_passed = self.access[student, lesson].is_passed or self.has_solved(student, lesson)
        return lesson.rule == "on_enrollment" or (lesson.rule == "on_pass" and bool(is_passed))

    def has_earned(self, student, lesson):
        access = self.access[student, lesson]
        is_allowed = access.manual or access.stays_unlocked or self.rule_allows(student, lesson)
        return is_allowed and not self.is_barred(student, lesson)

    def causes(self, student, lesson):
        """The injected causes that may keep this earned video from playing."""
        access = self.access[student, lesson]
        if access.watched and not access.watched.cause():
            return set()
        causes = {lesson.video.cause()} - {None}
        if self.is_down("boomstream", lesson.course):
            causes.add("boomstream")
        if lesson.rule == "on_pass" and not (access.manual or access.stays_unlocked or access.is_passed):
            causes |= self.why_unreadable(student, lesson.course)
        return causes

    def remember(self, playing):
        """Ends a step. `playing` has the videos that have played, by (student, lesson)."""
        for student in self.accounts():
            for lesson in self.lessons:
                access, course = self.access[student, lesson], lesson.course
                access.watched = playing.get((student, lesson))
                lesson.had_video |= bool(lesson.video)
                if course in student.courses and not self.why_unreadable(student, course):
                    access.is_passed |= bool(self.has_solved(student, lesson))
                if self.has_earned(student, lesson):
                    access.stays_unlocked |= bool(access.watched)
                    access.may_stay_unlocked = True
