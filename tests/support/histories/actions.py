"""What people and providers do. An action changes the school and its model alike, or raises NotApplicable first."""
import time
import uuid

import pytest
from support.histories.model import Access, Student, Video
from support.world import DAEMONS, Failed
from visitor import Refused

# The clock's steps, in seconds, until we can know of an action.
AT_ONCE = ()
NEXT_SWEEP = (301,)
WITHIN_A_DAY = (84_400, 1000, 1000)

ACTIONS = {}
# The model does not say what other changes do to an archived course.
WHILE_ARCHIVED = {"restore", "copy_course", "transfer", "solve", "kill", "wait_a_day"}

STEPIK_FAULTS = {
    "errors": {"kind": "status_500"},
    "hangs": {"kind": "timeout_before", "millis": 2500},
    "empty_gradebook": {"grade_book_empty": True},
    "failing_page": {"failing_page": 1},
    "endless_pages": {"endless_pages": True},
}
BOOMSTREAM_FAULTS = {
    "errors": {"kind": "status_500"},
    "hangs": {"kind": "timeout_after", "millis": 2500},
    "quota": {"quota_exceeded": True},
    "empty_lists": {"empty_video_lists": True},
}
FAULTS = {"stepik": STEPIK_FAULTS, "boomstream": BOOMSTREAM_FAULTS}


class NotApplicable(Exception):
    pass


def action(known, weight=1, **choices):
    """Parameters named course, lesson, target or student are drawn from the school, and the others from `choices`."""

    def register(function):
        function.known, function.weight, function.choices = known, weight, choices
        ACTIONS[function.__name__] = function
        return function

    return register


def require(condition):
    if not condition:
        raise NotApplicable


def require_stepik(school, lesson):
    """The model does not say which changes are seen late, or never, while Stepik cannot be read."""
    require(not lesson.is_deleted and not school.faults["stepik"] and lesson.course.wrong_key != "stepik")


def require_boomstream(school, lesson):
    require(not school.faults["boomstream"] and lesson.course.wrong_key != "boomstream")


# ---- the author ----------------------------------------------------------------------------------
@action(AT_ONCE, 6, video=("ready", "by_form", "by_table", "processing", "outside_subscription"))
def attach_video(school, lesson, video):
    require(not lesson.is_deleted)
    require_boomstream(school, lesson)
    state = "processing" if video == "processing" else "ready"
    uploaded = school.upload_video(lesson.course, state, is_in_subscription=video in ("ready", "processing"))
    if video == "by_form":
        field = "video-1" if lesson.video else "video-0"
        school.submit(f"/admin/courses/{lesson.course.id}/media/lesson", lesson=lesson.id, **{field: uploaded.code})
        lesson.video, uploaded.is_in_subscription = uploaded, True
    elif video == "by_table":
        school.submit_table(lesson, uploaded.code)
        lesson.video, uploaded.is_in_subscription = uploaded, True
    else:
        school.attach(lesson, uploaded)


@action(AT_ONCE)
def mistype_video(school, lesson):
    require(not lesson.is_deleted)
    require_boomstream(school, lesson)
    with pytest.raises(Refused, match="422"):
        school.submit(f"/admin/courses/{lesson.course.id}/media/lesson", lesson=lesson.id, **{"video-0": "AbCd1234"})
    with pytest.raises(Refused, match="422"):
        school.submit_table(lesson, "AbCd1234")
    with pytest.raises(Failed, match="Boomstream has no video"):
        school.attach(lesson, Video("AbCd1234"))


@action(AT_ONCE)
def remove_video(school, lesson):
    require(lesson.video and not lesson.is_deleted)
    school.attach(lesson, None)


@action(AT_ONCE, 12)
def move_video(school, lesson, target):
    require(lesson.video and not target.video and target.course is lesson.course and not target.is_deleted)
    require(not lesson.video.cause())  # a replacement has to be ready first
    school.submit(
        f"/admin/courses/{lesson.course.id}/media/remedy", action="move", lesson=lesson.id, to_lesson=target.id
    )
    for student in school.accounts():
        old, new = school.access[student, lesson], school.access[student, target]
        if new.manual is not False:
            new.stays_unlocked |= old.stays_unlocked
            new.may_stay_unlocked |= old.may_stay_unlocked
            new.may_predate_rule |= old.may_stay_unlocked
    lesson.video, target.video = None, lesson.video


@action(AT_ONCE, 6)
def repair_video(school, lesson):
    require(lesson.video and lesson.video.cause())
    require_boomstream(school, lesson)
    video = lesson.video
    school.control(lesson.course, f"/videos/{video.code}", "PUT", state="ready")
    if video.cause() != "video_processing":
        school.submit(f"/admin/courses/{lesson.course.id}/media/remedy", action="add_to_subscription", video=video.code)
    video.state, video.is_in_subscription = "ready", True


@action(AT_ONCE, 5, rule=("on_pass", "on_enrollment", "manual"), unlocked=("keep", "lock"))
def set_rule(school, lesson, rule, unlocked):
    require(rule != lesson.rule and not lesson.is_deleted)
    require(unlocked == "keep" or lesson.video and not lesson.course.has_expired)
    option = {"lock_unlocked": "on"} if unlocked == "lock" else {}
    fields = {"step": "save", "place": f"lesson:{lesson.id}", "rule": rule, "days": "", "reason": "a test", **option}
    school.submit(f"/admin/courses/{lesson.course.id}/rules", **fields)
    for student in school.students:
        access = school.access[student, lesson]
        if option and school.rule_allows(student, lesson) and not access.manual and not access.predates_rule:
            access.stays_unlocked = False
            access.may_stay_unlocked &= access.may_predate_rule or lesson.rule == "on_pass" and not access.is_passed
        access.predates_rule, access.may_predate_rule = access.stays_unlocked, access.may_stay_unlocked
    lesson.rule = rule


@action(AT_ONCE, 6, decision=("open", "close", "reset"))
def decide(school, student, lesson, decision):
    access = school.access[student, lesson]
    require(lesson.video and not lesson.is_deleted and not lesson.course.has_expired and student.is_linked)
    fields = {"course": lesson.course.id, f"lesson-{lesson.id}": "on", "what": decision, "reason": "a test"}
    school.submit(f"/admin/students/{student.user_id}/lessons", once=uuid.uuid4(), **fields)
    access.manual = {"open": True, "close": False, "reset": None}[decision]
    if decision != "open":
        access.stays_unlocked = access.may_stay_unlocked = access.predates_rule = access.may_predate_rule = False


@action(WITHIN_A_DAY)
def expire_access(school, course):
    require(not course.has_expired)
    until = time.strftime("%FT%TZ", time.gmtime(time.time() + school.seconds_ahead + 3600))
    count = school.change_course(course, access_until=until, dry_run=True)["students_losing_access"]
    school.change_course(course, access_until=until, students_losing_access=count)
    course.has_expired = True


@action(AT_ONCE, 20)
def extend_access(school, course):
    require(course.has_expired)
    school.change_course(course, access_until=None)
    course.has_expired = False


@action(NEXT_SWEEP, provider=tuple(FAULTS))
def enter_wrong_key(school, course, provider):
    require(not course.wrong_key and not (provider == "stepik" and course.is_free))
    require(provider == "stepik" or not school.is_shared(course))  # either course's key may make a shared buyer
    school.change_course(course, **{"stepik_client_secret" if provider == "stepik" else "boomstream_api_key": "wrong"})
    course.wrong_key = provider


@action(NEXT_SWEEP, 20)
def enter_right_key(school, course):
    require(course.wrong_key)
    school.change_course(course, stepik_client_secret=school.key(course), boomstream_api_key=school.key(course))
    course.wrong_key = None


def require_working(school, course):
    require_settled_access(school)
    lessons = [lesson for lesson in school.lessons if lesson.course is course]
    require(not any(lesson.disabled_tasks or lesson.video and lesson.video.cause() for lesson in lessons))


@action(NEXT_SWEEP, 3)
def copy_course(school, course):
    require(len(school.courses) == 2 and not course.is_transferred)  # the recipient's keys are not ours to copy
    require_working(school, course)
    school.add_copy(course)


@action(NEXT_SWEEP, 3)
def archive(school, course):
    require_working(school, course)
    school.submit(f"/admin/courses/{course.id}/archive", action="archive")
    course.is_archived = True


@action(NEXT_SWEEP, 20)
def restore(school, course):
    require(course.is_archived)
    school.submit(f"/admin/courses/{course.id}/archive", action="restore")
    course.is_archived = False


@action(NEXT_SWEEP, 3)
def transfer(school, course):
    """The former author revokes their Stepik application, and returns as a co-author for the rest of the history."""
    require(not course.is_transferred)
    require_working(school, course)
    heir, key, path = f"heir-{course.id}", school.key(course), f"/course-transfers/{course.id}"
    school.add_account(heir)
    school.control(course, "/course/application", client_id=heir, client_secret=key)
    school.world.gateway("PUT", f"/v1/courses/{course.id}/transfer", {"email": f"{heir}@example.org"})
    school.visitor(heir).send(path, path, stepik_client_id=heir, stepik_client_secret=key, boomstream_api_key=key)
    with pytest.raises(Refused, match="404"):
        school.visitor("author").get(f"/admin/courses/{course.id}")
    if not school.is_shared(course):
        school.control(course, "/course/application", client_id=key, client_secret="revoked")
    school.appoint_author(course)
    course.is_transferred = True


# ---- on Stepik -----------------------------------------------------------------------------------
@action(WITHIN_A_DAY)
def add_lesson(school, course):
    require(not school.faults["stepik"] and course.wrong_key != "stepik")
    school.add_lesson(course)


@action(WITHIN_A_DAY, 2, change=("move", "delete"))
def change_lesson(school, lesson, change):
    require_stepik(school, lesson)
    course = lesson.course
    if change == "move":
        school.control(course, "/course/move-lesson", lesson=lesson.id, section=school.modules(course)[1]["module"])
    else:
        require(sum(other.course is course and not other.is_deleted for other in school.lessons) > 2)
        school.control(course, "/course/remove-lesson", lesson=lesson.id)
        lesson.is_deleted = True


@action(WITHIN_A_DAY, 4, change=("add", "delete", "disable", "enable"))
def change_step(school, lesson, change):
    require_stepik(school, lesson)
    if change == "add":  # in front, which moves the other steps
        lesson.tasks.add(school.control(lesson.course, "/course/insert-step", lesson=lesson.id, position=1)["step"])
    elif change == "delete":
        require(len(lesson.tasks) > 1)
        school.control(lesson.course, "/course/remove-step", step=max(lesson.tasks), stays_in_grades=True)
        lesson.tasks.remove(max(lesson.tasks))
    else:
        require(steps := lesson.disabled_tasks if change == "enable" else lesson.tasks)
        step = max(steps)
        school.control(lesson.course, "/course/enable-step", step=step, enabled=change == "enable")
        lesson.tasks ^= {step}
        lesson.disabled_tasks ^= {step}


@action(WITHIN_A_DAY, 2, refusal=("forbidden", "quiet"))
def switch_plan(school, course, refusal):
    require(not school.faults["stepik"] and course.wrong_key != "stepik")
    course.is_free = not course.is_free
    school.configure_sandbox(refuses_quietly=refusal == "quiet")
    school.control(course, "/course/plan", free=course.is_free)
    for student in school.students:
        student.has_token &= school.needs_tokens()


# ---- on Boomstream -------------------------------------------------------------------------------
@action(WITHIN_A_DAY, 3, how=("delete", "leave_subscription"))
def break_video(school, lesson, how):
    require(lesson.video and not lesson.video.cause())
    require_boomstream(school, lesson)
    if how == "delete":
        school.control(lesson.course, f"/videos/{lesson.video.code}", "PUT", state="deleted")
        lesson.video.state = "deleted"
    else:
        school.at_boomstream(lesson.course, "deletemedia", media=lesson.video.code)
        lesson.video.is_in_subscription = False


@action(AT_ONCE, 2)  # from the players that fail
def delete_buyers(school, course):
    require(not school.faults["boomstream"] and course.wrong_key != "boomstream")
    for buyer in school.buyers(course):
        if buyer["live"]:
            school.at_boomstream(course, "deletebuyer", hash=buyer["hash"])


@action(AT_ONCE)
def unlock_with_false_success(school, student, lesson):
    require_boomstream(school, lesson)
    require(school.buyers(lesson.course))  # the trial before a course's first buyer would notice it
    school.configure_sandbox(false_success=True)
    try:
        decide(school, student, lesson, "open")
        school.wait_until_idle()
    finally:
        school.configure_sandbox(false_success=False)


# ---- students, who also watch every video after each action --------------------------------------
def refresh_progress(school, student, course):
    """Without a gradebook, an enrollment is checked only every few hours."""
    if course.is_free and student.is_linked:
        school.world.gateway("POST", "/v1/syncs", {"user": student.user_id, "course": course.id})


@action(NEXT_SWEEP, 20, tasks=("all", "all", "first"))
def solve(school, student, lesson, tasks):
    require(lesson.course in student.courses and not lesson.is_deleted and lesson.tasks - student.solved)
    for step in sorted(lesson.tasks - student.solved)[: 1 if tasks == "first" else None]:
        school.control(lesson.course, "/pass", user=student.stepik_id, step=step)
        student.solved.add(step)


def set_enrollment(school, student, course, is_enrolled):
    require((course in student.courses) != is_enrolled)
    require(not school.faults["stepik"] and not school.why_unreadable(student, course))
    school.control(course, f"/students/{student.stepik_id}", "PUT", enrolled=is_enrolled)
    student.courses ^= {course}
    refresh_progress(school, student, course)


@action(WITHIN_A_DAY)
def leave(school, student, course):
    require(all(course in other.courses for other in school.students))
    set_enrollment(school, student, course, False)


@action(NEXT_SWEEP, 20)
def enrol(school, student, course):
    set_enrollment(school, student, course, True)


@action(WITHIN_A_DAY, refusal=("unauthorized", "quiet"))
def revoke_token(school, student, refusal):
    require(student.has_token and not school.faults["stepik"])
    school.configure_sandbox(refuses_quietly=refusal == "quiet")
    school.world.control("POST", "/revoke-tokens", {"user": student.stepik_id})
    student.has_token = False


@action(AT_ONCE)
def unlink(school, student):
    require(student.is_linked)
    school.world.gateway("PATCH", f"/v1/users/{student.user_id}", {"stepik_user_id": None})
    student.is_linked = student.has_token = False


@action(NEXT_SWEEP, 10)
def connect(school, student):
    require(not student.has_token and not school.faults["stepik"])
    school.connect_stepik(student)


def require_settled_access(school):
    """The model does not say what becomes of a decision that has yet to take effect."""
    require(not any(school.faults.values()) and not any(course.wrong_key for course in school.courses))
    require(all(access.watched for access in school.access.values() if access.manual))


@action(NEXT_SWEEP, 4)
def link_to_new_account(school, student):
    require(not student.former_account)
    require_settled_access(school)
    if student.is_linked:
        unlink(school, student)
    former = student.former_account = Student(f"former {student.name}", None, student.user_id, login=student.login)
    student.login += "2"
    student.user_id = school.add_account(student.login)
    school.connect_stepik(student)
    for lesson in school.lessons:
        old = school.access[student, lesson]
        school.access[former, lesson] = old if old.manual is not None else Access()
        school.access[student, lesson] = Access(manual=False if old.manual is False else None, is_passed=old.is_passed)


@action(AT_ONCE, 8)
def merge_accounts(school, student):
    require(former := student.former_account)
    require_settled_access(school)
    pairs = [(school.access[former, lesson], school.access[student, lesson]) for lesson in school.lessons]
    # If both accounts have a record of a lesson, the one that stays keeps its own.
    require(
        all(
            old.manual in (None, own.manual) or not (own.may_stay_unlocked or own.manual is not None)
            for old, own in pairs
        )
    )
    request = {"from": former.user_id, "reason": "a test", "dry_run": False}
    school.world.gateway("POST", f"/v1/users/{student.user_id}/merge", request)
    for old, own in pairs:
        own.manual = own.manual if old.manual is None else old.manual
        own.may_stay_unlocked |= old.may_stay_unlocked
        own.may_predate_rule |= old.may_stay_unlocked
    student.former_account = None


# ---- failures ------------------------------------------------------------------------------------
@action(NEXT_SWEEP, 7, provider=tuple(FAULTS), fault=tuple(STEPIK_FAULTS | BOOMSTREAM_FAULTS))
def fail(school, provider, fault):
    require(not any(school.faults.values()) and fault in FAULTS[provider])
    school.faults[provider], how = fault, FAULTS[provider][fault]
    if "kind" in how:
        school.world.control("POST", "/faults", {"target": provider, "path": "/api", "share": 1, **how})
    else:
        school.configure_sandbox(**how)


@action(NEXT_SWEEP, 5, mode=("listed", "refused", "filtered", "delayed", "misordered"))
def distort_submissions(school, mode):
    """They are only hints, so this is no excuse for a video that does not play."""
    school.configure_sandbox(submissions=mode)


@action(NEXT_SWEEP, 25, provider=tuple(FAULTS))
def recover(school, provider):
    require(school.faults[provider])
    how, school.faults[provider] = FAULTS[provider][school.faults[provider]], None
    if "kind" in how:
        school.world.control("DELETE", "/faults")
    else:
        school.configure_sandbox(**{name: type(value)() for name, value in how.items()})


@action(NEXT_SWEEP, 2, daemon=DAEMONS)
def kill(school, daemon):
    school.world.kill_and_restart(daemon)
    school.world.wait_ready(daemon)


@action(NEXT_SWEEP, 2, daemon=DAEMONS)
def unlock_and_kill(school, student, lesson, daemon):
    decide(school, student, lesson, "open")
    kill(school, daemon)


@action(WITHIN_A_DAY)
def wait_a_day(school):
    pass
