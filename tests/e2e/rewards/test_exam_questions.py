"""An author makes an exam, imports questions from Stepik (which first rejects), pastes some, uploads a table and
writes one, all without JavaScript. Then students have taken the exam: the bad question is listed first, and a
student gets another attempt."""
import pytest

from support.world import COURSE, eventually


def add_attempts(school, exam_id, count):
    """Students who choose the first option of every question that has options, and type nothing."""
    for number in range(count):
        student = school.enrol(("Анна", "Борис", "Вера")[number % 3], f"Сдающая-{number}", "ru")
        school.world.sql(
            """
            with s as (insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, submitted_at, correct_count, is_passed)
              select gen_random_uuid(), exam_id, %s, jsonb_agg(to_jsonb(q)), 70, now(), now(), 3, false
              from rewards.questions q where exam_id = %s and kind = 'one' group by exam_id returning attempt_id, questions)
            insert into rewards.answers (attempt_id, ordinal, question_id, given, is_correct)
            select attempt_id, n - 1, (q ->> 'question_id')::uuid, '[0]', (q #>> '{options,0,is_correct}')::boolean
            from s, jsonb_array_elements(questions) with ordinality as drawn (q, n)""",
            student["id"],
            exam_id,
        )


def assert_step_import_fails(world, exam_id, fault, state):
    world.control("POST", "/faults", {"target": "stepik", "path": "/api/step-sources", "kind": fault, "share": 1})
    world.gateway("POST", f"/v1/exams/{exam_id}/stepik-questions", expect=(204,))
    eventually(
        120,
        f"the request is {state}",
        lambda: world.gateway("GET", f"/v1/exams/{exam_id}/stepik-questions")["state"] == state,
    )
    world.control("DELETE", "/faults")
    world.sql(
        "update rewards.step_requests set requested_at = requested_at - interval '10 seconds'"
    )  # so that the next import need not wait


@pytest.fixture
def exam_id(school):
    school.world.sql("delete from rewards.step_requests")  # Stepik's last response holds for all exams of the course
    return school.world.gateway("POST", "/v1/exams", {"course_id": COURSE, "title": "Пробный"})["exam_id"]


def test_author_collects_questions_and_reviews_the_results(school, exam_id):
    world = school.world
    email = "examiner@example.org"
    school.add_author(email, first_name="Вера")
    assert_step_import_fails(world, exam_id, "status_403", "refused")

    filled = school.browse("rewards_questions.mjs", step="fill", link=school.sign_in_link(email), exam=exam_id).strip()
    offered = world.gateway("GET", f"/v1/exams/{filled}/stepik-questions")["questions"]
    reasons = " ".join({step["reason"] for step in offered if step["state"] == "invalid"})
    assert all(
        word in reasons for word in ("опрос", "регулярному", "программа", "картинка")
    ), f"a survey, a pattern, a checker and an image each have a reason: {reasons}"
    assert any(
        step["state"] == "valid" and "\nif x > 1:\n    x += 1\n" in step["text"] for step in offered
    ), "no step has kept the lines of its code"
    taken = [step for step in world.gateway("GET", f"/v1/exams/{filled}")["questions"] if step["step_id"]]
    lesson_of = dict(world.sql("select step_id, lesson_id from learning.v_steps"))
    assert all(step["lesson_id"] == lesson_of[step["step_id"]] for step in taken)
    again = [step["step_id"] for step in taken + [step for step in offered if step["state"] == "invalid"]]
    assert (
        len(taken) == 2
        and not world.gateway("POST", f"/v1/exams/{filled}/stepik-questions/import", {"step_ids": again})["added"]
    ), "a step was taken twice, or a bad one was taken"
    add_attempts(school, filled, 10)
    school.browse("rewards_questions.mjs", step="judge", link=school.sign_in_link(email), exam=filled)


def test_stepik_errors_on_questions_do_not_stop_the_sync(school, exam_id):
    world = school.world
    assert_step_import_fails(world, exam_id, "status_500", "failed")
    school.finish(school.enrol(), except_last=len(school.lessons) - 1)
    assert not world.sql(
        "select 1 from learning.v_course_health h where h::text like '%circuit open%'"
    ), "the errors of step-sources have stopped the reading of results"
