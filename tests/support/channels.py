"""Channels and groups in the sandbox's Telegram: what their owners and visitors do there, and what they see.

A `chat` is Telegram's id of the channel or group, a negative number. A person is a Phone or a Telegram ID.
"""
from support.phone import Phone
from support.world import COURSE, eventually

BOT = 8_090_000_001  # Telegram's id of the school's bot
ALL_RIGHTS = ("post_messages", "edit_messages", "delete_messages", "invite_users", "restrict_members")


def _id(person):
    return getattr(person, "id", person)


def _control(school, method, path, **body):
    return school.world.control(method, "/telegram/" + path, {k: v for k, v in body.items() if v is not None} or None)


def new_telegram_user(school, first_name="Somebody"):
    """The Phone of a new person on Telegram, who has no account here and has never written to the bot."""
    return Phone(school.world, _control(school, "POST", "users", first_name=first_name)["user"])


def link_telegram(school, account, starts=True):
    """Links a new person on Telegram to the account ({"id": …}) and returns the Phone. With `starts`, the person sends /start."""
    phone = new_telegram_user(school, account.get("first_name") or "Somebody")
    school.world.sql(
        "update accounts.users set telegram_id = %s, telegram_verified_at = now() where id = %s",
        phone.id,
        account["id"],
    )
    if starts:
        phone.send("/start")
        phone.wait_for_message()
    return phone


# ---- what the owner does -------------------------------------------------------------------------


def add_channel(school, owner, kind="channel", username=None, permissions=ALL_RIGHTS, title="Club", people=()):
    """The owner creates a "channel", "supergroup" or "group" and makes the bot an administrator. Returns the chat.

    The chat is private unless it has a `username`. `people` are inside before the bot comes. With permissions=None the
    bot stays outside.
    """
    chat = _control(
        school,
        "POST",
        "chats",
        user=_id(owner),
        kind=kind,
        title=title,
        username=username,
        people=[_id(person) for person in people],
    )["id"]
    if permissions is not None:
        set_rights(school, chat, permissions)
    return chat


def connect_channel(school, owner=None, course=COURSE, is_included_with_course=False, shows=(), **options):
    """Adds a channel as add_channel(**options) does, and connects it to the course. Returns (chat, channel_id).

    Without an `owner`, a new stranger owns the chat. `is_included_with_course` and `shows` (ids) say who gets the channel without buying it.
    """
    world = school.world
    chat = add_channel(school, owner or new_telegram_user(school), **options)
    ((channel_id,),) = eventually(
        120,
        "the bot knows the channel",
        lambda: world.sql(
            "update telegram.channels set course_id = %s where chat_id = %s returning channel_id::text", course, chat
        ),
    )
    if is_included_with_course or shows:
        world.gateway(
            "PATCH",
            f"/v1/channels/{channel_id}",
            {"is_included_with_course": is_included_with_course, "show_ids": list(shows)},
        )
    return chat, channel_id


def set_status(school, chat, person, status, by=None, permissions=None):
    """`by` (the owner, if left out) makes the person or bot an "administrator", a "member", "left" or "kicked" (banned)."""
    _control(
        school,
        "PUT",
        f"chats/{chat}/members/{_id(person)}",
        status=status,
        by=_id(by),
        permissions=permissions and list(permissions),
    )


def set_rights(school, chat, permissions=ALL_RIGHTS, by=None):
    """Makes the bot an administrator with exactly these rights."""
    set_status(school, chat, BOT, "administrator", by, permissions)


def remove_bot(school, chat, by=None):
    set_status(school, chat, BOT, "kicked", by)


def add_member_as_owner(school, chat, person):
    set_status(school, chat, person, "member")


def change_chat(school, chat, title=None, username=None):
    """Renames the chat. A `username` makes the chat public, and "" makes it private."""
    _control(school, "PUT", f"chats/{chat}", title=title, username=username)


def upgrade_to_supergroup(school, chat):
    """The group becomes a supergroup. Returns the new chat. The bot gets my_chat_member for the new chat before migrate_to_chat_id."""
    return _control(school, "POST", "groups/upgrade", user=chat_of(school, chat)["owner"], chat=chat)["chat"]


def post_as_owner(school, chat, text):
    """The owner writes a post. Returns its message_id."""
    return _control(school, "POST", f"chats/{chat}/posts", text=text)["message_id"]


def delete_post_as_owner(school, chat, message_id):
    _control(school, "DELETE", f"chats/{chat}/posts/{message_id}")


def decide_join_as_owner(school, chat, person, approve):
    """The owner answers a request to join before the bot does."""
    _control(school, "POST", f"chats/{chat}/requests/{_id(person)}", approve=approve)


def create_link_as_owner(school, chat, creates_join_request=False):
    """An invite link of the owner's own."""
    return _control(school, "POST", f"chats/{chat}/links", creates_join_request=creates_join_request)["invite_link"]


def revoke_link_as_owner(school, chat, link):
    _control(school, "POST", f"chats/{chat}/revoke", link=link)


# ---- what visitors do ----------------------------------------------------------------------------


def request_to_join(school, person, link):
    """The person opens an invite link, or https://t.me/USERNAME. Returns "requested", "member", or "expired" (also if banned)."""
    return _control(school, "POST", "join", user=_id(person), link=link)["outcome"]


def leave(school, chat, person):
    set_status(school, chat, person, "left", by=person)


# ---- what is there -------------------------------------------------------------------------------


def chat_of(school, chat):
    """{"id", "type", "title", "username", "owner", "members", "requests", "links", "messages"}."""
    return _control(school, "GET", f"chats/{chat}")


def status_of(school, chat, person):
    """One of "creator", "administrator", "member", "left" or "kicked" (banned)."""
    return next((m["status"] for m in chat_of(school, chat)["members"] if m["user"]["id"] == _id(person)), "left")


def members_of(school, chat):
    """The set of Telegram ids of the people inside, with the owner and without bots."""
    return {
        m["user"]["id"]
        for m in chat_of(school, chat)["members"]
        if m["status"] not in ("left", "kicked") and not m["user"]["is_bot"]
    }


def pending_join_requests(school, chat):
    """The set of Telegram ids of the people whose requests to join have no answer."""
    return set(chat_of(school, chat)["requests"])


def links_of(school, chat):
    """The invite links as ChatInviteLink: "invite_link" (the sandbox's address and "/+…"), "creates_join_request", "is_revoked"."""
    return chat_of(school, chat)["links"]


def posts_in(school, chat):
    """The bot's current posts, oldest first, as Message: "message_id", "text" (without tags), "entities",
    "link_preview_options", "reply_markup" (see Phone.buttons), and "edit_date" once edited."""
    return [m for m in chat_of(school, chat)["messages"] if m["author"] == BOT]


# ---- Telegram's clock and limits -----------------------------------------------------------------


def backdate_chat(school, chat, seconds):
    """Makes the chat's posts and requests to join older: a bot deletes for 48 hours, and writes to a requester for 5 minutes."""
    _control(school, "POST", f"chats/{chat}/age", seconds=seconds)


def set_limits(school, per_second=1, per_minute=20):
    """Sets how many messages and edits a bot may send to one chat; 0 is no limit. Without arguments, restores Telegram's limits."""
    school.world.control(
        "PUT", "/settings", {"telegram_chat_per_second": per_second, "telegram_group_per_minute": per_minute}
    )
