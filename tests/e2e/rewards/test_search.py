"""The staff's search finds certificates and exam results, for those who may see the students."""
import uuid

from exams import add_exam
from support.search import other_readers, search
from support.world import COURSE, eventually


def test_a_certificate_and_an_exam_result_are_found(school):
    world, student = school.world, school.enrol("Аполлинария", "Хвощинская")
    author = world.visitor(school.add_author(f"author-{uuid.uuid4().hex[:8]}@example.org")["email"])
    school.finish(student)
    design = str(uuid.uuid4())
    world.gateway(
        "PUT", f"/v1/certificate-templates/{design}", {"courses": [COURSE], "signer": "Boris", "is_enabled": True}
    )
    issued = (
        "select certificate_id::text, code from rewards.certificates"
        " where user_id = %s and template_id = %s and state = 'issued'"
    )
    ((certificate, code),) = eventually(60, "it is issued", lambda: world.sql(issued, student["id"], design))
    path = f"/admin/rewards/certificates/{certificate}"
    exam, _ = add_exam(world.gateway, COURSE)
    world.sql(
        "insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, submitted_at,"
        " correct_count, is_passed) values (gen_random_uuid(), %s, %s, '[{}]', 60, now(), now(), 0, false)",
        exam,
        student["id"],
    )
    world.gateway("PATCH", f"/v1/users/{student['id']}", {"last_name": "Замужняя"})

    for words in (code.lower(), f"{world.gateway_url}/certificates/{code}", "Khvoshchinskaya", "замужняя"):
        assert path in search(author, words)["certificate"], words
    for words in ("Khvoshchinskaya", "zamuzhnyaya", code):
        found = world.gateway("GET", f"/v1/certificates?q={words}")["certificates"]
        assert certificate in [row["certificate_id"] for row in found], words
    for words, count in (("zamuzhnyaya", 1), ("nobody", 0)):
        assert len(world.gateway("GET", f"/v1/exams/{exam}/participants?q={words}")["participants"]) == count
    (result,) = search(author, "замужняя")["exam_result"]
    assert f"/participants/{student['id']}/extra-attempts" in author.get(result)
    assert student["id"] not in author.get(result.replace(student["id"], str(uuid.uuid4())))

    for name, reader in other_readers(world):
        kinds = {kind for words in (code, "Хвощинская", "замужняя") for kind in search(reader, words)}
        assert kinds == ({"contact", "certificate", "exam_result"} if name in ("students", "support") else set()), name
