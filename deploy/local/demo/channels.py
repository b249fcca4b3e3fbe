"""The sample school's Telegram channels: a private one on sale, and a public one with a post. The sandbox gets them
back after a restart."""
import re

from courses import say
from people import AUTHOR
from recovery import COURSE, query_rows
from processes import call, wait_for
from sales import price
from school import BOT, BOT_TOKEN
from shop import put_on_sale

TELEGRAM_OFFSET = 6_000_000_000  # in the sandbox, Telegram ID = Stepik ID + this offset
NEWS = "northlight_news"
CLUB = say("Python Club", "Клуб питонистов", "Клуб пітоністів")
RIGHTS = {"can_post": "post_messages", "can_invite": "invite_users", "can_restrict": "restrict_members"}

CHANNELS_QUERY = """select c.*, d.invite_link,
             array(select telegram_id from telegram.channel_members m where m.channel_id = c.channel_id and m.status = 'inside') as people,
             array(select jsonb_build_object('id', message_id, 'body', body) from telegram.channel_posts p
                   where p.chat_id = c.chat_id and p.state = 'sent' order by message_id) as posts
           from telegram.channels c left join telegram.channel_invite_links d using (channel_id)
           where c.admin_since is not null and c.added_by is not null and c.bot = 'main'"""


def link_telegram(system, person):
    """Links the account as the bot does, by a phone number, and starts the bot, which may then write to them."""
    telegram_id, phone = person["user"] + TELEGRAM_OFFSET, f"+38050{person['user'] % 10**7:07}"
    path = f"/v1/users/{system.find_user(person['email'])['id']}"
    system.api("PATCH", path, {"phone": phone})
    system.api("POST", "/v1/telegram-links", {"telegram_id": telegram_id, "phone": phone})
    system.api("PATCH", path, {"phone": None})
    system.control("POST", "telegram/send", {"user": telegram_id, "text": "/start"})


def add_chat(system, permissions, **chat):
    """Creates a chat whose administrator is the bot. Returns the chat's path in the control API."""
    path = f"telegram/chats/{system.control('POST', 'telegram/chats', chat)['id']}"
    system.control("PUT", f"{path}/members/{BOT}", {"status": "administrator", "permissions": permissions})
    return path


def create_channels(system):
    """Returns the ids of the private and the public channel."""
    owner = AUTHOR["user"] + TELEGRAM_OFFSET
    system.control(
        "POST", "telegram/send", {"user": owner, "text": "/start"}
    )  # the bot notifies the author of each new channel
    path = add_chat(system, list(RIGHTS.values()), user=owner, title=CLUB)
    welcome = say(
        "Welcome! We go through your solutions here on Thursdays.",
        "Добро пожаловать! По четвергам разбираем здесь ваши задачи.",
        "Ласкаво просимо! Щочетверга розбираємо тут ваші задачі.",
    )
    system.control("POST", f"{path}/posts", {"text": welcome})
    add_chat(
        system, ["post_messages"], user=owner, title=say("School News", "Новости школы", "Новини школи"), username=NEWS
    )

    def noticed():
        rows = query_rows(system, "select username, channel_id from telegram.channels")
        return len(rows) == 2 and {row["username"]: row["channel_id"] for row in rows}

    ids = wait_for("adding the bot to the sample channels", noticed, 0.3)
    author = system.sign_in(AUTHOR)
    for path in (f"/admin/channels/{channel}" for channel in ids.values()):
        author.send(path, path, course_id=COURSE)
    return ids[None], ids[NEWS]


def post_about_show(api, channel):
    template = next(
        t
        for t in api("GET", "/v1/post-templates", None)["templates"]
        if (t["subject_kind"], t["locale"]) == ("show", say.code)
    )
    show = next(s for s in api("GET", "/v1/shows", None)["shows"] if not s["is_online"])
    api(
        "POST",
        "/v1/posts",
        {
            "course_id": COURSE,
            "subject_kind": "show",
            "subject_id": show["show_id"],
            "locale": say.code,
            "texts": [template["text"]],
            "channel_ids": [channel],
            "approve": True,
        },
    )


def sell_channel(author, channel):
    """`author` is a Visitor. Returns the path of the product."""
    box = re.search(rf'name="(content-[^"]*{channel})"', author.get(f"/admin/sales/new-product?item={channel}"))[1]
    return "/shop/" + put_on_sale(
        author,
        {**price(3), "XTR": "150"},
        title=CLUB,
        term="month",
        description=say(
            "A private Telegram channel with worked solutions and answers to your questions.",
            "Закрытый канал в Telegram: разборы задач и ответы на вопросы.",
            "Закритий канал у Telegram: розбори задач і відповіді на запитання.",
        ),
        **{f"content-{COURSE}.0.0": None, box: "on"},
    )


def restore_channels(system):
    """Gives a restarted sandbox the channels that the bot knows, with their ids, members, invite links and the bot's posts."""
    limits = {
        name: value
        for name, value in system.control("GET", "settings").items()
        if name in ("telegram_chat_per_second", "telegram_group_per_minute")
    }
    system.control("PUT", "settings", dict.fromkeys(limits, 0))
    existing = {chat["id"] for chat in system.control("GET", "telegram/chats")["chats"]}
    for channel in (channel for channel in query_rows(system, CHANNELS_QUERY) if channel["chat_id"] not in existing):
        for person in (channel["added_by"], *channel["people"]):
            system.control("POST", "telegram/users", {"user": person})
        path = add_chat(
            system,
            [right for column, right in RIGHTS.items() if channel[column]],
            id=channel["chat_id"],
            user=channel["added_by"],
            title=channel["title"],
            kind="channel" if channel["kind"] == "channel" else "supergroup",
            username=channel["username"] or "",
            people=channel["people"],
        )
        if channel["invite_link"] and channel["can_invite"]:
            system.control(
                "POST", f"{path}/links", {"by": BOT, "link": channel["invite_link"], "creates_join_request": True}
            )
        last = len(system.control("GET", path)["messages"])
        for post in channel["posts"]:
            for gap in range(last + 1, post["id"]):  # later edits name the post by its id
                system.control("POST", f"{path}/posts", {"text": "…"})
                system.control("DELETE", f"{path}/posts/{gap}")
            call(
                "POST",
                f"{system.resolve_placeholder('url', 'sandbox')}/bot{BOT_TOKEN}/sendMessage",
                {**post["body"], "chat_id": channel["chat_id"]},
            )
            last = post["id"]
    system.control("PUT", "settings", limits)
