"""What each student has earned, by the documented rules (decision 14, and the READMEs of the core daemons)."""
import collections
import time
from dataclasses import dataclass, field

# Whether something holds. min() is "and", and max() is "or". MAYBE: it depends on what we have seen of Stepik.
NO, MAYBE, YES = range(3)


@dataclass(eq=False)
class Module:
    id: int
    lessons: list = field(default_factory=list)  # in order, without the deleted ones
    begins_at: int = None  # these two are Stepik's
    ends_at: int = None
    not_before: int = None


@dataclass(eq=False)
class Course:
    name: str
    id: int
    subscription: str
    is_single: bool
    is_free: bool  # it has no gradebook, so each student's own token is needed
    modules: list = field(default_factory=list)
    has_expired: bool = False
    key_number: int = 0  # how often its project's key has been rotated; a copy has that of its original
    wrong_key: str = None  # "stepik" or "boomstream"
    original: "Course" = None  # a copy shares its keys, subscription and videos
    is_paused: bool = False  # also while it is archived
    is_archived: bool = False
    is_transferred: bool = False
    unlocks_on_review: bool = False
    unseen: set = field(default_factory=set)  # the lessons and students that changed while we could not read Stepik

    def outline(self):
        return [lesson for module in self.modules for lesson in module.lessons]


@dataclass(eq=False)
class Video:
    code: str
    state: str = "ready"  # or processing, deleted
    is_in_subscription: bool = True
    is_unseen: bool = False  # it broke while we could not ask Boomstream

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
    module: Module
    id: int
    tasks: set  # the steps that students can see
    disabled_tasks: set = field(default_factory=set)
    video: Video = None
    own_rule: str = None
    own_date: int = None
    is_new: bool = True  # it was added after the course was connected
    is_known: bool = True  # we have read it at least once
    is_deleted: bool = False

    @property
    def rule(self):
        return self.own_rule or ("on_pass" if self.tasks or self.disabled_tasks else "with_previous")

    @property
    def not_before(self):
        return self.own_date or self.module.not_before

    def previous(self):
        outline = self.course.outline()
        return None if self is outline[0] else outline[outline.index(self) - 1]


@dataclass(eq=False)
class Student:
    name: str
    stepik_id: int
    user_id: str
    courses: set = field(default_factory=set)
    closed_courses: dict = field(default_factory=dict)  # with the author's message
    solved: set = field(default_factory=set)
    sent: set = field(default_factory=set)  # for review; those that are not solved yet still wait
    wrong_answers: collections.Counter = field(default_factory=collections.Counter)
    is_linked: bool = False
    has_token: bool = False
    login: str = None  # the name in the account's email address
    former_account: "Student" = None  # it has lost the Stepik ID to this one


@dataclass
class Access:
    """Of one student to one lesson."""

    manual: bool = None
    passed: int = NO  # a pass that we have read stays when tasks are added
    stays_unlocked: bool = False
    # It was earned only while something failed, and the rules do not say how far it got.
    may_stay_unlocked: bool = False
    by_stepik_id: int = NO  # whether its Stepik ID holds it, and so takes it to the next account
    may_be_accounts: bool = False  # it may follow from a manual grant, and then stays in the account
    predates_rule: bool = False  # so taking the rule back does not lock it
    may_predate_rule: bool = False
    watched: Video = None  # it has to keep playing until its replacement does


class Model:
    def __init__(self):
        self.courses, self.lessons, self.students = [], [], []
        self.guests = []  # they have no Stepik account
        self.faults = {"stepik": None, "boomstream": None}
        self.former_accounts = []  # they have lost their Stepik IDs to other accounts
        self.player_fails = False
        self.reviewed_tasks, self.max_attempts = set(), {}
        self.access = collections.defaultdict(Access)  # by (student, lesson)
        self.seconds_ahead = 0

    def accounts(self):
        return self.students + self.former_accounts + self.guests

    def sharing(self, course):
        """The courses with its subscription, including itself."""
        return [other for other in self.courses if other.subscription == course.subscription]

    def needs_tokens(self):
        return any(course.is_free for course in self.courses)

    # ---- dates -----------------------------------------------------------------------------------
    def now(self):
        return time.time() + self.seconds_ahead

    def is_ahead(self, date):
        return date is not None and date > self.now()

    def next_date(self):
        dates = [lesson.own_date for lesson in self.lessons]
        for course in self.courses:
            dates += [date for one in course.modules for date in (one.begins_at, one.ends_at, one.not_before)]
        return min(filter(self.is_ahead, dates), default=None)

    # ---- what we can see -------------------------------------------------------------------------
    def is_down(self, provider, course):
        fault = self.faults[provider]
        if fault == "empty_gradebook" and course.is_free or fault in ("empty_lists", "endless_pages", "failing_page"):
            fault = None
        return bool(fault) or course.wrong_key == provider

    def misses_edits(self, course):
        return bool(course.is_paused or self.faults["stepik"] or course.wrong_key == "stepik")

    def misses_videos(self, course):
        return self.faults["boomstream"] not in (None, "quota") or course.wrong_key == "boomstream"

    def why_unreadable(self, student, course):
        causes = {"stepik"} if self.is_down("stepik", course) else set()
        return causes | ({"no_token"} if course.is_free and not student.has_token else set())

    def can_read(self, student, course):
        return not course.is_paused and not self.why_unreadable(student, course)

    def catch_up(self):
        """A day has passed, so we have read whatever we can."""
        for course in self.courses:
            if not self.misses_edits(course):
                course.unseen &= {student for student in self.students if not self.can_read(student, course)}
        for lesson in self.lessons:
            lesson.is_known |= lesson not in lesson.course.unseen
            if lesson.video and not any(map(self.misses_videos, self.sharing(lesson.course))):
                lesson.video.is_unseen = False

    # ---- tasks -----------------------------------------------------------------------------------
    def task_state(self, student, lesson, task):
        """Named like the stage of a lesson that has only this task."""
        if task in student.solved:
            return "solved"
        if task in student.sent:
            return "waiting_for_review"
        if self.is_ahead(lesson.module.begins_at):
            return "tasks_not_open"
        if lesson.module.ends_at and not self.is_ahead(lesson.module.ends_at):
            return "tasks_closed"
        has_attempts = task not in self.max_attempts or student.wrong_answers[task] < self.max_attempts[task]
        return "steps_missing" if has_attempts else "no_attempts_left"

    def solvable_tasks(self, student, lesson):
        return sorted(task for task in lesson.tasks if self.task_state(student, lesson, task) == "steps_missing")

    def has_solved(self, student, lesson):
        return bool(lesson.tasks) and lesson.tasks <= student.solved

    def has_passed(self, student, lesson):
        return YES if self.has_solved(student, lesson) else self.access[student, lesson].passed

    def has_sent(self, student, lesson):
        """Whether waiting for reviews is enough. A token does not show them, but an earlier gradebook may have."""
        if not (lesson.course.unlocks_on_review and lesson.tasks and lesson.tasks <= student.solved | student.sent):
            return NO
        return MAYBE if lesson.course.is_free else YES

    # ---- rules -----------------------------------------------------------------------------------
    def is_barred(self, student, lesson):
        return not lesson.video or self.is_locked(student, lesson)

    def is_locked(self, student, lesson):
        course = lesson.course
        return course.has_expired or course in student.closed_courses or self.access[student, lesson].manual is False

    def follows(self, student, lesson):
        if self.is_ahead(lesson.module.begins_at):
            return NO
        if not (previous := lesson.previous()):
            return YES if student.is_linked else NO
        access, allows = self.access[student, previous], self.rule_allows(student, previous)
        if access.manual is False:
            return NO
        if access.stays_unlocked and previous.video:
            return YES
        if previous.rule == "on_pass" and access.passed != YES and not self.can_read(student, lesson.course):
            allows = min(allows, MAYBE)
        return max(allows, MAYBE if access.manual or access.may_stay_unlocked else NO)

    def meets_rule(self, student, lesson):
        """Whatever the lesson's date and the course's state."""
        course = lesson.course
        if lesson.rule == "manual":
            return NO
        if lesson in course.unseen or course.unseen and lesson.rule == "with_previous":
            return MAYBE
        if lesson.is_deleted:
            return NO
        is_enrolled = MAYBE if student in course.unseen else YES if course in student.courses else NO
        if lesson.rule == "with_previous":
            level = max(self.follows(student, lesson), self.access[student, lesson].passed)
            return min(level, is_enrolled if student.is_linked else MAYBE)
        if not student.is_linked or lesson.rule == "on_enrollment":
            return is_enrolled if student.is_linked else NO
        return min(is_enrolled, max(self.has_passed(student, lesson), self.has_sent(student, lesson)))

    def rule_allows(self, student, lesson):
        # A lesson that has moved unseen may still have the date of its former module.
        is_early = self.is_ahead(lesson.own_date if lesson in lesson.course.unseen else lesson.not_before)
        return NO if is_early else self.meets_rule(student, lesson)

    def has_earned(self, student, lesson):
        access = self.access[student, lesson]
        if self.is_barred(student, lesson):
            return NO
        kept = YES if access.stays_unlocked else MAYBE if access.may_stay_unlocked else NO
        if lesson.course.is_paused:
            return kept
        return YES if access.manual else max(kept, self.rule_allows(student, lesson))

    def loses_shared_buyer(self, student, lesson):
        """Whether its key is dead, and a course with a working key has just taken the same code away (decision 114)."""
        course, video = lesson.course, self.access[student, lesson].watched
        return course.wrong_key == "boomstream" and any(
            (watched is video or not course.is_single) and self.has_earned(student, other) != YES
            for other in self.lessons
            if other.course in self.sharing(course) and other.course.wrong_key != "boomstream"
            if (watched := self.access[student, other].watched)
        )

    def causes(self, student, lesson):
        """The injected causes that may keep this earned video from playing."""
        access = self.access[student, lesson]
        if access.watched and not access.watched.cause() and not self.loses_shared_buyer(student, lesson):
            return set()
        causes = {lesson.video.cause()} - {None}
        if self.is_down("boomstream", lesson.course):
            causes.add("boomstream")
        if lesson.rule == "on_pass" and not (access.manual or access.stays_unlocked or access.passed == YES):
            causes |= self.why_unreadable(student, lesson.course)
        return causes

    def remember(self, playing):
        """Ends a step. `playing` has the videos that have played, by (student, lesson)."""
        for student in self.accounts():
            for lesson in self.lessons:
                access, course = self.access[student, lesson], lesson.course
                access.watched = playing.get((student, lesson))
                if course in student.courses or student in course.unseen:
                    is_seen = self.can_read(student, course) and not {student, lesson} & course.unseen
                    if self.has_solved(student, lesson) and not lesson.is_deleted:
                        access.passed = max(access.passed, YES if is_seen else MAYBE)
                    elif lesson in course.unseen and lesson.tasks & student.solved:
                        access.passed = max(access.passed, MAYBE)
                if self.has_earned(student, lesson):
                    access.stays_unlocked |= bool(access.watched)
                    access.may_stay_unlocked = True
                    self._remember_holders(student, lesson)

    def _remember_holders(self, student, lesson):
        access, allows = self.access[student, lesson], self.rule_allows(student, lesson)
        previous = lesson.rule == "with_previous" and not lesson.is_deleted and lesson.previous()
        follows_grant = bool(previous and allows and self.access[student, previous].may_be_accounts)
        access.may_be_accounts |= bool(access.manual) or follows_grant
        is_sure = access.watched and not follows_grant and not lesson.course.is_paused
        access.by_stepik_id = max(access.by_stepik_id, min(allows, YES if is_sure else MAYBE))
