"""What people and providers do. An action changes the school and its model alike, or raises NotApplicable first."""
import uuid

import pytest
from support.histories.model import NO, YES, Access, Student, Video
from support.histories.school import timestamp
from support.histories.verdict import PLAYERS_DOMAIN, STUDENTS_FOR_ALARM
from support.world import DAEMONS, Failed, wait
from visitor import Refused

# How long the daemons may take to notice an action, as the steps of the simulated clock in seconds.
AT_ONCE = ()
NEXT_SWEEP = (301,)
WITHIN_A_DAY = (84_400, 1000, 1000)

ACTIONS = {}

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
    """Registers an action. `known` is one of the three delays above, and `weight` is how often it is drawn.
    Parameters named course, lesson, target or student are drawn from the school, and the others from `choices`."""

    def register(function):
        function.known, function.weight, function.choices = known, weight, choices
        ACTIONS[function.__name__] = function
        return function

    return register


def require(condition):
    if not condition:
        raise NotApplicable


def require_listed(lesson):
    """The author's pages offer it."""
    require(lesson.is_known and not lesson.is_deleted)


def require_boomstream(school, course):
    """The author needs Boomstream's lists for this, and so do our forms."""
    require(not school.misses_videos(course))


def edit_on_stepik(school, course, lessons):
    if school.misses_edits(course):
        course.unseen |= set(lessons)


# ---- the author ----------------------------------------------------------------------------------
@action(AT_ONCE, weight=6, video=("ready", "by_form", "by_table", "processing", "outside_subscription"))
def attach_video(school, lesson, video):
    require_listed(lesson)
    require_boomstream(school, lesson.course)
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
    require_listed(lesson)
    require_boomstream(school, lesson.course)
    with pytest.raises(Refused, match="422"):
        school.submit(f"/admin/courses/{lesson.course.id}/media/lesson", lesson=lesson.id, **{"video-0": "AbCd1234"})
    with pytest.raises(Refused, match="422"):
        school.submit_table(lesson, "AbCd1234")
    with pytest.raises(Failed, match="Boomstream has no video"):
        school.attach(lesson, Video("AbCd1234"))


@action(AT_ONCE)
def remove_video(school, lesson):
    require_listed(lesson)
    require(lesson.video)
    school.attach(lesson, None)


@action(AT_ONCE, weight=12)
def move_video(school, lesson, target):
    require(lesson.video and not target.video and target.course is lesson.course)
    require_listed(target)
    require(not lesson.video.cause())  # a replacement has to be ready first
    school.submit(
        f"/admin/courses/{lesson.course.id}/media/remedy",
        action="move",
        lesson=lesson.id,
        to_lesson=target.id,
        students_losing_access=10**6,
    )
    for student in school.accounts():
        old, new = school.access[student, lesson], school.access[student, target]
        if new.manual is not False:
            new.stays_unlocked |= old.stays_unlocked
            new.may_stay_unlocked |= old.may_stay_unlocked
            new.may_predate_rule |= old.may_stay_unlocked
            new.by_stepik_id = max(new.by_stepik_id, old.by_stepik_id)
            new.may_be_accounts |= old.may_be_accounts or old.manual is True
    lesson.video, target.video = None, lesson.video


@action(AT_ONCE, weight=6)
def repair_video(school, lesson):
    require(lesson.video and lesson.video.cause())
    require_boomstream(school, lesson.course)
    video = lesson.video
    school.control(lesson.course, f"/videos/{video.code}", "PUT", state="ready")
    if video.cause() != "video_processing":
        school.submit(f"/admin/courses/{lesson.course.id}/media/remedy", action="add_to_subscription", video=video.code)
    video.state, video.is_in_subscription, video.is_unseen = "ready", True, False


@action(AT_ONCE, weight=5, rule=("on_pass", "on_enrollment", "manual"), unlocked=("keep", "lock"))
def set_rule(school, lesson, rule, unlocked):
    require_listed(lesson)
    require(rule != lesson.rule)
    require(
        unlocked == "keep" or lesson.video and not lesson.course.has_expired
    )  # else the form counts nothing to lock
    option = {"lock_unlocked": "on"} if unlocked == "lock" else {}
    fields = {"step": "save", "place": f"lesson:{lesson.id}", "rule": rule, "days": "", "reason": "a test", **option}
    school.submit(f"/admin/courses/{lesson.course.id}/rules", **fields)
    former = {s: (school.meets_rule(s, lesson), school.rule_allows(s, lesson)) for s in school.accounts()}
    followers = [one for one in lesson.course.outline() if one.rule == "with_previous" and one is not lesson]
    needed_pass, lesson.own_rule = lesson.rule == "on_pass", rule
    for student, (was_met, was_allowed) in former.items():
        access = school.access[student, lesson]
        if (
            option
            and was_met
            and not access.manual
            and not access.predates_rule
            and school.rule_allows(student, lesson) != YES
        ):
            is_sure = was_allowed == YES and not school.is_barred(student, lesson)
            is_sure &= not access.may_predate_rule and not (needed_pass and access.passed != YES)
            access.stays_unlocked = False
            access.may_stay_unlocked &= not is_sure or bool(school.rule_allows(student, lesson))
        for follower in followers if option else ():
            school.access[student, follower].stays_unlocked = False
        access.predates_rule, access.may_predate_rule = access.stays_unlocked, access.may_stay_unlocked


@action(AT_ONCE, weight=6, decision=("open", "close", "reset"))
def decide(school, student, lesson, decision):
    access = school.access[student, lesson]
    require_listed(lesson)
    require(lesson.video and not lesson.course.has_expired and student.is_linked)  # else the form does not offer it
    require(decision != "open" or lesson.course not in student.closed_courses)
    fields = {"course": lesson.course.id, f"lesson-{lesson.id}": "on", "intent": decision, "reason": "a test"}
    school.submit(f"/admin/students/{student.user_id}/lessons", nonce=uuid.uuid4(), **fields)
    access.manual = {"open": True, "close": False, "reset": None}[decision]
    if decision != "open":
        still_allowed = school.rule_allows(student, lesson) if decision == "reset" else NO
        access.stays_unlocked &= still_allowed == YES and not school.causes(student, lesson)
        access.may_stay_unlocked &= still_allowed != NO
        access.predates_rule = access.may_predate_rule = False
        access.by_stepik_id, access.may_be_accounts = NO, False


@action(AT_ONCE, weight=3)
def close_course(school, student, course):
    require(course not in student.closed_courses and student.is_linked)  # else the author may not know the student
    request = {"reason": "a test", "message_to_student": "Please write to me."}
    school.world.gateway("PUT", f"/v1/users/{student.user_id}/courses/{course.id}/closure", request)
    student.closed_courses[course] = request["message_to_student"]


@action(AT_ONCE, weight=15)
def reopen_course(school, student, course):
    require(course in student.closed_courses)
    school.world.gateway("DELETE", f"/v1/users/{student.user_id}/courses/{course.id}/closure", {"reason": "a test"})
    del student.closed_courses[course]


@action(AT_ONCE, weight=3)
def toggle_unlock_on_review(school, course):
    course.unlocks_on_review = not course.unlocks_on_review
    school.change_course(course, unlock_on_review=course.unlocks_on_review)


@action(AT_ONCE, weight=6, scope=("lesson", "module"), date=("soon", "later", "past", "none"))
def set_date(school, lesson, scope, date):
    require_listed(lesson)
    require(scope == "lesson" or not lesson.course.unseen)  # else the author may see the lesson in another module
    require(date != "none" or (lesson.own_date if scope == "lesson" else lesson.module.not_before))
    date = None if date == "none" else school.noon_in({"soon": 2, "later": 6, "past": -1}[date])
    request = {"scope": scope, "scope_id": lesson.id if scope == "lesson" else lesson.module.id}
    path = f"/v1/courses/{lesson.course.id}/unlock-dates"
    school.world.gateway("PUT", path, {**request, "unlock_not_before": timestamp(date)})
    if scope == "lesson":
        lesson.own_date = date
    else:
        lesson.module.not_before = date


@action(WITHIN_A_DAY)
def expire_access(school, course):
    require(not course.has_expired)
    until = timestamp(school.now() + 3600)
    count = school.change_course(course, access_until=until, dry_run=True)["students_losing_access"]
    school.change_course(course, access_until=until, students_losing_access=count)
    course.has_expired = True


@action(AT_ONCE, weight=20)
def extend_access(school, course):
    require(course.has_expired)
    school.change_course(course, access_until=None)
    course.has_expired = False


@action(NEXT_SWEEP, provider=tuple(FAULTS))
def enter_wrong_key(school, course, provider):
    require(not course.wrong_key)
    school.change_course(course, **{"stepik_client_secret" if provider == "stepik" else "boomstream_api_key": "wrong"})
    course.wrong_key = provider


@action(NEXT_SWEEP, weight=4)
def rotate_key(school, course):
    """At Boomstream. Only this course gets the new key, so its cohorts keep a dead one."""
    sharing = school.sharing(course)
    require(not school.faults["boomstream"] and not any(other.wrong_key == "stepik" for other in sharing))
    (course.original or course).key_number += 1
    school.control(course, "/project/rotate-key", boomstream_api_key=school.boomstream_key(course))
    school.change_course(course, boomstream_api_key=school.boomstream_key(course))
    for other in sharing:
        other.wrong_key = None if other is course else "boomstream"


@action(NEXT_SWEEP, weight=20)
def enter_right_key(school, course):
    require(course.wrong_key)
    school.change_course(
        course, stepik_client_secret=school.key(course), boomstream_api_key=school.boomstream_key(course)
    )
    course.wrong_key = None


@action(NEXT_SWEEP, weight=3)
def copy_course(school, course):
    require(len(school.courses) == 2 and not course.is_transferred)  # the recipient's keys are not ours to copy
    require(not school.faults["stepik"] and not course.wrong_key and not course.unseen)  # the copy needs its lessons
    school.add_copy(course)
    if school.misses_videos(course):  # each course checks its videos itself
        for video in filter(None, (lesson.video for lesson in course.outline())):
            video.is_unseen |= bool(video.cause())


@action(NEXT_SWEEP, weight=3)
def pause(school, course):
    require(not course.is_paused)
    school.change_course(course, state="paused")
    course.is_paused = True


@action(NEXT_SWEEP, weight=10)
def resume(school, course):
    require(course.is_paused and not course.is_archived)
    school.change_course(course, state="connected")
    course.is_paused = False


@action(NEXT_SWEEP, weight=3)
def archive(school, course):
    require(not course.is_archived)
    school.submit(f"/admin/courses/{course.id}/archive", action="archive")
    course.is_archived = course.is_paused = True


@action(NEXT_SWEEP, weight=10)
def restore(school, course):
    require(course.is_archived)
    school.submit(f"/admin/courses/{course.id}/archive", action="restore")
    course.is_archived = course.is_paused = False


@action(NEXT_SWEEP, weight=3)
def transfer(school, course):
    """The former author revokes their Stepik application, and returns as a co-author for the rest of the history."""
    require(not course.is_transferred)
    # The form verifies the new keys, and that they see every video.
    require(not any(school.faults.values()))
    require(not any(lesson.course is course and lesson.video and lesson.video.cause() for lesson in school.lessons))
    heir, key, path = f"heir-{course.id}", school.key(course), f"/course-transfers/{course.id}"
    school.add_account(heir)
    school.control(course, "/course/application", client_id=heir, client_secret=key)
    school.world.gateway("PUT", f"/v1/courses/{course.id}/transfer", {"email": f"{heir}@example.org"})
    keys = {"stepik_client_secret": key, "boomstream_api_key": school.boomstream_key(course)}
    school.visitor(heir).send(path, path, stepik_client_id=heir, **keys)
    with pytest.raises(Refused, match="404"):
        school.visitor("author").get(f"/admin/courses/{course.id}")
    if school.sharing(course) == [course]:
        school.control(course, "/course/application", client_id=key, client_secret="revoked")
    school.appoint_author(course)
    course.is_transferred, course.wrong_key = True, None


# ---- another author, who has another Boomstream project and knows every code ---------------------
@action(AT_ONCE, weight=6, video=("hers", "own"))
def rival_grants(school, student, lesson, video):
    """With the lesson's subscription code. It may be refused, and must not change anything in the lesson's course."""
    require(lesson.video)
    require(school.rivals_lessons or not any(school.faults.values()))  # the course has to be connected first
    own = school.rivals_lesson()
    path, subscription = f"/v1/courses/{own.course.id}", lesson.course.subscription
    part = {"part": 1, "boom_media": (lesson if video == "hers" else own).video.code, "subscription_code": subscription}
    kind = "single" if lesson.course.is_single else "group"
    for target, body in (f"lessons/{own.id}/media", {"parts": [part]}), (
        f"subscriptions/{subscription}",
        {"kind": kind},
    ):
        school.world.gateway("PUT", f"{path}/{target}", body, expect=(200, 404, 409))
    school.grant(student, own)


# ---- on Stepik -----------------------------------------------------------------------------------
def add_on_stepik(school, course, **options):
    lesson = school.add_lesson(
        course, f"{course.name}{1 + sum(one.course is course for one in school.lessons)}", **options
    )
    school.lessons.append(lesson)
    edit_on_stepik(school, course, [lesson])
    lesson.is_known = not school.misses_edits(course)


@action(WITHIN_A_DAY)
def add_lesson(school, course):
    add_on_stepik(school, course)


@action(WITHIN_A_DAY)
def add_theory(school, course):
    """A lesson without tasks, with which the second module begins."""
    add_on_stepik(school, course, tasks=0, module=1)


@action(WITHIN_A_DAY, weight=2, change=("move", "delete"))
def change_lesson(school, lesson, change):
    course = lesson.course
    require(not lesson.is_deleted and len(course.outline()) > 1)  # a course that is suddenly empty is not believed
    lesson.module.lessons.remove(lesson)
    if change == "move":
        lesson.module = course.modules[1]
        lesson.module.lessons.insert(0, lesson)
        school.control(course, "/course/move-lesson", lesson=lesson.id, section=lesson.module.id)
    else:
        school.control(course, "/course/remove-lesson", lesson=lesson.id)
        lesson.is_deleted = True
    edit_on_stepik(school, course, [lesson])


@action(WITHIN_A_DAY, weight=4, change=("add", "delete", "disable", "enable"))
def change_step(school, lesson, change):
    require(not lesson.is_deleted)
    if change == "add":  # in front, which moves the other steps
        lesson.tasks.add(school.control(lesson.course, "/course/insert-step", lesson=lesson.id, position=1)["step"])
    elif change == "delete":
        require(lesson.tasks and len(school.steps(lesson)) > 1)  # Stepik keeps a lesson's last step
        school.control(lesson.course, "/course/remove-step", step=max(lesson.tasks), stays_in_grades=True)
        lesson.tasks.remove(max(lesson.tasks))
    else:
        require(steps := lesson.disabled_tasks if change == "enable" else lesson.tasks)
        step = max(steps)
        school.control(lesson.course, "/course/enable-step", step=step, enabled=change == "enable")
        lesson.tasks ^= {step}
        lesson.disabled_tasks ^= {step}
    edit_on_stepik(school, lesson.course, [lesson])


@action(WITHIN_A_DAY, weight=2, limit=("1", "5", "none"))
def limit_attempts(school, lesson, limit):
    require(lesson.tasks and not lesson.is_deleted)
    school.limit_attempts(lesson.course, max(lesson.tasks), None if limit == "none" else int(limit))
    edit_on_stepik(school, lesson.course, [lesson])


# In days from now. A soft deadline stops nobody.
MODULE_DATES = {
    "begins_later": {"begin_date": 4},
    "ends_later": {"begin_date": -9, "end_date": 4},
    "has_ended": {"end_date": -1},
    "is_late": {"soft_deadline": -1},
    "none": {},
}


@action(WITHIN_A_DAY, weight=4, dates=tuple(MODULE_DATES))
def schedule_module(school, lesson, dates):
    require(not lesson.is_deleted)
    module, dates = lesson.module, {name: school.noon_in(days) for name, days in MODULE_DATES[dates].items()}
    fields = {name: timestamp(date) for name, date in dates.items()}
    school.control(lesson.course, "/course/schedule", section=module.id, **fields)
    module.begins_at, module.ends_at = dates.get("begin_date"), dates.get("end_date")
    edit_on_stepik(school, lesson.course, module.lessons)


@action(WITHIN_A_DAY, weight=2, refusal=("forbidden", "quiet"))
def switch_plan(school, course, refusal):
    require(not school.misses_edits(course))  # else the model cannot tell which tokens we keep
    course.is_free = not course.is_free
    school.configure_sandbox(refuses_quietly=refusal == "quiet")
    school.control(course, "/course/plan", free=course.is_free)
    for student in school.students:
        student.has_token &= school.needs_tokens()


# ---- on Boomstream -------------------------------------------------------------------------------
@action(WITHIN_A_DAY, weight=3, how=("delete", "leave_subscription"))
def break_video(school, lesson, how):
    require(lesson.video and not lesson.video.cause())
    require(how == "delete" or school.faults["boomstream"] not in ("errors", "hangs"))  # the test uses its API
    lesson.video.is_unseen = any(map(school.misses_videos, school.sharing(lesson.course)))
    if how == "delete":
        school.control(lesson.course, f"/videos/{lesson.video.code}", "PUT", state="deleted")
        lesson.video.state = "deleted"
    else:
        school.at_boomstream(lesson.course, "deletemedia", media=lesson.video.code)
        lesson.video.is_in_subscription = False


@action(AT_ONCE, weight=2)  # noticed when a student's player fails
def delete_buyers(school, course):
    require(school.faults["boomstream"] not in ("errors", "hangs"))  # the test uses its API
    for (_, lesson), access in school.access.items():
        if lesson.course in school.sharing(course):
            access.watched = None
    for buyer in school.buyers(course):
        if buyer["live"]:
            school.at_boomstream(course, "deletebuyer", hash=buyer["hash"])


@action(AT_ONCE)
def unlock_with_false_success(school, student, lesson):
    require(school.buyers(lesson.course))  # else the duplicate email probe would notice it first
    school.configure_sandbox(false_success=True)
    try:
        decide(school, student, lesson, "open")
        school.wait_until_idle()
    finally:
        school.configure_sandbox(false_success=False)


@action(AT_ONCE, weight=2)
def break_player(school):
    """The API works, but the player refuses our site."""
    require(not school.player_fails)
    school.configure_sandbox(allowed_domain=PLAYERS_DOMAIN)
    school.player_fails = True


@action(AT_ONCE, weight=8)
def repair_player(school):
    require(school.player_fails)
    school.configure_sandbox(allowed_domain="")
    school.player_fails = False


@action(AT_ONCE, weight=12)
def invite_everybody(school, lesson):
    """With the guests, enough students try the player for its alarm."""
    require_listed(lesson)
    require(school.player_fails and lesson.video and not lesson.course.has_expired)
    while len(school.students + school.guests) < STUDENTS_FOR_ALARM:
        name = f"guest{len(school.guests) + 1}"
        school.guests.append(Student(name, None, school.add_account(name), login=name))
    for student in school.students + school.guests:
        school.grant(student, lesson)
        school.access[student, lesson].manual = True


# ---- students, who also watch every video after each action --------------------------------------
@action(NEXT_SWEEP, weight=22, tasks=("all", "all", "first"))
def solve(school, student, lesson, tasks):
    """A review, if there is one, comes at once."""
    require(lesson.course in student.courses and not lesson.is_deleted)
    require(steps := school.solvable_tasks(student, lesson))
    for step in steps[: 1 if tasks == "first" else None]:
        school.control(lesson.course, "/pass", user=student.stepik_id, step=step)
        student.solved.add(step)


def solve_others(school, student, lesson, step):
    for other in set(school.solvable_tasks(student, lesson)) - {step}:
        school.control(lesson.course, "/pass", user=student.stepik_id, step=other)
        student.solved.add(other)


@action(NEXT_SWEEP, weight=20)
def send_for_review(school, student, lesson):
    require(lesson.course in student.courses and not lesson.is_deleted)
    require(steps := school.reviewed_tasks.intersection(school.solvable_tasks(student, lesson)))
    solve_others(school, student, lesson, max(steps))
    school.control(lesson.course, "/send-for-review", user=student.stepik_id, step=max(steps))
    student.sent.add(max(steps))


@action(NEXT_SWEEP, weight=30)
def accept_review(school, student, lesson):
    require(lesson.course in student.courses and not lesson.is_deleted)
    require(steps := lesson.tasks & student.sent - student.solved)
    school.control(lesson.course, "/pass", user=student.stepik_id, step=max(steps))
    student.solved.add(max(steps))


@action(NEXT_SWEEP, weight=6, others=("solved", "left"))
def answer_wrongly(school, student, lesson, others):
    """Three times, which Stepik also reports as the limit of a task that has none."""
    require(lesson.course in student.courses and not lesson.is_deleted)
    require(steps := school.solvable_tasks(student, lesson))
    if others == "solved":
        solve_others(school, student, lesson, steps[-1])
    for _ in range(3):
        if steps[-1] in school.solvable_tasks(student, lesson):
            school.control(lesson.course, "/view", user=student.stepik_id, failed_step=steps[-1])
            student.wrong_answers[steps[-1]] += 1


def set_enrollment(school, student, course, is_enrolled):
    require((course in student.courses) != is_enrolled)
    school.control(course, f"/students/{student.stepik_id}", "PUT", enrolled=is_enrolled)
    student.courses ^= {course}
    if school.misses_edits(course) or not school.can_read(student, course):
        course.unseen.add(student)


@action(WITHIN_A_DAY)
def leave(school, student, course):
    # A gradebook that is suddenly empty is not believed.
    require(any(course in other.courses for other in school.students if other is not student))
    set_enrollment(school, student, course, False)


@action(NEXT_SWEEP, weight=20)
def enrol(school, student, course):
    set_enrollment(school, student, course, True)
    # Without a gradebook, a student who has left is looked up rarely, so they press "Refresh progress".
    if course.is_free and student not in course.unseen:
        school.world.gateway("POST", "/v1/syncs", {"user": student.user_id, "course": course.id})


@action(WITHIN_A_DAY, refusal=("unauthorized", "quiet"))
def revoke_token(school, student, refusal):
    require(student.has_token)
    school.configure_sandbox(refuses_quietly=refusal == "quiet")
    school.world.control("POST", "/revoke-tokens", {"user": student.stepik_id})
    student.has_token = False


@action(AT_ONCE)
def unlink(school, student):
    require(student.is_linked)
    school.world.gateway("PATCH", f"/v1/users/{student.user_id}", {"stepik_user_id": None})
    student.is_linked = student.has_token = False


@action(NEXT_SWEEP, weight=10)
def connect(school, student):
    require(not student.has_token and not school.faults["stepik"])  # the sign-in needs Stepik
    school.connect_stepik(student)


@action(NEXT_SWEEP, weight=4)
def link_to_new_account(school, student):
    require(not school.faults["stepik"])  # the sign-in needs Stepik
    if student.is_linked:
        unlink(school, student)
    former = student.former_account = Student(f"former {student.login}", None, student.user_id, login=student.login)
    school.former_accounts.append(former)
    former.closed_courses, student.closed_courses = student.closed_courses, dict.fromkeys(student.closed_courses, "")
    student.login += "2"
    student.user_id = school.add_account(student.login)
    school.connect_stepik(student)
    for lesson in school.lessons:
        old = school.access[student, lesson]
        # The new account has what the Stepik ID holds, and the locks. Manual grants stay where they are.
        may_move = old.may_stay_unlocked and old.by_stepik_id != NO
        school.access[student, lesson] = Access(
            manual=False if old.manual is False else None,
            passed=old.passed,
            stays_unlocked=old.stays_unlocked and old.by_stepik_id == YES,
            may_stay_unlocked=may_move,
            may_predate_rule=may_move,
            by_stepik_id=old.by_stepik_id if may_move else NO,
        )
        may_stay = old.may_stay_unlocked and old.may_be_accounts
        school.access[former, lesson] = Access(
            manual=old.manual,
            stays_unlocked=old.stays_unlocked and old.manual is True,
            may_stay_unlocked=may_stay,
            may_predate_rule=may_stay,
            may_be_accounts=may_stay,
        )


def merge(school, source_id, student):
    request = {"from": source_id, "reason": "a test", "dry_run": False}
    school.world.gateway("POST", f"/v1/users/{student.user_id}/merge", request)


@action(AT_ONCE, weight=8)
def merge_accounts(school, student):
    require(former := student.former_account)
    pairs = [(school.access[former, lesson], school.access[student, lesson]) for lesson in school.lessons]
    # Of two decisions the later one wins, and the model does not keep their times.
    require(
        all(
            old.manual in (None, own.manual) or not (own.may_stay_unlocked or own.manual is not None)
            for old, own in pairs
        )
    )
    merge(school, former.user_id, student)
    for old, own in pairs:
        own.manual = own.manual if old.manual is None else old.manual
        own.stays_unlocked |= old.stays_unlocked
        own.may_stay_unlocked |= old.may_stay_unlocked
        own.may_predate_rule |= old.may_stay_unlocked
        own.may_be_accounts |= old.may_be_accounts
    student.closed_courses = former.closed_courses | student.closed_courses
    school.former_accounts.remove(former)
    student.former_account = None


@action(NEXT_SWEEP, weight=3)
def merge_into_new_account(school, student):
    source_id, student.login = student.user_id, student.login + "3"
    student.user_id = school.add_account(student.login)
    merge(school, source_id, student)
    for lesson in school.lessons:
        access = school.access[student, lesson]
        access.watched, access.predates_rule, access.may_predate_rule = None, False, access.may_stay_unlocked


# ---- failures ------------------------------------------------------------------------------------
@action(NEXT_SWEEP, weight=7, provider=tuple(FAULTS), fault=tuple(STEPIK_FAULTS | BOOMSTREAM_FAULTS))
def fail(school, provider, fault):
    require(not school.faults[provider] and fault in FAULTS[provider])
    school.faults[provider], settings = fault, FAULTS[provider][fault]
    if "kind" in settings:
        rule = {"target": provider, "path": "/api", "share": 1, **settings}
        school.fault_ids[provider] = school.world.control("POST", "/faults", rule)["id"]
    else:
        school.configure_sandbox(**settings)


@action(NEXT_SWEEP, weight=5, mode=("listed", "refused", "filtered", "delayed", "misordered"))
def distort_submissions(school, mode):
    """Stepik's list of submissions is only a hint for polling, so every earned video must still play."""
    school.configure_sandbox(submissions=mode)


@action(NEXT_SWEEP, weight=25, provider=tuple(FAULTS))
def recover(school, provider):
    require(school.faults[provider])
    settings, school.faults[provider] = FAULTS[provider][school.faults[provider]], None
    if "kind" in settings:
        school.world.control("DELETE", f"/faults/{school.fault_ids[provider]}")
        # A circuit stays open for ten real seconds, in which the simulated clock would use up the whole deadline.
        if any(school.world.metric(daemon, "coursegate_upstream_circuit") for daemon in DAEMONS):
            wait(10)
            school.seconds_ahead -= 10  # the clock's next step is that much shorter, so the deadline stays
    else:
        school.configure_sandbox(**{name: type(value)() for name, value in settings.items()})


@action(NEXT_SWEEP, weight=2, daemon=DAEMONS)
def kill(school, daemon):
    school.world.kill_and_restart(daemon)
    school.world.wait_ready(daemon)


@action(NEXT_SWEEP, weight=2, daemon=DAEMONS)
def unlock_and_kill(school, student, lesson, daemon):
    decide(school, student, lesson, "open")
    kill(school, daemon)


@action(WITHIN_A_DAY)
def wait_a_day(school):
    pass


@action((1,), weight=4)
def reach_date(school):
    """Moves the clock past the next unlock date, or the next date of a module on Stepik."""
    require(date := school.next_date())
    school.move_clock(int(date - school.now()) + 1)
