"""Post analytics: clicks, order attribution by `from`, revenue, two variants, and texts to copy.
tests/integration/test_telegram_conversations.py approves posts in the bot."""
import html
import http.client
import re
import urllib.parse
import uuid

import psycopg2
import pytest

from shop import put_on_sale
from support.box_office import add_person, add_show, pay, seller
from support.channels import connect_channel, posts_in
from support.phone import Phone
from support.publisher import add_post
from support.rejected_requests import expect_rejection
from support.world import COURSE, eventually
from visitor import Visitor

BROWSER = "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"
TEXTS = ["**{{title}}** за {{price}}: {{link}}", "Учитесь с нами: {{title}}, {{price}}. {{link}}"]


def click(school, code, client_ip=1, method="GET", **headers):
    """Opens the link from 127.0.0.<client_ip>. Returns the redirect target, or the status if there is none."""
    site = urllib.parse.urlsplit(school.world.gateway_url)
    connection = http.client.HTTPConnection(
        site.hostname, site.port, timeout=60, source_address=(f"127.0.0.{client_ip}", 0)
    )
    connection.request(
        method, f"/p/{code}", headers={"User-Agent": BROWSER, **{k.replace("_", "-"): v for k, v in headers.items()}}
    )
    response = connection.getresponse()
    connection.close()
    return response.getheader("Location") or response.status


def results(school, post):
    return school.world.gateway("GET", f"/v1/posts/{post['post_id']}/results")


def export_text(school, post, platform="vk", **more):
    return school.world.gateway("POST", f"/v1/posts/{post['post_id']}/text-exports", {"platform": platform, **more})


def link_on(page, pattern):
    return html.unescape(re.search(f'(?:href|value)="({pattern})"', page)[1])


def buy_after_sign_in(school, path, product):
    """An anonymous visitor opens `path`, signs in by its button, and orders on the page that the sign-in leads to."""
    buyer = Visitor(school.world.gateway_url)
    page = buyer.get(path)
    login = link_on(page, r'/login\?next=[^"]+')
    email = f"reader-{uuid.uuid4().hex[:8]}@example.org"
    page = buyer.send(
        login, "/login", email=email, code=school.world.gateway("POST", "/v1/users", {"email": email})["boom_code"]
    )
    page = buyer.get(
        html.unescape(re.search(r'href="([^"]+)">(?:Not now|Не сейчас)<', page)[1])
    )  # the prompt to add a permanent sign-in method
    form = re.search(f'action="/shop/{product}/order".*?</form>', page, re.S)[0]
    inputs = re.findall(r'name="(csrf|nonce|terms_version|unlock_mode|from|payment_method)" value="([^"]*)"', form)
    fields = {name: html.unescape(value) for name, value in inputs[::-1]}
    order_id = re.search(
        r"/purchases/([0-9a-f-]{36})", buyer.get(f"/shop/{product}/order", {**fields, "email": email})
    )[1]
    pay(school, order_id)
    return order_id


@pytest.fixture(scope="module")
def product(school):
    return put_on_sale(seller(school), {"RUB": "1000"}, title="Интенсив", **{f"content-{COURSE}.0.0": "on"})


@pytest.fixture
def chats(school):
    """Telegram's ids of two channels, by our ids."""
    return dict(connect_channel(school, title="Новости")[::-1] for _ in range(2))


@pytest.fixture
def post(school, chats, product):
    post = add_post(school, chats, subject_kind="product", subject_id=product, texts=TEXTS, approve=False)
    click(school, post["placements"][0]["code"], 5)  # the author's preview
    return school.world.gateway("POST", f"/v1/posts/{post['post_id']}/approve", {"revision": post["revision"]})


@pytest.fixture
def codes(school, chats, post):
    """The codes of the published links, by the number of their text."""
    codes = {}
    for placement in post["placements"]:
        (message,) = eventually(120, "the post is out", lambda: posts_in(school, chats[placement["channel_id"]]))
        codes[placement["text_variant_number"]] = Phone.buttons(message)[0][2].rpartition("/p/")[2]
    return codes


def test_clicks_count_each_person_once(school, post, codes, product):
    code = codes[1]
    page = f"/shop/{product}?from=post-{code}"
    assert click(school, code, method="HEAD") == page
    assert click(school, code, Sec_Purpose="prefetch") == page
    assert click(school, code, User_Agent="TelegramBot (like TwitterBot)", Coursegate_Browser=BROWSER) == page
    assert results(school, post)["clicks"] == 0
    for client_ip in (1, 1, 1, 2):
        assert click(school, code, client_ip) == page
    found = results(school, post)
    assert found["clicks"] == 2 and sum(hour["clicks"] for hour in found["hours"]) == 2, found
    for n in range(20):
        click(school, code, 3, User_Agent=f"{BROWSER}.{n}")
    flooded = results(school, post)["clicks"]
    assert 2 < flooded <= 2 + 8, flooded
    with psycopg2.connect(school.world.database_url()) as blocker:
        blocker.cursor().execute("lock table posts.clicks")
        assert click(school, code, 4) == page
    blocker.close()
    assert results(school, post)["clicks"] == flooded
    assert [click(school, unknown) for unknown in ("0123456789ab", "%D1%8F")] == [404, 404]


def test_revenue_counts_only_own_orders_less_refunds(school, post, codes, product):
    world, code = school.world, codes[1]
    kept, refunded, foreign = (buy_after_sign_in(school, f"/p/{code}", product) for _ in range(3))
    world.gateway(
        "POST", f"/v1/orders/{refunded}/refund", {"amount": "400", "reason": "a discount", "revokes_access": False}
    )
    ((own,),) = world.sql("select seller_id::text from billing.orders where order_id = %s", kept)
    rival = str(uuid.uuid4())
    world.sql("insert into billing.sellers (seller_id, name, contact) values (%s, 'Rival', 'rival@example.org')", rival)
    world.sql("update billing.orders set seller_id = %s where order_id = %s", rival, foreign)
    found = results(school, post)
    world.sql("update billing.orders set seller_id = %s where order_id = %s", own, foreign)
    world.sql("delete from billing.sellers where seller_id = %s", rival)
    assert (found["orders"], found["money"]) == (2, [{"currency": "RUB", "amount": "1600.00"}]), found
    assert {link["code"]: link["orders"] for link in found["links"] if link["orders"]} == {code: 2}, found
    table = seller(school).get("/admin/posts/results/csv").replace('"', "")
    assert table.startswith("\ufeffID поста;Название;"), table
    assert re.search(r"Новости;1;\d+;3;RUB;2600,00", table), table


def test_better_text_is_named_only_with_enough_data(school, post, codes, product):
    for client_ip in (1, 2, 3):
        click(school, codes[1], client_ip)
        buy_after_sign_in(school, f"/p/{codes[1]}", product)
    author = seller(school)
    for page in (author.get(post["path"]), author.get("/admin/posts/results")):
        assert "Данных пока мало" in page and "ни просмотров, ни реакций" in page
    assert results(school, post)["comparison"]["winning_variant_number"] is None
    school.world.sql("insert into posts.clicks values (%s, 'epoch', %s, 5000)", codes[2], post["post_id"])
    assert results(school, post)["comparison"]["winning_variant_number"] == 1
    page = author.get(post["path"])
    assert "по тексту 1 чаще" in page and "У каналов разная аудитория" in page


def test_order_is_attributed_to_the_post_for_each_subject(school, product):
    world = school.world
    show = add_show(school, ticket_types=(("Вход", "0", None),))
    lesson = school.lessons[-1]
    free_before = world.sql("select lesson_id from access.v_free_lessons where course_id = %s", COURSE)
    if not free_before:
        world.attach_videos([lesson])
        world.set_free_lessons(lesson)
    (lesson,), *_ = eventually(
        120,
        "a free lesson plays",
        lambda: world.sql("select lesson_id from access.v_free_lessons where course_id = %s", COURSE),
    )
    for subject in ({"show": show}, {}, {"subject_kind": "lesson", "subject_id": str(lesson)}):
        post = add_post(school, approve=False, ad_label="Реклама. erid: abc", **subject)
        created = export_text(school, post)
        assert (
            created["link"] in created["text"]
            and created["text"].endswith("erid: abc")
            and not re.search(r"\{\{|\*\*|<b>", created["text"])
        ), created
        path = click(school, created["code"])
        if path.startswith("/free/"):
            path = link_on(Visitor(world.gateway_url).get(path), r'/shop\?course=[^"]+')
            page = Visitor(world.gateway_url).get(path)
            path = path if "data-product=" in page else link_on(page, r'/shop/[^"]+')
            assert f"/free/{COURSE}/{lesson}?from=post-{created['code']}" in Visitor(world.gateway_url).get(path)
        buy_after_sign_in(
            school,
            path,
            show["ticket_types"][0]["ticket_type_id"]
            if "show" in subject
            else re.search(r'data-product="/shop/([^"]+)"', Visitor(world.gateway_url).get(path))[1],
        )
        found = results(school, post)
        assert (found["clicks"], found["links"][0]["platform"]) == (1, "vk"), (subject, found)
        assert (found["orders"], found["registrations"]) == ((0, 1) if "show" in subject else (1, 0)), (subject, found)
    assert html.escape(created["link"]) in seller(school).send(
        post["path"], post["path"] + "/text-exports", platform="vk"
    )


def test_results_are_hidden_from_other_authors(school, post, codes, product):
    buy_after_sign_in(school, f"/p/{codes[1]}", product)
    rival = add_person(school)
    school.world.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', %s)", rival.id, COURSE + 1
    )
    assert all(post["post_id"] not in rival.get(path) for path in ("/admin/posts/results", "/admin/posts/results/csv"))
    csrf = re.search(r'name="csrf" value="([^"]+)"', rival.get("/profile"))[1]
    assert " 404 " in expect_rejection(rival.get, post["path"] + "/text-exports", {"platform": "max", "csrf": csrf})
