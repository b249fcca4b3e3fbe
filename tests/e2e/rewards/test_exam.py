"""Taking an exam: with the script and a network that fails, without JavaScript, and in the Mini App until the time
ends."""
from support.exam_rows import add_exam
from support.world import BOT_TOKEN, eventually

QUESTIONS = [
    ("one", "Что напечатает программа?\n\nfor n in range(2):\n    print(n, end='')", ["01"], ["12", "012"]),
    ("several", "Какие типы изменяемые?", ["list", "dict"], ["tuple", "<b>str</b>"]),
    ("text", "Какое дерево наряжают зимой?", ["ёлка"], []),
    ("number", "Чему равно 7 / 2?", ["3.5"], []),
]


def test_exam_with_and_without_javascript_and_in_the_mini_app(school):
    world = school.world
    exam = add_exam(world, QUESTIONS, "Итоговый экзамен", attempt_count=3)
    world.sql(  # the lessons «Списки» and «Цикл for»
        "update rewards.questions set lesson_id = case when kind in ('several', 'number') then 1855605 else 1885354 end "
        "where exam_id = %s",
        exam,
    )
    student = school.enrol(locale="ru")
    world.sql("update accounts.users set telegram_id = 7700, telegram_verified_at = now() where id = %s", student["id"])
    school.finish(student)
    state = "select state from rewards.certificates c join rewards.certificate_templates d using (template_id) where c.user_id = %s and d.exam_id = %s"
    eventually(120, "the certificate waits for the exam", lambda: world.sql(state, student["id"], exam))
    # The second attempt, that of the Mini App, ends soon after its first answer. The reply to that answer still has
    # the whole time.
    world.sql(
        f"""create function rewards.hurry() returns trigger language plpgsql as $$ begin
                      update rewards.exam_attempts set ends_at = now() + interval '3 seconds' where attempt_id = new.attempt_id and exam_id = '{exam}'
                          and (select count(*) from rewards.exam_attempts where exam_id = '{exam}') = 2;
                      return null;
                  end $$;
                  create constraint trigger hurry after insert on rewards.answers initially deferred for each row execute function rewards.hurry()"""
    )
    school.browse("rewards_exam.mjs", exam=exam, email=student["email"], bot=BOT_TOKEN, telegram=7700)
    world.sql("drop function rewards.hurry() cascade")
    results = [
        right
        for right, in world.sql(
            "select correct_count from rewards.exam_attempts where exam_id = %s order by started_at", exam
        )
    ]
    assert results == [2, 1, 4], f"right answers without JavaScript, in the Mini App and with the script: {results}"
    eventually(120, "the certificate is issued", lambda: world.sql(state, student["id"], exam) == [("issued",)])
