"""What a student may read about a video that is locked: any reason that is true, in the words for that reason."""
import html
import re
import time

SENTENCES = {
    "course_closed": "closed “.*” for you",
    "revoked": "is locked",
    "access_ended": "expired on",
    "course_paused": "has paused|is archived",
    "not_in_course": "is no longer part of",
    "no_video": "has no video yet",
    "no_stepik_account": "is not linked",
    "not_connected": "[Cc]onnect Stepik",
    "not_enrolled": "are not enrolled",
    "not_checked": "Checking your progress",
    "left_course": "have left",
    "stepik_unreadable": "cannot sync your progress",
    "waits_for_author": "manually",
    "waits_for_previous": "together with",
    "cannot_be_passed": "has no tasks",
    "scheduled": "unlocks on",
    "steps_missing": "when you solve all tasks",
    "waiting_for_review": "review",
    "no_attempts_left": "attempts",
    "tasks_not_open": "opens? on",
    "tasks_closed": "closed",
}
TASK_STAGES = {"steps_missing", "waiting_for_review", "no_attempts_left", "tasks_not_open", "tasks_closed"}


def true_stages(model, student, lesson):
    """None stands for a lesson that is not listed."""
    course = lesson.course
    is_enrolled = student.is_linked and course in student.courses
    is_unseen = bool({student, lesson} & course.unseen)
    hidden = {None} if lesson.is_deleted or not lesson.video or not is_enrolled or is_unseen else set()
    if course in student.closed_courses:
        return hidden | {"course_closed"}
    # Nothing that the student does on Stepik would help against these.
    final = {
        "revoked": model.access[student, lesson].manual is False,
        "access_ended": course.has_expired,
        "course_paused": course.is_archived,
        "not_in_course": lesson.is_deleted and not is_unseen,
    }
    others = {
        "course_paused": course.is_paused,
        "not_in_course": lesson.is_deleted,
        "no_video": not lesson.video,
        "no_stepik_account": not student.is_linked,
        "not_connected": "no_token" in model.why_unreadable(student, course),
        "not_enrolled": not is_enrolled or is_unseen,
        "left_course": not is_enrolled or is_unseen,
        "stepik_unreadable": model.misses_edits(course),
        "waits_for_author": lesson.rule == "manual",
    }
    if any(final.values()):
        return (
            hidden | {stage for stage, holds in final.items() if holds} | ({"no_video"} if not lesson.video else set())
        )
    stages = hidden | {stage for stage, holds in others.items() if holds}
    if is_unseen or course.unseen and lesson.rule == "with_previous":
        return stages | TASK_STAGES | {"waits_for_previous", "cannot_be_passed", "scheduled"}
    return stages | rule_stages(model, student, lesson)


def rule_stages(model, student, lesson):
    stages = {"scheduled"} if model.is_ahead(lesson.not_before) and model.meets_rule(student, lesson) else set()
    if lesson.rule == "with_previous":
        if model.is_ahead(lesson.module.begins_at):
            return stages | {"tasks_not_open"}
        if previous := lesson.previous():
            stages |= {"waits_for_previous"} | rule_stages(model, student, previous) & {"scheduled", "tasks_not_open"}
    elif lesson.rule == "on_pass" and student.is_linked and lesson.course in student.courses:
        stages |= task_stages(model, student, lesson)
    return stages


def task_stages(model, student, lesson):
    if not lesson.tasks:
        return {"cannot_be_passed"}
    if not model.can_read(student, lesson.course):
        return TASK_STAGES
    states = {model.task_state(student, lesson, task) for task in lesson.tasks} - {"solved"}
    if "steps_missing" in states:
        return {"steps_missing"}
    if not lesson.course.is_free or not states & {"waiting_for_review", "no_attempts_left"}:
        return states
    # A token shows neither reviews nor attempts, so these look like any other unsolved task.
    has_ended = lesson.module.ends_at and not model.is_ahead(lesson.module.ends_at)
    begins = model.is_ahead(lesson.module.begins_at)
    return states | {"tasks_not_open" if begins else "tasks_closed" if has_ended else "steps_missing"}


def names_day(sentence, date):
    day = time.gmtime(date)
    month = time.strftime("%B", day)
    return re.search(rf"\b{day.tm_mday} {month}|{month} {day.tm_mday}\b|{time.strftime('%F', day)}", sentence)


def wrong_sentence(model, student, lesson, stage, sentence):
    if stage not in (accepted := true_stages(model, student, lesson)):
        return f"reads {stage} ({sentence}), but what is true is {sorted(accepted, key=str)}"
    if stage and not re.search(SENTENCES[stage], sentence) or "Your access has ended" in sentence:
        return f"reads “{sentence}” at the stage {stage}"
    if stage == "course_closed" and student.closed_courses[lesson.course] not in sentence:
        return f"reads “{sentence}” without the author's message"
    dates = []
    dated = (TASK_STAGES | {"scheduled"}) - {"no_attempts_left", "tasks_closed"}  # a manual grant ignores the date
    if stage in dated and model.is_ahead(lesson.not_before) and lesson.rule != "with_previous":
        dates.append(lesson.not_before)
    if stage == "tasks_not_open" and model.is_ahead(lesson.module.begins_at):
        dates.append(lesson.module.begins_at)
    if lesson not in lesson.course.unseen and not all(names_day(sentence, date) for date in dates):
        return f"reads “{sentence}”, which lacks one of the dates {[time.asctime(time.gmtime(d)) for d in dates]}"
    return None


def wrong_page(school, student, lesson, stage, sentence):
    """The lesson's page says what the API does, and its button asks only for a task that can be solved."""
    page = html.unescape(school.visitor(student.login).get(f"/lessons/{lesson.id}"))
    reason = "".join(re.findall(r'id="why-locked".*?</div>', page, re.S))
    shown = "".join(re.findall(r'class="reason">(.*?)</p>', reason))
    # The API writes dates in another way.
    if shown != sentence and (wrong := wrong_sentence(school, student, lesson, stage, shown)):
        return f"the API says “{sentence}”, but on the page {wrong}"
    if stage != "steps_missing":
        return "Solve" in reason and f"is asked to solve a task at the stage {stage}"
    course, position = lesson.course, re.search(r"/step/(\d+)", reason)
    if position and not course.is_free and school.can_read(student, course) and not course.unseen:
        if school.steps(lesson)[int(position[1]) - 1] not in school.solvable_tasks(student, lesson):
            return f"is asked to solve step {position[1]}, which is solved or cannot be"
    return None
