"""After a small launch, Today, Sales, the event, its stream and its post show the same figures, and only to those who
may see them."""
import html
import http.client
import re
import urllib.parse

import pytest

from shop import put_on_sale
from support.box_office import add_person, buy, pay, seller
from support.clock import wait_out_end_of_day
from support.publisher import add_post
from support.rejected_requests import expect_rejection
from support.stage import add_live_show, go_live
from support.world import COURSE

BROWSER = "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"
SALES = "/admin/sales?days=1&currency=RUB"


def visit(school, path, client_ip, agent=BROWSER, **headers):
    """Opens the page anonymously from 127.0.0.<client_ip>, and follows redirects."""
    site = urllib.parse.urlsplit(school.world.gateway_url)
    while path:
        connection = http.client.HTTPConnection(site.hostname, site.port, 60, (f"127.0.0.{client_ip}", 0))
        connection.request("GET", path, headers={"User-Agent": agent, **headers})
        response = connection.getresponse()
        assert response.status < 400, path
        path = response.getheader("Location")
        connection.close()


def text_of(page):
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", page)).split())


def number(text):
    return int(re.sub(r"\D", "", text.split(",")[0]) or 0)


def metrics(page):
    figures = re.findall(r"<dt>(.*?)</dt><dd><strong>(.*?)</strong>", page)
    return {title: number(text_of(value)) for title, value in figures}


def funnel(page):
    return [number(count) for count in re.findall(r'class="chart-count"><strong>(.*?)</strong>', page)]


def sales_today(author):
    """Paid orders and roubles on Today and on Sales, the free registrations, and the steps of the sales funnel."""
    lines = author.get("/admin")
    line = re.search(r"Выручка (?:.*? \+ )?([\d ]+(?:,\d+)?) ₽.*? (\d+) заказ", text_of(lines))
    page = author.get(SALES)
    shown = metrics(page)
    return [
        *(map(number, line.group(2, 1)) if line else (0, 0)),
        *(shown.get(title, 0) for title in ("Оплаченные заказы", "Выручка", "Бесплатные регистрации")),
        *(funnel(page) or (0, 0, 0)),
    ]


@pytest.fixture(scope="module")
def launch(school, publisher):
    """Seven people click, five register for free, and four of them watch. Of the four, one buys through the offer and
    gets 400 ₽ back, one buys and gets everything back, and one orders without paying. The no-show buys by a link."""
    wait_out_end_of_day(120)
    world, author = school.world, seller(school)
    product = put_on_sale(author, {"RUB": "2000"}, title="Курс после вебинара")
    before = sales_today(author)
    show = add_live_show(school, (("Участие", "0", None),), minutes=60, title="Вебинар о циклах")
    post = add_post(school, show=show, approve=False)
    code = world.gateway("POST", f"/v1/posts/{post['post_id']}/text-exports", {"platform": "vk"})["code"]
    for client_ip in (1, 2, 3, 4, 5, 6, 6):
        visit(school, f"/p/{code}", client_ip)
    visit(school, f"{show['path']}?from=Blog", 7)
    visit(school, show["path"], 8, agent="TelegramBot (like TwitterBot)")
    visit(school, show["path"], 9, **{"Sec-Purpose": "prefetch"})
    visit(school, f"/shop/{product}", 8, agent="TelegramBot (like TwitterBot)")

    people = [add_person(school) for _ in range(5)]
    for person in people:
        buy(school, person, show, tracking_tag=f"post-{code}")
    go_live(school, show)
    for person in people[:4]:
        world.sql(
            "insert into stage.viewed_minutes (show_id, user_id, minute, seconds)"
            " values (%s, %s, date_trunc('minute', now()), 60)",
            show["show_id"],
            person.id,
        )

    def place_order(person, source):
        page = person.send(
            f"/shop/{product}?from={source}", f"/shop/{product}/order", payment_method="yookassa RUB 200000"
        )
        return re.search(r"/purchases/([0-9a-f-]{36})", page)[1]

    kept, refunded, _unpaid = (place_order(person, f"live-{show['number']}") for person in people[:3])
    for order in (kept, refunded, place_order(people[4], "newsletter")):
        pay(school, order)
    world.gateway(
        "POST", f"/v1/orders/{kept}/refund", {"amount": "400", "reason": "a discount", "revokes_access": False}
    )
    world.gateway("POST", f"/v1/orders/{refunded}/refund", {"amount": "2000", "reason": "changed their mind"})
    go_live(school, show, "ended")
    yield {"show": show, "post": post, "before": before, "kept": kept, "overview": f"/admin{show['path']}"}
    author.send(f"/admin/sales/products/{product}", f"/admin/sales/products/{product}/state", state="withdrawn")


def test_today_and_sales_agree(school, launch):
    author = seller(school)
    added = [now - before for now, before in zip(sales_today(author), launch["before"])]
    on_today, on_sales, funnel_steps = [2, 3600], [2, 3600, 5], [4, 4, 2]
    assert added == on_today + on_sales + funnel_steps
    page = author.get(SALES)
    assert re.search(r"Вебинар о циклах Предложение в эфире, .{,30} 1 оплаченный заказ 1 600 ₽", text_of(page))
    assert re.search(r"Вебинар о циклах Пост, .{,30} 5 бесплатных регистраций", text_of(page))
    assert "newsletter 1 оплаченный заказ 2 000 ₽" in text_of(page)
    assert "Вебинар о циклах Предложение в эфире" in text_of(author.get(f"/admin/sales/orders/{launch['kept']}"))
    ledger = html.unescape(re.search(r'<strong><a href="(/admin/sales/ledger[^"]+)">(.*?)</a>', page)[1])
    assert f"{metrics(page)['Выручка']:,}".replace(",", " ") in text_of(author.get(ledger))
    assert " 400 " in expect_rejection(author.get, "/admin/sales?days=8")


def test_event_stream_and_post_agree(school, launch):
    author, show = seller(school), launch["show"]
    page = author.get(launch["overview"])
    assert funnel(page) == [7, 5, 4, 1]
    assert metrics(page) == {"Регистрации": 5, "Выручка": 3600, "Товары": 3600, "Из них по предложению в эфире": 1600}
    assert "Переходов: 6 · " in text_of(page) and "blog Переходов: 1 · " in text_of(page)
    ids = {kind: f"{kind}:{show['show_id']}" for kind in ("registered", "attended", "event_buyers")}
    for terms, count in (("{attended},-{event_buyers}", 3), ("{registered},-{attended}", 1)):
        assert f'/admin/new-message?audience={terms.format(**ids)}">Написать ({count})' in page
    assert "Не пришли, но купили: 1" in page

    counted = school.world.gateway("GET", f"/v1/shows/{show['show_id']}/analytics")["funnel"]
    assert counted["products"] == {"orders": 2, "revenue": [{"currency": "RUB", "amount": "3600.00"}]}
    stream = school.world.gateway("GET", f"/v1/streams/{show['show_id']}/analytics")
    assert stream["audience"]["total_viewer_count"] == counted["attended"]
    assert (stream["revenue_totals"]["orders"], stream["revenue_totals"]["sales"][0]["amount"]) == (1, "1600.00")
    assert "1 600 ₽" in text_of(author.get(f"{launch['overview']}/live/analytics"))
    assert metrics(author.get(launch["post"]["path"])) == {
        "Переходы": 6,
        "Бесплатные регистрации": 5,
        "Оплаченные заказы": 0,
        "Выручка": 0,
        "Купили после регистрации": 3600,
    }


def test_money_needs_the_sales_right(school, launch):
    world, member, rival = school.world, add_person(school), add_person(school)
    world.sql(
        "insert into accounts.user_roles (user_id, role, course_id) values (%s, 'author', %s)", rival.id, COURSE + 1
    )
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{}')", COURSE, member.id
    )
    reports = (launch["overview"], f"{launch['overview']}/live/analytics", launch["post"]["path"])

    def shown_to(person, path):
        try:
            return text_of(person.get(path))
        except Exception as refusal:
            assert re.search(": 40[34] ", str(refusal)), refusal
            return ""

    def assert_no_figures(person):
        for path in ("/admin", SALES, "/admin/analytics", "/admin/posts/results", *reports):
            assert not re.search(r"\d ₽|Перешли по ссылке", shown_to(person, path)), path

    assert_no_figures(rival)
    for right in (
        "students",
        "homework",
        "course",
        "sign_in_links",
        "exports",
        "refunds",
        "large_codes",
        "free_access",
    ):
        world.sql("update accounts.team_members set permissions = %s where user_id = %s", [right], member.id)
        assert_no_figures(member)

    world.sql("update accounts.team_members set permissions = '{sales}' where user_id = %s", member.id)
    page = member.get(launch["overview"])
    assert metrics(page)["Выручка"] == 3600 and "audience=" not in page

    # The seller gains a course in whose team the member is not, so the seller's orders are no longer theirs to see.
    world.sql(
        "insert into billing.seller_courses (course_id, seller_id)"
        " select %s, seller_id from billing.seller_courses where course_id = %s",
        COURSE + 2,
        COURSE,
    )
    try:
        page = member.get(launch["overview"])
        assert (funnel(page), metrics(page)) == ([7, 5, 4], {"Регистрации": 5, "Выручка": 0})
        assert "Купили после регистрации" not in member.get(launch["post"]["path"])
    finally:
        world.sql("delete from billing.seller_courses where course_id = %s", COURSE + 2)
        world.sql("delete from accounts.team_members where user_id = %s", member.id)
