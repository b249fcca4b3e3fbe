"""An author who has never sold anything puts a certificate and another attempt on sale, and the course stays free. A
student buys attempts and the certificate by card, and the certificate with Stars in the Mini App. Refunds take an
unused attempt away and revoke the certificate."""
import re

from shop import SHOP, TERMS
from support.exam_rows import add_exam
from support.phone import OFFSET, link_account
from support.rejected_requests import expect_rejection
from support.world import BOT_TOKEN, eventually

SELLER = "seller@example.org"


def open_first_shop(world, seller, design):
    """The path from the design's page leads through “Start selling” to the certificate's product."""
    page = f"/admin/rewards/templates/{design}"
    seller.send(page, page, is_sold="on", intent="save")
    form = seller.send(
        f"/admin/sales/new-product?item={design}", "/admin/sales", name="Школа Веры", contact="school@example.org"
    )
    assert re.search(f'{design}" checked', form), "the product's form holds the certificate"
    seller.send(page, page, is_sold=None, intent="save", counted="1000")
    seller.send("/admin/sales/terms", "/admin/sales/terms", **TERMS)
    path = "/admin/sales/payment-methods/yookassa"
    world.control(
        "PUT",
        "/payments/yookassa",
        {"webhook_url": re.search(r'id="notifications"[^>]* value="([^"]+)"', seller.send(path, path, **SHOP))[1]},
    )
    seller.send("/admin/sales/payment-methods/stars", "/admin/sales/payment-methods/stars", receipts="nobody")


def test_certificate_and_exam_attempts_are_sold_and_refunded(school):
    world = school.world
    exam = add_exam(world, [("text", "Сколько будет 2 + 2?", ["четыре"], [])], "Итоговый экзамен", attempt_count=1)
    ((design,),) = world.sql(
        "update rewards.certificate_templates set language = 'ru' where exam_id = %s returning template_id::text", exam
    )
    school.add_author(SELLER, first_name="Вера")
    seller = world.visitor(SELLER)
    open_first_shop(world, seller, design)
    student = school.enrol("Анна", "Петрова", "ru")
    student["telegram"] = world.control("POST", "/telegram/users", {"first_name": "Анна", "language_code": "ru"})[
        "user"
    ]
    link_account(world, student["telegram"] - OFFSET, student["id"])
    school.finish(student)
    print(
        school.browse(
            "rewards_paid_certificates.mjs",
            author=school.sign_in_link(SELLER),
            student=school.sign_in_link(student["email"]),
            design=design,
            exam=exam,
            sandbox=world.sandbox_url,
            bot=BOT_TOKEN,
            telegram=student["telegram"],
        ),
        end="",
    )

    assert not world.sql("select 1 from access.v_reserved_courses"), "the course stays free"
    orders = world.sql(
        "select contents -> 0 ->> 'item_id' = %s, currency, state from billing.orders where user_id = %s order by number",
        design,
        student["id"],
    )
    assert orders == [  # (is for the certificate and not for an attempt, currency, state)
        (False, "RUB", "paid"),
        (False, "RUB", "refunded"),
        (False, "RUB", "paid"),
        (True, "RUB", "refunded"),
        (True, "XTR", "paid"),
    ], orders

    # A seller can refund an order for which the buyer can't request a refund.
    ((used,),) = world.sql("select order_id::text from rewards.exam_attempts where exam_id = %s and is_passed", exam)
    page = f"/admin/sales/orders/{used}"
    assert "уже воспользовался" in seller.get(page), "the seller reads that the attempt is used"
    seller.send(page, f"{page}/refund", reason="по доброй воле")
    eventually(
        120,
        "the used attempt is refunded",
        lambda: world.sql("select 1 from billing.orders where order_id = %s and state = 'refunded'", used),
    )

    products = dict(world.sql("select item_id::text, product_id::text from billing.v_item_offers"))
    for item in (design, exam):
        assert "Платить больше не нужно" in world.visitor(student["email"]).get(
            f"/shop/{products[item]}"
        ), "nothing useless is sold"
    page = f"/admin/sales/products/{products[exam]}"
    assert "нет срока действия" in expect_rejection(
        seller.send, page, page, term="month"
    ), "an attempt is not sold for a month"
    assert "уже" in expect_rejection(
        seller.send, "/admin/sales/orders", "/admin/sales/orders", email=student["email"], product=products[design]
    ), "nobody gets a second certificate"
    assert products[design] in seller.get("/shop"), "the shop has the certificate"
    seller.send(f"/admin/rewards/templates/{design}", f"/admin/rewards/templates/{design}/off")
    assert not any(
        product in seller.get("/shop") for product in products.values()
    ), "goods of a design that is off leave the shop"
