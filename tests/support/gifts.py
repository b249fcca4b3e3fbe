"""Graduates who have started the bot, manual gift sending, and a check that each Star was spent once."""
import collections

from support.phone import OFFSET
from support.world import Failed, eventually

GIFT, PRICE, BALANCE = "5170145012310081615", 15, 1_000_000
SETTINGS = {daemon: {"GIFTS_MAX_STARS_PER_DAY": str(BALANCE)} for daemon in ("rewards", "telegram-bot")}
OPEN = "('waiting', 'requested', 'unknown')"


class GiftScenario:
    def __init__(self, world):
        """Starts sandbox, web-gateway, rewards and the bot. `world` has SETTINGS as its extra_env."""
        self.world = world
        world.start("sandbox")
        world.control("PUT", "/telegram/balance", {"stars": BALANCE})
        for daemon in ("web-gateway", "rewards", "telegram-bot"):
            world.start(daemon)
        world.sql(
            "insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext) values (5, 'Drawing', 'admin', 'x', 'x');"
            "insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role)"
            " values (gen_random_uuid(), '{5}', 'en', 'Drawing', '', '', '')"
        )
        eventually(
            30,
            "the bot has read its gifts",
            lambda: world.sql("select 1 from telegram.v_gift_lists where gifts is not null"),
        )
        self.people = []  # Telegram ids

    def add_graduates(self, count):
        """Rows as accounts and certificates would have written them; the simulated Telegram creates a chat on first
        access."""
        people = [s["user"] + OFFSET for s in self.world.control("POST", "/students", {"count": count})["students"]]
        for person in people:
            self.world.control("GET", f"/telegram/chat?user={person}")
        self.world.sql(
            """
            with people as (insert into accounts.users (id, email, first_name, telegram_id, telegram_verified_at)
                select gen_random_uuid(), n || '@example.org', 'Ann', n, now() from unnest(%s::bigint[]) n returning id, telegram_id),
            chats as (insert into telegram.chats (bot, chat_id) select 'main', telegram_id from people)
            insert into rewards.certificates (certificate_id, template_id, user_id, code, state, courses, earned_at, issued_at)
            select gen_random_uuid(), template_id, id, telegram_id, 'issued', courses, now(), now() from people, rewards.certificate_templates""",
            people,
        )
        self.people += people

    def give(self, maximum=50):
        """Gives the gift by hand to those who may get it now. A rejection means that the plan has changed meanwhile."""
        plan = self.world.gateway("GET", f"/v1/gifts/plan?gift_id={GIFT}")["decisions"]
        payloads = [
            {"occasion_id": d["occasion_id"], "gift_id": GIFT, "stars": PRICE}
            for d in plan
            if d["occasion"] == "certificate" and not d["skip_reason"]
        ]
        if payloads:
            self.world.gateway("POST", "/v1/gifts/purchases", {"gifts": payloads[:maximum]}, expect=(200, 409, 422))

    def count(self, table, where):
        return self.world.sql(f"select count(*) from {table} where {where}")[0][0]

    def is_settled(self):
        """Everyone has a purchase that is done, and each has its transaction."""
        return (
            self.count("rewards.gift_purchases", "state = 'done'") >= len(self.people)
            and not self.count("rewards.gift_purchases", f"state in {OPEN}")
            and not self.count("telegram.gift_calls", f"state in {OPEN} or state = 'done' and transaction_id is null")
        )

    def assert_paid_once(self):
        """Telegram's ledger, the bot's and that of rewards agree, and everyone has exactly one gift. Returns the
        Stars spent."""
        world = self.world
        theirs = world.control("GET", "/telegram/gifts")
        received = collections.Counter(gift["to"] for gift in theirs["sent"])
        if wrong := {person: received[person] for person in self.people if received[person] != 1}:
            raise Failed(f"{len(wrong)} people have not exactly one gift: {list(wrong.items())[:5]}")
        claimed = set(
            world.sql(
                "select c.transaction_id, u.telegram_id from telegram.gift_calls c join accounts.users u on u.id = c.user_id"
                " join rewards.gift_purchases p using (purchase_id) where c.state = 'done' and p.state = 'done'"
            )
        )
        if claimed != {(gift["transaction"], gift["to"]) for gift in theirs["sent"]}:
            raise Failed(
                f"{len(claimed)} calls that are done do not match Telegram's {len(theirs['sent'])} transactions"
            )
        sums = [
            world.sql(f"select sum(stars) from {table} where state = 'done'")[0][0]
            for table in ("rewards.gift_purchases", "telegram.gift_calls")
        ]
        if {*sums, theirs["spent"], BALANCE - theirs["balance"]} != {PRICE * len(self.people)} or theirs["late_calls"]:
            raise Failed(
                f"rewards and the bot have spent {sums}, Telegram says {theirs['spent']}; {theirs['late_calls']} calls are still to be paid"
            )
        world.assert_no_dead_letters()
        world.assert_no_crashes()
        return theirs["spent"]
