"""A small exam for the sample course, made through the API."""
from languages import ENGLISH

# Each is the question in three languages, and its answers in the GIFT format.
QUESTIONS = (
    ('What does len("cat") return?', 'Что вернёт len("cat")?', 'Що поверне len("cat")?', "{#3}"),
    (
        "Which keyword defines a function?",
        "Какое слово объявляет функцию?",
        "Яке слово оголошує функцію?",
        "{=def ~func ~function ~fn}",
    ),
    (
        "Which of these types can be changed in place?",
        "Какие из этих типов изменяемые?",
        "Які з цих типів змінювані?",
        "{~%50%list ~%50%dict ~%-100%tuple ~%-100%str}",
    ),
    (
        "Which built-in function writes text to the screen?",
        "Какая встроенная функция выводит текст на экран?",
        "Яка вбудована функція виводить текст на екран?",
        "{=print =print()}",
    ),
    ("What does 7 // 2 give?", "Чему равно 7 // 2?", "Чому дорівнює 7 // 2?", "{=3 ~3.5 ~4 ~1}"),
)
RELATED_LESSONS = (1852230, 1885356, 1855605, 1855603, 1859687)  # of each question, in the sandbox's sample course


def add_exam(api, course, say=ENGLISH, lessons=RELATED_LESSONS):
    """`api(method, path, body)` returns the response's JSON. Returns the ids of the exam and of its first question."""
    exam = api(
        "POST",
        "/v1/exams",
        {
            "course_id": course,
            "title": say(
                "Python Basics: final exam", "Основы Python: итоговый экзамен", "Основи Python: підсумковий іспит"
            ),
            "minutes": 10,
            "pass_percent": 60,
            "retake_wait_minutes": 0,
        },
    )["exam_id"]
    added = [
        api("POST", f"/v1/exams/{exam}/imports", {"text": f"{say(*texts)} {answers}", "lesson_id": lesson})
        for lesson, (*texts, answers) in zip(lessons, QUESTIONS)
    ]
    return exam, added[0]["questions"][0]["question_id"]
