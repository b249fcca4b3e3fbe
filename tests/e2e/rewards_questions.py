"""An author makes an exam, takes questions from Stepik (which first refuses), pastes some, uploads a table and writes one, all without
JavaScript. Then students have sat the exam: the bad question stands first, and a student gets another try."""
from world import COURSE, Failed, eventually


def sit(school, exam_id, count):
    """Students who choose the first option of every question that has options, and type nothing."""
    for number in range(count):
        student = school.enrol(("Анна", "Борис", "Вера")[number % 3], f"Сдающая-{number}", "ru")
        school.world.sql("""
            with s as (insert into rewards.sittings (sitting_id, exam_id, user_id, questions, pass_percent, ends_at, handed_in_at, right_count, is_passed)
              select gen_random_uuid(), exam_id, %s, jsonb_agg(to_jsonb(q)), 70, now(), now(), 3, false
              from rewards.questions q where exam_id = %s and kind = 'one' group by exam_id returning sitting_id, questions)
            insert into rewards.answers (sitting_id, nth, question_id, given, is_right)
            select sitting_id, n - 1, (q ->> 'question_id')::uuid, '[0]', (q #>> '{options,0,is_right}')::boolean
            from s, jsonb_array_elements(questions) with ordinality as drawn (q, n)""", student["id"], exam_id)


def check(school):
    world = school.world
    email = "examiner@example.org"
    author = world.gateway("POST", "/v1/users", {"email": email, "first_name": "Вера", "locale": "ru"})
    world.gateway("PUT", f"/v1/users/{author['id']}/roles", {"role": "author", "course_id": COURSE})
    exam_id = world.gateway("POST", "/v1/exams", {"course_id": COURSE, "title": "Пробный"})["exam_id"]
    world.control("POST", "/faults", {"target": "stepik", "kind": "status_403", "share": 1, "path": "/api/step-sources"})
    world.gateway("POST", f"/v1/exams/{exam_id}/stepik", expect=(204,))
    eventually(60, "Stepik's refusal is noted", lambda: world.gateway("GET", f"/v1/exams/{exam_id}/stepik")["state"] == "refused")
    world.control("DELETE", "/faults")
    world.sql("update rewards.step_requests set asked_at = asked_at - interval '10 seconds'")

    filled = school.browse("rewards_questions.mjs", step="fill", link=school.sign_in_link(email), exam=exam_id).strip()
    offered = world.gateway("GET", f"/v1/exams/{filled}/stepik")["questions"]
    reasons = " ".join({step["reason"] for step in offered if step["state"] == "bad"})
    if not all(word in reasons for word in ("опрос", "регулярному", "программа", "картинка")):
        raise Failed(f"a survey, a pattern, a checker and a picture each have a reason: {reasons}")
    if not any(step["state"] == "new" and "\nif x > 1:\n    x += 1\n" in step["text"] for step in offered):
        raise Failed("no step has kept the lines of its code")
    if world.gateway("POST", f"/v1/exams/{filled}/stepik/take", {"step_ids": [s["step_id"] for s in offered if s["state"] != "new"]})["added"]:
        raise Failed("a step was taken twice, or a bad one was taken")
    sit(school, filled, 10)
    school.browse("rewards_questions.mjs", step="judge", link=school.sign_in_link(email), exam=filled)
