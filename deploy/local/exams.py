"""A small exam for the sample course, made through the API."""

# By the ID of the related lesson.
QUESTIONS = {
    1852230: 'What does len("cat") return? {#3}',
    1885356: "Which keyword defines a function? {=def ~func ~function ~fn}",
    1855605: "Which of these types can be changed in place? {~%50%list ~%50%dict ~%-100%tuple ~%-100%str}",
    1855603: "Which built-in function writes text to the screen? {=print =print()}",
    1859687: "What does 7 // 2 give? {=3 ~3.5 ~4 ~1}",
}


def add_exam(api, course):
    """`api(method, path, body)` returns the response's JSON. Returns the ids of the exam and of its first question."""
    exam = api(
        "POST",
        "/v1/exams",
        {
            "course_id": course,
            "title": "Python Basics: final exam",
            "minutes": 10,
            "pass_percent": 60,
            "retake_wait_minutes": 0,
        },
    )["exam_id"]
    added = [
        api("POST", f"/v1/exams/{exam}/imports", {"text": text, "lesson_id": lesson})
        for lesson, text in QUESTIONS.items()
    ]
    return exam, added[0]["questions"][0]["question_id"]
