"""Opens the bot's screens. They come from its route tables, so a new one is opened too, or fails the test."""
import base64
import json
import re
import uuid

from support.phone import Phone
from support.site_crawler import SEARCHES, without_ids
from support.world import ROOT, eventually

# Buttons that only a notification has, or a screen in a state that this school is not in.
UNLINKED_BUTTONS = (
    "buy_{product}_100",
    "cast_show_{broadcast}",
    "cast_stop_{broadcast}",  # a short broadcast may end before its message is read
    "library",  # a school without modules has no such tab
    "link",
    "renewal",
    "reply_{question}",
    "site",
    "staff_again_0",
    "staff_back_0",
    "staff_incident",
    "staff_open_{student}_{course}_{lesson}",
    "staff_close_{student}_{course}_{lesson}",
    "staff_posts",
    "staff_post_{post}",
    "staff_postyes_{post}",
    "staff_postno_{post}",
    "staff_postend_{post}",
    "stop",
)


def read_route_table(file, name):
    source = (ROOT / "services/telegram-bot/handlers" / file).read_text()
    size, entries = re.search(rf"(\d+)> {name}\{{\{{(.*?)\}}\}};", source, re.DOTALL).groups()
    names = re.findall(r'\{"(\w+)",', entries)
    assert len(names) == int(size)
    return names


def module_route_entries(name):
    """The entries that the modules' integrations add to a table, whether they are enabled or not."""
    sources = [file.read_text() for file in sorted(ROOT.glob("services/telegram-bot/integrations/*/register.cpp"))]
    names = re.findall(rf'\.{name}\.push_back\(\s*\{{"(\w+)"', "".join(sources))
    assert names, f"no integration adds {name}"
    return names


def encode_callback_value(value):
    return base64.b64encode(uuid.UUID(value).bytes).decode().rstrip("=") if isinstance(value, str) else value


class BotCrawler:
    """Presses one button of each kind that the bot shows, and answers the bot's questions."""

    def __init__(self, world, telegram_id, after_turn=lambda label: None):
        self.world, self.phone, self.after_turn = world, Phone(world, telegram_id), after_turn
        self._messages = self.phone.messages()
        self.pressed = set()
        self.links = set()  # the URLs in the bot's texts and buttons

    def send_every_command(self):
        for command in read_route_table("routes.cpp", "commands") + module_route_entries("commands"):
            self.send(f"/{command}")

    def open_every_screen(self, ids):
        """For a member of the staff who is also a student. `ids` fills UNLINKED_BUTTONS."""
        self.send_every_command()
        for button in UNLINKED_BUTTONS:
            self.press(button.format(**{name: encode_callback_value(value) for name, value in ids.items()}))

        screens = read_route_table("routes.cpp", "buttons") + module_route_entries("buttons")
        screens += [
            f"staff_{word}"
            for word in read_route_table("staff/menu.cpp", "screens") + module_route_entries("staff_screens")
        ]
        screens += [f"cast_{word}" for word in read_route_table("broadcasts/compose_dialog.cpp", "steps")]
        missed = [name for name in screens if not any(f"{data}_".startswith(f"{name}_") for data in self.pressed)]
        assert not missed, f"no button has led to {missed}; add them to UNLINKED_BUTTONS"

    def send(self, text):
        self._explore(text, lambda: self.phone.send(text))

    def press(self, data):
        if without_ids(data) not in self.pressed:
            self.pressed.add(without_ids(data))
            press = {"user": self.phone.id, "message": self._messages[-1]["message_id"], "data": data}
            self._explore(data, lambda: self.world.control("POST", "/telegram/press", press))

    def _explore(self, label, act):
        question = self._open_question()
        buttons = self._act_and_read_buttons(label, act)
        while (next_question := self._open_question()) and next_question != question:
            question = next_question
            buttons += self._act_and_read_buttons(f"the answer to {label}", lambda: self.phone.send(SEARCHES[0]))
        for data in buttons:
            self.press(data)

    def _open_question(self):
        return self.world.sql("select step, data from telegram.dialogues where chat_id = %s", self.phone.id)

    def _act_and_read_buttons(self, label, act):
        """Returns the buttons of the bot's new and changed messages."""
        sql, chat, before = self.world.sql, self.phone.id, self._messages
        last = sql("select coalesce(max(update_id), 0) from telegram.updates")[0][0]
        act()
        handled = (
            "select failure from telegram.updates where chat_id = %s and update_id > %s and handled_at is not null"
        )
        ((failure,),) = eventually(120, f"the bot has handled {label}", lambda: sql(handled, chat, last), every=0.02)
        self.after_turn(label)
        assert failure is None, label
        # Replies have priority 0.
        unsent = (
            "select 1 from telegram.messages where chat_id = %s and priority = 0 and state in ('waiting', 'sending')"
        )
        eventually(60, f"the bot has responded to {label}", lambda: not sql(unsent, chat), every=0.02)
        self._messages = self.phone.messages()
        changed = [message for message in self._messages if message not in before]
        self.links.update(re.findall(r'https?://[^\s"\\]+', json.dumps(changed)))
        return [data for message in changed for _, kind, data in Phone.buttons(message) if kind == "callback_data"]
