"""A student goes from the dashboard to the PDF and to LinkedIn, on the site and in the Mini App; the bot's menu
leads there; an anonymous visitor checks the page and the signed file. The library has the page only for users
with a certificate."""
from support.phone import OFFSET, Phone, link_account
from support.world import BOT_TOKEN, COURSE, eventually


def test_holder_finds_and_shares_the_certificate(school):
    world = school.world
    world.sql(
        "insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role, is_enabled, since) values "
        "(gen_random_uuid(), %s, 'ru', 'Python с нуля: от первой программы до своего бота', 'за прохождение курса', "
        "'Клара Орлова', 'Автор курса', true, now())",
        [COURSE],
    )
    holder, learner = school.enrol("Анна", "Петрова", "ru"), school.enrol("Борис", "Ли", "ru")
    nameless = school.enrol("", "", "ru")
    school.finish(nameless)
    school.finish(holder)
    code = eventually(
        120,
        "the certificate is issued",
        lambda: world.sql(
            "select code from rewards.certificates where user_id = %s and state = 'issued'", holder["id"]
        ),
    )[0][0]
    eventually(
        120,
        "the name is missing",
        lambda: world.sql("select 1 from rewards.certificates where user_id = %s", nameless["id"]),
    )
    enrolled = "select from learning.v_enrollments where stepik_user_id = %s"
    eventually(60, "the student without passes is known", lambda: world.sql(enrolled, learner["user"]))
    for student, wanted in (
        (holder, ["/certificates/" + code]),
        (nameless, ["/certificates"]),
        (learner, []),
    ):
        link_account(world, student["user"], student["id"])
        phone = Phone(world, student["user"] + OFFSET)
        phone.send("/start")
        menu = phone.wait_for_message("📚")
        found = [
            value[value.index("/certificates") :] for _, _, value in phone.buttons(menu) if "/certificates" in value
        ]
        assert found == wanted, f"the bot's menu leads to {found}, and not to {wanted}"
    print(
        school.browse(
            "rewards_certificate_sharing.mjs",
            code=code,
            bot=BOT_TOKEN,
            telegram=holder["user"] + OFFSET,
            holder=school.sign_in_link(holder["email"]),
            learner=school.sign_in_link(learner["email"]),
            nameless=school.sign_in_link(nameless["email"]),
        ),
        end="",
    )
