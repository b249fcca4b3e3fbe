"""Placeholder values for each kind of subject in a post's text and on its poster, and the image under the poster."""
import base64
import concurrent.futures
import datetime
import html
import re
import struct
import subprocess
import urllib.error
import urllib.request
import uuid
import zlib

from support.box_office import add_person, add_show, buy, in_hours, update_show, seller
from support.channels import connect_channel
from support.publisher import add_post
from support.rejected_requests import expect_rejection
from support.world import COURSE, TOKEN, call, eventually
from visitor import Visitor

YEAR = datetime.date.today().year + 2
LONG_TITLE = "Большой вечер <b>вопросов</b> & ответов о {{price}}, шаблонах и обо всём, что вы боялись спросить"


def white_png(side=64):
    def chunk(kind, data):
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    return (
        b"\x89PNG\r\n\x1a\n"
        + chunk(b"IHDR", struct.pack(">IIBBBBB", side, side, 8, 0, 0, 0, 0))
        + chunk(b"IDAT", zlib.compress((b"\0" + b"\xff" * side) * side))
        + chunk(b"IEND", b"")
    )


def add_draft(school, kind, subject_id, placeholders, **changes):
    text = "\n".join("{{%s}}" % name for name in ("title", *placeholders.split(), "link"))
    return add_post(
        school,
        **{
            "subject_kind": kind,
            "subject_id": str(subject_id),
            "texts": [text],
            "approve": False,
            "send_at": in_hours(24 * 30),
            **changes,
        },
    )


def lines_of(school, post):
    """The filled lines without the link; None if the subject is gone."""
    previews = school.world.gateway("GET", f"/v1/posts/{post['post_id']}")["previews"]
    return html.unescape(re.sub("[\u00a0\u202f]", " ", previews[0]["html"])).split("\n")[:-1] if previews else None


def poster_path(school, post):
    return re.search(r"/posters/[0-9a-f-]+/\w+\.jpg", seller(school).get(post["path"]))[0]


def fetch(visitor, path):
    """The file, or the status of a rejection."""
    opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(visitor.cookies))
    try:
        with opener.open(visitor.site + path, timeout=120) as response:
            return response.read()
    except urllib.error.HTTPError as e:
        return e.code


def save_and_measure_poster(school, name, jpeg):
    """Keeps the poster for people to look at. Returns the grey of its top left corner and of the margin beside its last
    line."""
    school.SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    (school.SCREENSHOTS / f"poster-{name}.jpg").write_bytes(jpeg)
    grey = subprocess.run(
        ["ffmpeg", "-v", "error", "-i", "-", "-f", "rawvideo", "-pix_fmt", "gray", "-"],
        input=jpeg,
        capture_output=True,
        check=True,
    ).stdout
    assert len(grey) == 1280 * 720, "the poster's pixels"
    return grey[0], grey[630 * 1280 + 20]


def test_facts_of_a_product_and_a_course(school):
    world, product_id = school.world, str(uuid.uuid4())
    ((seller_id,),) = world.sql("select seller_id::text from billing.seller_courses where course_id = %s", COURSE)
    ((lessons,),) = world.sql(
        "select count(*) from learning.v_structure where course_id = %s and not is_removed", COURSE
    )

    def sell(**changes):
        world.gateway(
            "PUT",
            f"/v1/products/{product_id}",
            {
                "seller_id": seller_id,
                "title": "Клуб",
                "state": "on_sale",
                "contents": [{"course_id": COURSE}],
                "prices": [{"currency": "RUB", "amount": "1990"}],
                **changes,
            },
        )

    sell(term="month", capacity=21)
    post = add_draft(school, "product", product_id, "price term seats_left")
    assert lines_of(school, post) == ["Клуб", "1 990 ₽ в месяц", "На месяц", "Осталось 21 место"], "a subscription"
    sell(term="days", days=30)
    assert (
        lines_of(
            school, add_draft(school, "product", product_id, "", texts=["{{title}}\n{{price}} {{term}}\n{{link}}"])
        )[1]
        == "1 990 ₽ на 30 дней"
    ), "a term after a price"
    sell(term="until", until="2040-01-31T21:00:00Z")
    assert lines_of(school, post) == ["Клуб", "1 990 ₽", "До 31 января 2040"], "a product until a day, without places"
    save_and_measure_poster(school, "product", fetch(seller(school), poster_path(school, post)))
    assert world.sql(
        "select posts.facts_of('product', %s, %s), posts.facts_of('course', %s, %s)",
        product_id,
        COURSE + 1,
        str(COURSE),
        COURSE + 1,
    ) == [(None, None)], "the facts for another course"
    sell(term="forever", state="withdrawn")
    assert lines_of(school, post) is None, "a withdrawn product"
    assert (
        lines_of(school, add_draft(school, "course", COURSE, "lessons", locale="en"))[1] == f"{lessons} lessons"
    ), "a course"


def test_only_a_free_lesson_is_a_subject(school):
    world = school.world
    lesson = school.lessons[-2]
    world.attach_videos([lesson])
    ((title,),) = world.sql("select lesson_title from learning.v_structure where lesson_id = %s", lesson)
    body = {
        "course_id": COURSE,
        "subject_kind": "lesson",
        "subject_id": str(lesson),
        "locale": "uk",
        "texts": ["{{title}} {{link}}"],
    }
    assert (
        call(world.gateway_url, "POST", "/v1/posts", body, TOKEN)[0] // 100 == 4
    ), "a post about a lesson that is not free"
    world.set_free_lessons(lesson)
    eventually(
        120,
        "the free lesson plays",
        lambda: world.sql("select 1 from access.v_free_lessons where lesson_id = %s", lesson),
    )
    post = add_draft(school, "lesson", lesson, "", locale="uk")
    assert lines_of(school, post) == [title], "a free lesson"
    save_and_measure_poster(school, "lesson", fetch(seller(school), poster_path(school, post)))
    world.set_free_lessons()
    eventually(120, "the lesson is no subject any more", lambda: lines_of(school, post) is None)


def test_facts_and_poster_of_a_show(school):
    world, author, stranger = school.world, seller(school), Visitor(school.world.gateway_url)
    show = add_show(
        school,
        ticket_types=(("Ранний", "500", 1), ("Партер", "900", 10)),
        title=LONG_TITLE,
        capacity=5,
        starts_at=f"{YEAR}-03-05T16:00:00Z",
        ends_at=f"{YEAR}-03-05T18:00:00Z",
    )
    post = add_draft(
        school, "show", show["show_id"], "date time venue price seats_left", channel_ids=[connect_channel(school)[1]]
    )
    expected = [LONG_TITLE, f"5 марта {YEAR}", "19:00 (Москва, UTC+3)", "Москва, Тверская, 7"]
    assert lines_of(school, post) == [*expected, "От 500 ₽", "Осталось 5 мест"], "a show whose kinds share five places"
    path, buyer = poster_path(school, post), add_person(school)
    assert [fetch(stranger, path), fetch(buyer, path)] == [404, 404], "a draft's poster for others"
    plain = fetch(author, path)
    for_telegram = world.gateway("GET", f"/v1/posts/{post['post_id']}/preview")["poster_url"]
    for_telegram = for_telegram[for_telegram.index("/posters/") :]
    assert [fetch(stranger, for_telegram), fetch(stranger, for_telegram[:-1])] == [
        plain,
        404,
    ], "a draft's poster by its token, and by another"
    assert max(save_and_measure_poster(school, "plain", plain)) < 100, "a plain background is dark"
    buy(school, buyer, show)
    assert lines_of(school, post) == [*expected, "900 ₽", "Осталось 4 места"], "the show without its cheap kind"
    assert poster_path(school, post) != path, "another price has another address"

    api = f"/v1/posts/{post['post_id']}"
    world.gateway("POST", f"{api}/approve", {"revision": post["revision"]})
    update_show(school, show, poster=base64.b64encode(white_png()).decode())
    drawn = world.metric("publisher", "coursegate_posters_rendered_total")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        (on_white,) = set(pool.map(lambda n: fetch(stranger, f"/posters/{post['post_id']}/{n}.jpg"), range(16)))
    assert world.metric("publisher", "coursegate_posters_rendered_total") - drawn == 1, "drawings for sixteen addresses"
    corner, margin = save_and_measure_poster(school, "white", on_white)
    assert corner > 200, "the show's white image is not the background"
    assert margin < 80, "the image is not darkened behind the text"


def test_uploaded_image_replaces_that_of_the_show(school):
    show = add_show(school, poster=base64.b64encode(white_png()).decode())
    post = add_post(school, [connect_channel(school)[1]], show, send_at=in_hours(24))
    world, author, api = school.world, seller(school), f"/v1/posts/{post['post_id']}"
    action = f"{post['path']}/picture"
    assert "422 Выберите JPEG" in expect_rejection(author.send, post["path"], action, picture=b"no picture")
    assert world.gateway("GET", api)["state"] == "approved"
    assert "ваша картинка" in author.send(
        post["path"], action, picture=white_png()
    ), "the page names the uploaded image"
    changed = world.gateway("GET", api)
    assert changed["state"] == "draft" and changed["revision"] > post["revision"], "a new image revokes the approval"
    assert "картинка события" in author.send(
        post["path"], action, picture=b"", remove="yes"
    ), "the show's image comes back"
    world.gateway("PUT", f"{api}/picture", {"picture": base64.b64encode(white_png()).decode()}, expect=(204,))
    world.gateway("DELETE", f"{api}/picture", expect=(204,))
    world.gateway("POST", f"{api}/cancel", {})
    world.gateway("DELETE", f"{api}/picture", expect=(400,))
    assert fetch(Visitor(world.gateway_url), f"/posters/{post['post_id']}/any.jpg") == 404, "a cancelled post's poster"
