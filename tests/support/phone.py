"""A simulated Telegram user in the sandbox, who sends messages, presses buttons and reads the bot's replies."""
import urllib.parse

from support.world import COURSE, Failed, eventually

OFFSET = 6_000_000_000  # Telegram ID = Stepik ID + this offset


def link_account(world, stepik_id, user_id):
    """As if the student had linked Telegram by the bot."""
    world.sql(
        "update accounts.users set telegram_id = %s, telegram_verified_at = now() where id = %s",
        stepik_id + OFFSET,
        user_id,
    )


def enable_staff_commands(world):
    """As if all staff without a second factor had pressed the button for it on the site."""
    world.sql("update accounts.user_roles set bot_unlocked_until = now() + interval '12 hours'")


def insert_enrollments(world, stepik_ids):
    """Accounts and enrollments as the other daemons would have written them."""
    world.sql(
        "insert into accounts.users (id, email, stepik_user_id, telegram_id, telegram_verified_at) "
        "select gen_random_uuid(), id || '@example.org', id, id + %s, now() from unnest(%s::bigint[]) id",
        OFFSET,
        stepik_ids,
    )
    world.sql(
        "insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep, discovery_source) "
        "select %s, id, now(), now(), false, gen_random_uuid() from unnest(%s::bigint[]) id",
        COURSE,
        stepik_ids,
    )


class Phone:
    def __init__(self, world, telegram_id):
        self.world, self.id = world, telegram_id

    def _chat(self):
        return self.world.control("GET", f"/telegram/chat?user={self.id}")

    def messages(self):
        """The bot's messages in order, with edits applied."""
        return [m for m in self._chat()["messages"] if m["from"]["is_bot"]]

    def send(self, text):
        self.world.control("POST", "/telegram/send", {"user": self.id, "text": text})

    def ask(self, text, *fragments, skip=()):
        """Sends `text`, and returns the next message of the bot that holds all `fragments`."""
        last = max((m["message_id"] for m in self.messages()), default=0)
        self.send(text)
        return self.wait_for_message(*fragments, after=last, skip=skip)

    def wait_for_message(self, *fragments, limit=60, after=0, skip=()):
        """The last message of the bot (with an id above `after`) that holds all `fragments`, once there is one.
        Messages that begin with a prefix in `skip` are ignored."""

        def look():
            for message in reversed(self.messages()):
                text = message.get("text", message.get("caption", ""))
                if (
                    message["message_id"] > after
                    and not text.startswith(skip)
                    and all(fragment in text for fragment in fragments)
                ):
                    return message
            return None

        try:
            return eventually(limit, f"the bot says {fragments}", look)
        except Failed as fault:
            raise Failed(f"{fault}; on the phone: {[m.get('text') for m in self.messages()[-4:]]}") from None

    @staticmethod
    def buttons(message):
        """[(text, kind, value)] in their order."""
        return [
            (b["text"], kind, b[kind]["url"] if kind == "web_app" else b[kind])
            for row in message.get("reply_markup", {}).get("inline_keyboard", [])
            for b in row
            for kind in ("callback_data", "url", "web_app")
            if kind in b
        ]

    def button(self, message, prefix):
        """The value of the first button whose data, URL or URL path starts with `prefix`."""
        for _, _, value in self.buttons(message):
            if value.startswith(prefix) or urllib.parse.urlsplit(value).path.startswith(prefix):
                return value
        raise Failed(f"no button {prefix} below “{message.get('text')}”: {self.buttons(message)}")

    def last_with_button(self, prefix):
        """The last message with such a button, or None."""
        return next(
            (m for m in reversed(self.messages()) if any(value.startswith(prefix) for _, _, value in self.buttons(m))),
            None,
        )

    def press(self, message, prefix):
        """Presses that button."""
        data = self.button(message, prefix)
        self.world.control("POST", "/telegram/press", {"user": self.id, "message": message["message_id"], "data": data})
        return data

    def wait_for_edit(self, message, *fragments, limit=60):
        """The same message, once it was edited and holds all `fragments`."""

        def look():
            current = next(m for m in self.messages() if m["message_id"] == message["message_id"])
            return (
                current if current != message and all(fragment in current["text"] for fragment in fragments) else None
            )

        return eventually(limit, f"the message changes to {fragments}", look)


def start_broadcast(world, phone, text):
    """A staff member with one course starts a broadcast to all its students. Returns the progress message."""
    enable_staff_commands(world)
    last = max([0, *(m["message_id"] for m in phone.messages())])
    phone.send("/admin")
    menu = phone.wait_for_message(after=last)
    phone.press(menu, "cast_new")
    menu = eventually(60, "the bot asks to whom", lambda: phone.last_with_button("cast_to_"))
    phone.press(menu, "cast_to_")
    phone.wait_for_edit(menu)
    phone.send(text)
    preview = eventually(60, "the bot shows a preview", lambda: phone.last_with_button("cast_send_"))
    phone.press(preview, "cast_send_")
    return phone.wait_for_edit(preview)
