"""The sample school's Telegram channels: a private one on sale, and a public one with a post. The sandbox gets them
back after a restart."""
import re
import time

from recovery import COURSE, query_rows
from processes import DemoError, call
from shop import put_on_sale

BOT, BOT_TOKEN = 8_090_000_001, "8090000001:sandbox-bot-token-known-to-everyone"
TELEGRAM_OFFSET = 6_000_000_000  # in the sandbox, Telegram ID = Stepik ID + this offset
NEWS = "coursegate_sandbox_news"
CLUB = "Клуб питонистов"
RIGHTS = {"can_post": "post_messages", "can_invite": "invite_users", "can_restrict": "restrict_members"}

CHANNELS_QUERY = """select c.*, d.invite_link,
             array(select telegram_id from telegram.channel_members m where m.channel_id = c.channel_id and m.status = 'inside') as people,
             array(select jsonb_build_object('id', message_id, 'body', body) from telegram.channel_posts p
                   where p.chat_id = c.chat_id and p.state = 'sent' order by message_id) as posts
           from telegram.channels c left join telegram.channel_invite_links d using (channel_id)
           where c.admin_since is not null and c.added_by is not null and c.bot = 'main'"""


def wait_for(what, probe):
    deadline = time.monotonic() + 120
    while not (found := probe()):
        if time.monotonic() > deadline:
            raise DemoError(f"{what} timed out after two minutes")
        time.sleep(0.1)
    return found


def add_chat(system, permissions, **chat):
    """Creates a chat whose administrator is the bot. Returns the chat's path in the control API."""
    path = f"telegram/chats/{system.control('POST', 'telegram/chats', chat)['id']}"
    system.control("PUT", f"{path}/members/{BOT}", {"status": "administrator", "permissions": permissions})
    return path


def create_channels(system, api):
    """`api(method, path, body)` is the site's API. Returns the ids of the private and the public channel."""
    owner = system.control("GET", f"courses/{COURSE}")["author"]["user"] + TELEGRAM_OFFSET
    system.control(
        "POST", "telegram/send", {"user": owner, "text": "/start"}
    )  # the bot notifies the author of each new channel
    path = add_chat(system, list(RIGHTS.values()), user=owner, title=CLUB)
    system.control("POST", f"{path}/posts", {"text": "Добро пожаловать! По четвергам разбираем здесь ваши задачи."})
    add_chat(system, ["post_messages"], user=owner, title="Новости школы", username=NEWS)

    def connected():
        found = {c["username"]: c["channel_id"] for c in api("GET", "/v1/channels", None)["channels"] if c["course_id"]}
        return len(found) == 2 and found

    ids = wait_for("connecting the sample channels", connected)
    return ids[None], ids[NEWS]


def post_about_show(api, channel):
    template = next(
        t
        for t in api("GET", "/v1/post-templates", None)["templates"]
        if (t["subject_kind"], t["locale"]) == ("show", "ru")
    )
    show = next(s for s in api("GET", "/v1/shows", None)["shows"] if not s["is_online"])
    api(
        "POST",
        "/v1/posts",
        {
            "course_id": COURSE,
            "subject_kind": "show",
            "subject_id": show["show_id"],
            "locale": "ru",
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
        {"RUB": "300", "XTR": "150"},
        title=CLUB,
        term="month",
        description="Закрытый канал в Telegram: разборы задач и ответы на вопросы.",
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
    there = {chat["id"] for chat in system.control("GET", "telegram/chats")["chats"]}
    for c in (c for c in query_rows(system, CHANNELS_QUERY) if c["chat_id"] not in there):
        for person in (c["added_by"], *c["people"]):
            system.control("POST", "telegram/users", {"user": person})
        path = add_chat(
            system,
            [right for column, right in RIGHTS.items() if c[column]],
            id=c["chat_id"],
            user=c["added_by"],
            title=c["title"],
            kind="channel" if c["kind"] == "channel" else "supergroup",
            username=c["username"] or "",
            people=c["people"],
        )
        if c["invite_link"] and c["can_invite"]:
            system.control("POST", f"{path}/links", {"by": BOT, "link": c["invite_link"], "creates_join_request": True})
        last = len(system.control("GET", path)["messages"])
        for post in c["posts"]:
            for gap in range(last + 1, post["id"]):  # later edits name the post by its id
                system.control("POST", f"{path}/posts", {"text": "…"})
                system.control("DELETE", f"{path}/posts/{gap}")
            call(
                "POST",
                f"{system.resolve_placeholder('url', 'sandbox')}/bot{BOT_TOKEN}/sendMessage",
                {**post["body"], "chat_id": c["chat_id"]},
            )
            last = post["id"]
    system.control("PUT", "settings", limits)
