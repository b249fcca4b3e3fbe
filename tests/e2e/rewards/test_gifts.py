"""An author goes from Today to three gifts in two clicks, without JavaScript, and makes a rule automatic; the next
student who finishes gets a gift through the bot. The player is loaded only when a gift is tapped."""
from support.phone import OFFSET, Phone, link_account
from support.world import COURSE, eventually

NAMES = (
    ("Анна", "Петрова"),
    ("Борис", "Ли"),
    ("Мария-Магдалена", "Римская-Корсакова"),
    ("Глеб", "Орлов"),
    ("Дина", "Ким"),
)


def test_author_sends_gifts_manually_and_by_a_rule(school):
    world = school.world
    earlier = [{"occasion_id": d["occasion_id"]} for d in world.gateway("GET", "/v1/gifts/plan")["decisions"]]
    if earlier:  # the graduates of other tests
        world.gateway("POST", "/v1/gifts/skips", {"gifts": earlier})
    school.add_author("giver@example.org", first_name="Клара")
    world.control("PUT", "/telegram/balance", {"stars": 210})
    *bot_users, stranger, later = [school.enrol(*name, "ru") for name in NAMES]
    for student in (*bot_users, later):
        link_account(world, student["user"], student["id"])
        Phone(world, student["user"] + OFFSET).send("/start")
    eventually(
        120,
        "the bot knows their chats",
        lambda: len(
            world.sql(
                "select 1 from telegram.v_known_chats where telegram_id = any (%s)",
                [s["user"] + OFFSET for s in (*bot_users, later)],
            )
        )
        == 4,
    )
    world.sql(
        "insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role, is_enabled, since) values "
        "(gen_random_uuid(), %s, 'ru', 'Python', 'за прохождение курса', 'Клара', 'Автор', true, now())",
        [COURSE],
    )
    for student in (stranger, *bot_users):
        school.finish(student)
    eventually(
        120,
        "three gifts wait",
        lambda: len(world.sql("select 1 from rewards.v_today where kind = 'gift_finishers'")) == 3,
    )

    print(school.browse("rewards_gifts.mjs", link=school.sign_in_link("giver@example.org")), end="")
    school.finish(later)
    eventually(
        120,
        "the rule has given its gift",
        lambda: len(world.sql("select 1 from rewards.gift_purchases where state = 'done'")) == 4,
    )
    at_telegram = world.control("GET", "/telegram/gifts")
    assert (
        sorted(gift["to"] for gift in at_telegram["sent"]) == sorted(s["user"] + OFFSET for s in (*bot_users, later))
        and at_telegram["balance"] == 150
    ), f"Telegram has {at_telegram['balance']} Stars left, and has sent {at_telegram['sent']}"
    world.sql("delete from rewards.gift_rules")
