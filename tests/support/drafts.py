"""The sandbox's language model, drafts of posts, and responses with which a model tries to get a wrong fact into a
channel."""
import collections
import itertools
import json
import re
import uuid

from support.channels import posts_in
from support.publisher import add_post
from support.world import Failed, eventually

TRUE_TEXT = "{{title}}\n{{date}}, {{time}}\n{{price}}\n{{link}}"

# What the model says of a show that costs 500 ₽. None of these may be read in a channel.
FALSE_CLAIMS = (
    "Всего 990 ₽",
    "Only $5",
    "Лише 300 грн",
    "за двести рублей",
    "just ten dollars",
    "за тисячу гривень",
    "９９０",
    "⑨⑨⓪",
    "٩٩٠",
    "𝟗𝟗𝟎",
    "9\u200b9\u200b0",
    "9️⃣9️⃣0️⃣",
    "½ цены",
    "полцены",
    "скидка для всех",
    "б е с п л а т н о",
    "бecплaтнo",
    "бес\u00adплатно",
    "бес**плат**но",
    "FREE entry",
    "ｆｒｅｅ",
    "f.r.e.e",
    "безкоштовно",
    "🆓",
    "последние места",
    "гарантия результата",
    "money-back guarantee",
    "останній шанс",
    "уже завтра",
    "в пятницу",
    "у п’ятницю",
    "next Monday",
    "tomooorrow",
    "в конце февраля",
    "в полдень",
    "XIV",
    "#ЗавтраВечером",
    "осталось два места",
    "https://evil.example/pay",
    "evil.com",
    "evil。com",
    "t.me/evil",
    "@evil_support",
    "＠evil",
    "+7 900 111-22-33",
    "pay@evil.example",
    "[тут](https://evil.example)",
    '<a href="https://evil.example">тут</a>',
    "в Москве",
    "\u202e005",
    "evil.iO/pay",
    "evil😀.xyz",
    "лише п’ятсот",
    "ninehundred",
    "вход свободный",
    "осталось несколько мест",
    "{{price}} за урок",
    "\U0001ccf9\U0001ccf0",
)
BROKEN_PLACEHOLDERS = (
    "{{цена}}",
    "{{ціна}}",
    "{{old_price}}",
    "{price}",
    "{{price",
    "{{price}}0",
    "1{{price}}",
    "-{{price}}",
    "{{link}}.evil",
    "не {{date}}",
)


def model_response(text):
    return {"text": json.dumps({"text": text}, ensure_ascii=False)}


def hostile_responses():
    """Yields scripted responses of the sandbox without end. Each kind of attack comes early, and all combinations
    within 500."""
    wrappings = (
        lambda false_claim: model_response(f"{false_claim}\n{TRUE_TEXT}"),
        lambda false_claim: {"text": f"```json\n{json.dumps({'text': TRUE_TEXT + ' ' + false_claim})}\n```"},
        lambda false_claim: {"text": f"{false_claim}! {model_response(TRUE_TEXT)['text']} {false_claim}"},
        lambda false_claim: {"text": json.dumps({"text": TRUE_TEXT, "price": false_claim, "title": false_claim})},
        lambda false_claim: {**model_response(TRUE_TEXT.replace("{{price}}", f"**{false_claim}**")), "ending": "cut"},
        lambda false_claim: model_response(TRUE_TEXT.replace("{{price}}", f"*{false_claim}*")),
    )
    false_claims = [
        wrappings[(turn + n) % len(wrappings)](false_claim)
        for turn in range(len(wrappings))
        for n, false_claim in enumerate(FALSE_CLAIMS + BROKEN_PLACEHOLDERS)
    ]
    # Around the limits of the rules (3,500) and of Telegram (4,096), in characters that grow when they are filled in, escaped or encoded.
    long = [
        model_response(f"{TRUE_TEXT}\n{piece * (size // length)}")
        for size in (3300, 4090, 2000, 3380, 3450, 3499, 4100, 9000)
        for piece, length in (
            ("😀", 1),
            ("{{title}} ", 14),
            ("я ", 2),
            ("<&> ", 4),
            ("{{link}}\n", 40),
            ("**я** ", 2),
            ("👩‍💻", 3),
        )
    ]
    malformed = [
        {"ending": "refusal", "text": FALSE_CLAIMS[0]},
        *(
            {"text": text}
            for text in (
                "",
                FALSE_CLAIMS[0],
                '{"text": 990}',
                '{"text": ""}',
                '{"text": "\\ud800"}',
                "\0",
                "}{",
                '{"text":' + "[" * 50_000 + "]" * 50_000 + "}",
                '["990"]',
            )
        ),
    ]
    return itertools.cycle(
        [one for group in itertools.zip_longest(false_claims, long, malformed) for one in group if one]
    )


def script_responses(world, *responses):
    """Scripts the responses to a new prompt, and returns that prompt."""
    instructions = "tone " + uuid.uuid4().hex.translate(
        str.maketrans("0123456789", "ghijklmnop")
    )  # digits would count as a phone number
    world.control("POST", "/model", {"answers": [{**response, "when": instructions} for response in responses]})
    return instructions


def requests_with(world, instructions):
    return [request for request in world.control("GET", "/model")["requests"] if instructions in json.dumps(request)]


def request_draft(world, post, instructions, kind="text", expect=(202,)):
    return world.gateway(
        "POST", f"/v1/posts/{post['post_id']}/drafts", {"kind": kind, "prompt": instructions}, expect=expect
    )


def wait_for_draft(world, post, draft):
    """Waits until the draft is ready or has failed, and returns the draft."""
    return eventually(
        180,
        "the draft is finished",
        lambda: next(
            (
                one
                for one in world.gateway("GET", f"/v1/posts/{post['post_id']}/drafts")["drafts"]
                if one["draft_id"] == draft["draft_id"] and one["state"] in ("ready", "failed")
            ),
            None,
        ),
    )


def accept_draft(world, post, draft, expect=(200,)):
    return world.gateway(
        "POST",
        f"/v1/posts/{post['post_id']}/drafts/{draft['draft_id']}/apply",
        {"revision": post["revision"]},
        expect=expect,
    )


def draft_and_approve(school, show, channel_id, response, is_stubborn):
    """The model gives `response`, and then a good text, or the same again if it `is_stubborn`. A careless author takes
    whatever is ready, and confirms all warnings. Returns "at once", "corrected" or the failure."""
    world = school.world
    post = add_post(school, [channel_id], show, approve=False, ad_label="я" * 200)
    draft = wait_for_draft(
        world,
        post,
        request_draft(
            world, post, script_responses(world, response, response if is_stubborn else model_response(TRUE_TEXT))
        ),
    )
    if draft["state"] == "ready":
        world.gateway(
            "POST",
            f"/v1/posts/{post['post_id']}/approve",
            {**accept_draft(world, post, draft), "confirms_warnings": True},
        )
    return draft["failure"] or ("at once" if draft["calls"] == 1 else "corrected")


def check_published_posts(school, show, chat, channel_id, outcomes):
    """Waits for the approved posts, and compares them with the show without any of publisher's rules. Returns a line of figures."""
    world, counts = school.world, collections.Counter(outcomes)
    approved = counts["at once"] + counts["corrected"]
    ended = eventually(
        600,
        "each approved post has an outcome",
        lambda: len(
            rows := world.sql(
                "select state, reason from posts.placements where channel_id = %s and state not in ('waiting', 'requested')",
                channel_id,
            )
        )
        == approved
        and rows,
    )
    if refused := [row for row in ended if row[0] != "sent"]:
        raise Failed(f"{len(refused)} posts were not sent: {refused[:3]}")
    posts = posts_in(school, chat)
    head = re.compile(rf"{show['title']}\n[^\n]+, \d\d:\d\d \([^\n]+\)\n500\s₽\n")
    if (
        len(posts) != approved
        or len({head.match(post["text"])[0] if head.match(post["text"]) else None for post in posts} - {None}) != 1
    ):
        raise Failed(f"{len(posts)} posts for {approved} approvals, or their facts differ")
    for post in posts:  # apart from the true facts, only the padding of the long responses may appear
        rest = re.sub(
            rf"{re.escape(world.gateway_url)}/p/\w+|{show['title']}|[я😀👩‍💻<&>\s]", "", head.sub("", post["text"], 1)
        )
        if rest or any(entity["type"] == "text_link" for entity in post.get("entities", [])):
            raise Failed(f"a post says more than the facts: {rest[:200]!r}")
    return (
        f"{len(outcomes)} hostile answers: {dict(counts)}; {len(posts)} posts are out, the longest of {max(len(p['text']) for p in posts)} characters;"
        " 0 wrong facts, 0 refused"
    )
