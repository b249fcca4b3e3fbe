"""The offer below the video, and tips by every payment method."""
import html
import re
import signal
import uuid

import pytest

from shop import put_on_sale
from support import box_office
from support.chat import Reader, add_viewer
from support.rejected_requests import expect_rejection
from support.stage import add_live_show, go_live
from support.world import BOT_TOKEN, COURSE, eventually
from visitor import Visitor


def assert_refused(text, action, *args, **fields):
    assert text in expect_rejection(action, *args, **fields), (args, fields)


def post_order(world, person, product, payment_method, **fields):
    """Posts billing's order form directly, with any fields. Returns the order's id, or None if there is none."""
    csrf = re.search(r'name="csrf" value="([^"]+)"', person.get("/profile"))[1]
    page = person.get(
        f"/shop/{product}/order",
        {
            "csrf": csrf,
            "nonce": str(uuid.uuid4()),
            "payment_method": payment_method,
            "email": person.email,
            **box_office.terms_fields(world, product),
            **fields,
        },
    )
    return (re.search(r"/purchases/([0-9a-f-]{36})", page) or [None, None])[1]


class LiveSale:
    """A live show whose seller takes every payment method, with a product for three students."""

    def __init__(self, school):
        self.school, self.world = school, school.world
        self.show = add_live_show(school, ticket_types=(("Эфир", "0", None),))
        self.id, self.seller = self.show["show_id"], box_office.seller(school)
        self.page, self.api = f"/live/{self.id}", f"/v1/streams/{self.id}/sales"
        box_office.set_up_provider(school, "stars", receipts="nobody")
        box_office.set_up_provider(
            school,
            "transfer",
            details="Счёт 40802810",
            receipts="nobody",
            **{f"in-{c}": None for c in ("UAH", "USD", "EUR")},
        )
        self.product = put_on_sale(
            self.seller,
            {"RUB": "1500", "XTR": "900"},
            title="Курс с наставником",
            capacity="3",
            **{f"content-{COURSE}.0.0": "on"},
        )
        self.set_tips_enabled(True)
        ((self.item, self.source),) = self.world.sql(
            "select item_id::text, 'live-' || number from stage.tip_items join tickets.shows using (show_id)"
            " where show_id = %s",
            self.id,
        )

    def set_tips_enabled(self, is_enabled):
        self.world.gateway("PATCH", self.api, {"accepts_tips": is_enabled})
        eventually(
            120,
            "billing has put the tip on sale or withdrawn it",
            lambda: self.world.sql(
                "select 1 from billing.products join stage.tip_items on item_id = product_id where show_id = %s and (state = 'on_sale') = %s",
                self.id,
                is_enabled,
            ),
        )

    def send_tip_form(self, person, amount, currency="RUB", **fields):
        """Sends the tip form. Returns billing's page."""
        return person.send(self.page, f"{self.page}/tips", amount=amount, currency=currency, **fields)

    def send_tip(self, person, provider, amount, currency="RUB", **fields):
        """Sends the tip form, and orders with the provider's button. Returns the order's id."""
        return post_order(
            self.world,
            person,
            self.item,
            re.search(
                f'name="payment_method" value="({provider} [^"]+)"',
                self.send_tip_form(person, amount, currency, **fields),
            )[1],
        )

    def messages(self, order):
        return self.world.sql("select name, text, amount, currency from stage.messages where order_id = %s", order)

    def wait_for_messages(self, order):
        return eventually(120, "the thanks are in the chat", lambda: self.messages(order))

    def buy_and_lower_price(self, person):
        """The person buys the product from the stream's card. Afterwards it costs 990.50 roubles."""
        page = person.send(
            f"/shop/{self.product}?from={self.source}",
            f"/shop/{self.product}/order",
            payment_method="yookassa RUB 150000",
        )
        order = re.search(r"/purchases/([0-9a-f-]{36})", page)[1]
        box_office.pay(self.school, order)
        paid = person.get(f"/purchases/{order}")
        assert f'href="{self.page}"' in paid and "data-starts" not in paid
        self.world.sql(
            "update billing.prices set amount = 99050 where product_id = %s and currency = 'RUB'", self.product
        )


@pytest.fixture
def sale(school):
    sale = LiveSale(school)
    yield sale
    # The browser chooses the product by its title, which is the same in each test.
    school.world.sql("update billing.products set state = 'withdrawn' where product_id = %s", sale.product)


@pytest.fixture
def anna(school, sale):
    return add_viewer(school, sale.show)


@pytest.fixture
def boris(school, sale):
    return add_viewer(school, sale.show, "Борис", "Орлов")


def test_offer_card_follows_the_sellers_own_product(sale, anna):
    world, reader = sale.world, Reader(sale.school, anna, sale.show)
    rival, foreign = str(uuid.uuid4()), str(uuid.uuid4())
    world.sql(
        "insert into billing.sellers (seller_id, name) values (%s, 'Rival');"
        "insert into billing.products (product_id, seller_id, title, term, state) values (%s, %s, 'Чужой', 'forever', 'on_sale');"
        "insert into billing.product_contents (product_id, course_id) values (%s, %s); insert into billing.prices values (%s, 'RUB', 0)",
        rival,
        foreign,
        rival,
        foreign,
        COURSE,
        foreign,
    )
    for product in (foreign, sale.item):
        assert world.gateway("PATCH", sale.api, {"product_id": product}, expect=(400,))["field"] == "product_id"
    assert post_order(sale.world, box_office.add_person(sale.school), foreign, " RUB 0", **{"from": sale.source})
    world.sql("update billing.products set state = 'withdrawn' where product_id = %s", foreign)
    assert_refused(" 403 ", anna.get, f"/admin/events/{sale.id}/live/sales")

    def wait_for_offer(card):
        eventually(120, f"the batches have {card}", lambda: reader.read().batch.get("offer", 0) == card)

    card = {
        "title": "Курс с наставником",
        "path": f"/shop/{sale.product}?from={sale.source}",
        "prices": {"RUB": 150000, "XTR": 900},
        "seats_left": 3,
        "discount": None,
        "terms_version": world.sql("select billing.terms_version(%s)", sale.product)[0][0],
    }
    world.gateway("PATCH", sale.api, {"product_id": sale.product})
    wait_for_offer(card)
    assert re.search(r"data-price>1\s500\s₽", anna.get(sale.page)) and card["path"] in html.unescape(
        anna.get(sale.page)
    )
    sale.buy_and_lower_price(anna)
    wait_for_offer({**card, "prices": {"RUB": 99050, "XTR": 900}, "seats_left": 2})
    assert card["path"] not in html.unescape(anna.get(sale.page)), "the buyer is offered the product again"
    assert [(o["title"], o["amount"]) for o in world.gateway("GET", sale.api)["orders"]] == [
        ("Курс с наставником", "1500.00")
    ]
    world.gateway("PATCH", sale.api, {"product_id": None})
    wait_for_offer(None)


def offer_in_studio(sale, person, **fields):
    studio = f"/admin/events/{sale.id}/live"
    csrf = re.search(r'name="csrf" value="([^"]+)"', person.get("/profile"))[1]
    return person.get(f"{studio}/sales", {"csrf": csrf, "product_id": sale.product, "minutes": "15", **fields})


def codes_of(sale):
    return sale.world.sql(
        "select code, percent from billing.promo_codes where product_id = %s order by created_at", sale.product
    )


def test_discount_is_created_once_and_billing_enforces_it(sale, anna, boris):
    world = sale.world
    world.stop("billing", signal.SIGKILL)
    for _ in range(2):
        assert "Создаём промокод" in offer_in_studio(sale, sale.seller, percent="33")
    assert world.gateway("GET", sale.api)["offer"] is None, "viewers see the offer without its discount"
    world.start("billing", **world.started["billing"][1])
    world.wait_ready("billing")
    discount = eventually(120, "billing has made the code", lambda: world.gateway("GET", sale.api)["offer"])["discount"]
    assert codes_of(sale) == [(discount["code"], 33)] and discount["prices"] == {"RUB": "1005.00", "XTR": "603"}

    page = html.unescape(anna.get(sale.page))
    assert re.search(r"data-price>1\s005\s₽.*data-regular-price>1\s500\s₽.*Скидка закончится [\w ]+ в \d", page, re.S)
    link = re.search(r'data-buy href="([^"]+)"', page)[1]
    assert (
        discount["code"]
        in re.search(r'href="/login\?next=[^"]+payment_method[^"]+"', Visitor(world.gateway_url).get(link))[0]
    )
    paid = anna.send(link, f"/shop/{sale.product}/order", payment_method="yookassa RUB 100500")
    box_office.pay(sale.school, re.search(r"/purchases/([0-9a-f-]{36})", paid)[1])
    assert [order["amount"] for order in world.gateway("GET", sale.api)["orders"]] == ["1005.00"]

    for end in ("max_redemptions = 1", "max_redemptions = null, until = now()"):
        world.sql(f"update billing.promo_codes set {end} where product_id = %s", sale.product)
        page = boris.get(sale.page)
        assert re.search(r"data-price>1\s500\s₽", page) and discount["code"] not in page, end
        assert_refused(
            " 422 ", post_order, sale.world, boris, sale.product, "yookassa RUB 100500", code=discount["code"]
        )
    assert "Скидка закончилась" in sale.seller.get(f"/admin/events/{sale.id}/live")


def test_discounts_need_the_rights_of_promo_codes(sale):
    world, member, ids = sale.world, box_office.add_person(sale.school), {}
    for name, amount_off, unit in (("SMALL", "50", "percent"), ("LARGE", "800", "RUB"), ("FREE", "1499", "RUB")):
        code = f"{name}-{sale.source}".upper()
        ids[code] = box_office.add_promo_code(sale.school, code, amount_off, unit, sale.product)
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{}')", COURSE, member.id
    )
    for permissions, visible, allowed, refused in (
        ("{sales}", 1, "50", {"51": "половины", "0": "от 1 до 100"}),
        ("{sales,free_access}", 1, "50", {"100": "половины"}),
        ("{sales,large_codes}", 2, "70", {"99": "Бесплатный доступ", "100": "Бесплатный доступ"}),
        ("{sales,large_codes,free_access}", 3, "100", {"101": "от 1 до 100"}),
    ):
        world.sql("update accounts.team_members set permissions = %s where user_id = %s", permissions, member.id)
        world.gateway("PATCH", sale.api, {"product_id": None})
        studio = member.get(f"/admin/events/{sale.id}/live/sales")
        assert [code for code in ids if code in studio] == list(ids)[:visible], permissions
        for hidden in (*list(ids.values())[visible:], str(uuid.uuid4())):
            assert_refused("больше не действует", offer_in_studio, sale, member, code_id=hidden)
        for percent, reason in refused.items():
            assert_refused(reason, offer_in_studio, sale, member, percent=percent)
        assert world.gateway("GET", sale.api)["offer"] is None
        code = list(ids)[visible - 1]
        assert f"Промокод: {code}" in offer_in_studio(sale, member, code_id=ids[code])
        offer_in_studio(sale, member, percent=allowed)
    assert_refused("что-то одно", offer_in_studio, sale, sale.seller, percent="10", code_id=ids[code])
    assert (
        world.gateway("PATCH", sale.api, {"product_id": sale.product, "percent": 10}, expect=(400,))["field"]
        == "minutes"
    )
    eventually(120, "each has its code", lambda: sorted(p for _, p in codes_of(sale)[3:]) == [50, 50, 70, 100])
    world.sql("delete from accounts.team_members where user_id = %s", member.id)


def test_only_tips_take_an_amount_of_the_buyers_choice(sale, boris):
    """Only tips accept a custom amount, and they are not a regular product."""
    world = sale.world
    assert_refused(
        "Цена изменилась", post_order, sale.world, boris, sale.product, "yookassa RUB 100", amount="1", currency="RUB"
    )
    assert 'yookassa RUB 100"' not in boris.get(f"/shop/{sale.product}?amount=1&currency=RUB")
    box_office.add_promo_code(sale.school, "LIVEHALF", "50")
    for payment_method, more in (
        ("yookassa RUB 30000", {"code": "LIVEHALF"}),
        ("yookassa RUB 30000", {"quantity": "2"}),
        (" RUB 0", {}),
        ("stripe USD 49", {}),
        ("yookassa RUB 80000000", {}),
        ("transfer RUB 100000001", {}),
    ):
        assert_refused(
            " 422 ", post_order, sale.world, boris, sale.item, payment_method, amount="300", currency="RUB", **more
        )
    world.gateway("POST", "/v1/orders", {"product_id": sale.item, "email": boris.email}, expect=(404,))
    assert not world.sql("select 1 from billing.orders where product_id = %s", sale.item)
    for listing in (
        boris.get("/shop"),
        sale.seller.get("/admin/sales/products"),
        sale.seller.get("/admin/sales/new-product"),
    ):
        assert sale.item not in listing and "Благодарность" not in listing

    assert "от 0,50 $ до" in sale.send_tip_form(boris, "0,49", "USD").replace("\u00a0", " ")
    assert re.findall(r'name="payment_method" value="(\w+)', sale.send_tip_form(boris, "800 000")) == ["transfer"]
    for wrong in ({"amount": "много"}, {"amount": "5", "comment": "я" * 301}, {"amount": "5", "currency": "BTC"}):
        assert_refused(" 422 ", sale.send_tip_form, boris, **wrong)
    stranger = box_office.add_person(sale.school)
    csrf = re.search(r'name="csrf" value="([^"]+)"', stranger.get("/profile"))[1]
    assert_refused(" 404 ", stranger.get, f"{sale.page}/tips", {"csrf": csrf, "amount": "5", "currency": "RUB"})


def tip_by_each_payment_method(sale, anna, boris):
    """Returns the order that was paid by card."""
    world = sale.world
    by_card = sale.send_tip(boris, "yookassa", "1.500", comment="Спасибо <b>за урок</b>")
    sale.send_tip_form(boris, "5", comment="Эти слова для следующего заказа")
    box_office.pay(sale.school, by_card)
    world.kill_and_restart("stage")
    world.wait_ready("stage")
    assert sale.wait_for_messages(by_card) == [("Борис О.", "Спасибо <b>за урок</b>", "1500.00", "RUB")]
    assert box_office.receipts_of(sale.school, by_card) == [("payment", "full_payment", "cashless", "1500.00")]
    paid = boris.get(f"/purchases/{by_card}").partition("<main")[2]
    assert (
        f'href="{sale.page}" data-back' in paid
        and "Оплачено. Спасибо!" in paid
        and "видео" not in paid
        and "refund-request" not in paid
    )

    by_stripe = sale.send_tip(boris, "stripe", "$2.50", "USD", comment="Тайно", is_anonymous="on")
    box_office.pay(sale.school, by_stripe)
    assert sale.wait_for_messages(by_stripe) == [(None, "Тайно", "2.50", "USD")]
    assert world.sql("select count(distinct speaker) from stage.messages where show_id = %s", sale.id) == [(2,)]

    by_coins = sale.send_tip(anna, "crypto_pay", "2,6", "USDT")
    invoice = box_office.payment_of(sale.school, by_coins)
    world.control("POST", f"/payments/{invoice}/pay", {})
    assert sale.wait_for_messages(by_coins) == [("Анна П.", "", "2.6", "USDT")]

    # The ban comes while the transfer is on its way, and hides the earlier tips, too.
    by_transfer = sale.send_tip(boris, "transfer", "70", comment="Спам за деньги")
    world.gateway("POST", f"/v1/streams/{sale.id}/bans", {"number": 2})
    assert "/tips" not in boris.get(sale.page) and "за урок" not in anna.get(sale.page)
    csrf = re.search(r'name="csrf" value="([^"]+)"', boris.get("/profile"))[1]
    assert_refused("не можете писать", boris.get, f"{sale.page}/tips", {"csrf": csrf, "amount": "5", "currency": "RUB"})
    path = f"/admin/sales/orders/{by_transfer}"
    eventually(120, "the transfer is awaited", lambda: "/mark-paid" in sale.seller.get(path))
    sale.seller.send(path, f"{path}/mark-paid")
    assert sale.wait_for_messages(by_transfer) == [("Борис О.", "", "70.00", "RUB")]
    return by_card


def refund_and_check_totals(sale, anna, boris, by_card):
    world = sale.world
    assert eventually(
        120,
        "the sweep has seen the order",
        lambda: world.sql("select 1 from stage.announced_tips where order_id = %s", by_card),
    )
    assert len(sale.messages(by_card)) == 1
    world.gateway("POST", f"/v1/orders/{by_card}/refund", {"amount": "1500", "reason": "a typing mistake"})
    late = sale.send_tip(anna, "yookassa", "10", comment="Поздно")
    payment = box_office.payment_of(sale.school, late)
    sale.set_tips_enabled(False)
    assert "/tips" not in anna.get(sale.page) and not post_order(sale.world, anna, sale.item, "yookassa RUB 500")
    world.control("POST", f"/payments/{payment}/pay", {})
    eventually(
        120,
        "both tips are refunded",
        lambda: len(
            world.sql(
                "select 1 from billing.v_goods_sales s where order_id in (%s, %s) and exists (select from billing.payments join billing.refunds r using (payment_id)"
                " where order_id = s.order_id and r.state = 'returned')",
                by_card,
                late,
            )
        )
        == 2,
    )
    assert not sale.messages(late)
    earned = world.sql(
        "select l.currency, -sum(l.amount) from billing.ledger l join billing.orders o using (order_id)"
        " where o.product_id = %s and l.account = 'sales' group by 1 order by 1",
        sale.item,
    )
    assert earned == [("RUB", 7000), ("USD", 250), ("USDT", 2600000), ("XTR", 50)], earned
    assert not world.sql("select description from billing.ledger_errors")
    assert re.search(
        r"data-thanked.*: 4</dt><dd><strong>70\s₽ \+ 2,50\s\$ \+ 2,6\sUSDT \+ 50\s★",
        sale.seller.get(f"/admin/events/{sale.id}/live"),
    )

    go_live(sale.school, sale.show)
    go_live(sale.school, sale.show, "ended")
    world.gateway("PATCH", sale.api, {"product_id": sale.product})
    assert "data-price>990,50" in boris.get(sale.page)


def test_tips_by_every_payment_method_reach_the_chat_and_the_ledger(school, sale, anna, boris):
    oleg = add_viewer(school, sale.show, "Олег", "Сидоров")
    sale.buy_and_lower_price(anna)
    by_card = tip_by_each_payment_method(sale, anna, boris)
    school.world.sql("delete from stage.announced_tips where order_id = %s", by_card)  # no event will come for it
    school.browse(
        "live_sales.mjs",
        show=sale.id,
        author=school.sign_in_link(box_office.SELLER),
        viewer=school.sign_in_link(boris.email),
        bot=BOT_TOKEN,
        telegram=box_office.add_telegram(school, oleg).id,
        sandbox=school.world.sandbox_url,
        source=sale.source,
    )
    refund_and_check_totals(sale, anna, boris, by_card)
