"""An exam and its certificate, put straight into the database, for the tests of taking an exam."""
import json
import uuid

from support.world import COURSE


def add_exam(world, questions, title="Final exam", attempt_count=2):
    """`questions`: (kind, text, right answers, wrong options). The pass mark is 75 %. Returns the exam's id."""
    exam = str(uuid.uuid4())
    world.sql(
        "insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes) "
        "values (%s, %s, %s, %s, 30, 75, %s, 0)",
        exam,
        COURSE,
        title,
        len(questions),
        attempt_count,
    )
    for kind, text, right, wrong in questions:
        options = [{"text": option, "is_correct": option in right} for option in (*right, *wrong)]
        world.sql(
            "insert into rewards.questions (question_id, exam_id, kind, text, options) values (gen_random_uuid(), %s, %s, %s, %s)",
            exam,
            kind,
            text,
            json.dumps(options),
        )
    world.sql(
        "insert into rewards.certificate_templates (template_id, courses, exam_id, language, title, text, signer, signer_role, is_enabled, since) values "
        "(gen_random_uuid(), %s, %s, 'en', 'Python', 'finished the course', 'Clara', 'Teacher', true, now())",
        [COURSE],
        exam,
    )
    return exam
