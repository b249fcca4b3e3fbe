"""Sets up a sample shop with the sandbox's payment providers, through the same forms that an author uses."""
import re
import struct
import zlib

from languages import RUSSIAN

SHOP = {
    "shop_id": "100500",
    "secret": "live_sandbox-shop-key",
    "tax_system": "2",
    "vat_code": "1",
    "offers_renewal": "on",
}
APP = {"secret": "42:sandbox-crypto-pay-token-known-to-all", "receipts": "nobody"}
STRIPE = {"secret": "sk_live_sandbox", "receipts": "nobody"}


def terms_of_sale(say):
    return {
        "kind": "sole_proprietor",
        "legal_name": say("Vera Ivanova", "ИП Иванова Вера Павловна", "ФОП Іванова Віра Павлівна"),
        "tax_number": "500100732259",
        "days-1": "14",
        "percent-1": "100",
        "days-2": "30",
        "percent-2": "50",
        "offer": say(
            "This is a sample shop, and its money is not real.\n\n1. The buyer gets access to the course's videos.\n2. Access is personal.",
            "Это учебный магазин: деньги здесь ненастоящие.\n\n1. Продавец открывает покупателю доступ к видео курса.\n2. Доступ личный.",
            "Це навчальна крамниця: гроші тут несправжні.\n\n1. Продавець відкриває покупцеві доступ до відео курсу.\n2. Доступ особистий.",
        ),
        "privacy": say(
            "We keep your name, email and orders to unlock videos and send receipts. You can delete your account in your profile.",
            "Мы храним имя, почту и заказы, чтобы открывать видео и присылать чеки. Удалить аккаунт можно в профиле.",
            "Ми зберігаємо ім’я, пошту й замовлення, щоб відкривати відео та надсилати чеки. Видалити акаунт можна в профілі.",
        ),
    }


TERMS = terms_of_sale(RUSSIAN)


def set_up_shop(
    author, control, course, title, prices, description="", for_buyers=False, name="Coursegate School", say=RUSSIAN
):
    """`author` is a Visitor who may change the course, `control(method, path, body)` the sandbox's control API, `prices` are {"RUB": "1500"}.
    Returns the path of the product's page."""
    author.send("/admin/sales", "/admin/sales", name=name, contact="school@example.org")
    author.send("/admin/sales/terms", "/admin/sales/terms", **terms_of_sale(say))
    for provider, settings in (("yookassa", SHOP), ("stripe", STRIPE), ("crypto_pay", APP)):
        path = f"/admin/sales/payment-methods/{provider}"
        url = re.search(r'id="notifications"[^>]* value="([^"]+)"', author.send(path, path, **settings))[1]
        control("PUT", f"payments/{provider.replace('_', '-')}", {"webhook_url": url})
    author.send(
        "/admin/sales/payment-methods/stripe", "/admin/sales/payment-methods/stripe", webhook_secret="whsec_sandbox"
    )  # known once the webhook URL is registered with Stripe
    author.send("/admin/sales/payment-methods/crypto_pay", "/admin/sales/payment-methods/crypto_pay/state", state="on")
    if "XTR" in prices:  # the school's bot takes them
        author.send("/admin/sales/payment-methods/stars", "/admin/sales/payment-methods/stars", receipts="nobody")
    if for_buyers:
        author.send("/admin/sales/products", f"/admin/sales/courses/{course}", for_buyers="yes")
    product = put_on_sale(
        author,
        prices,
        title=title,
        description=description,
        opening="on_progress" if for_buyers else None,
        **{f"content-{course}.0.0": "on"},
    )
    return f"/shop/{product}"


def put_on_sale(author, prices, **typed):
    """`typed` goes into the form of a new product. Returns its id."""
    page = author.send(
        "/admin/sales/new-product",
        "/admin/sales/products/",
        **typed,
        **{f"price-{currency}": price for currency, price in prices.items()},
    )
    product = re.search(r"/admin/sales/products/([0-9a-f-]{36})/state", page)[1]
    author.send(f"/admin/sales/products/{product}", f"/admin/sales/products/{product}/state", state="on_sale")
    return product


def _png(width, height, colour_at):
    def chunk(kind, content):
        return struct.pack(">I", len(content)) + kind + content + struct.pack(">I", zlib.crc32(kind + content))

    rows = b"".join(b"\0" + b"".join(bytes(colour_at(x, y)) for x in range(width)) for y in range(height))
    return (
        b"\x89PNG\r\n\x1a\n"
        + chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
        + chunk(b"IDAT", zlib.compress(rows))
        + chunk(b"IEND", b"")
    )


def _code_editor_pixel(x, y):
    """Lines of code in a dark window, before a gradient."""
    if not (120 <= x < 680 and y >= 70):
        return 40 + x // 8, 70 + y // 12, 200 - y // 8
    line, word = (y - 110) // 36, (x - 160) // 70
    indent = (0, 1, 1, 2, 1, 0, 0, 1, 1, 0)[line % 10]
    if line >= 0 and (y - 110) % 36 < 12 and indent <= word < indent + 3 + line * 7 % 3 and (x - 160) % 70 < 58:
        return ((242, 184, 97), (141, 180, 255), (111, 211, 151), (230, 234, 241))[(line + word) % 4]
    return 22, 27, 38


def _portrait_pixel(x, y):
    is_inside = (x - 88) ** 2 + (y - 70) ** 2 < 32**2 or (x - 88) ** 2 + (y - 178) ** 2 < 66**2
    return (214, 220, 250) if is_inside else (110, 90 + y // 4, 210)


def fill_product_page(author, product, say=RUSSIAN, teacher="Вера Иванова", cover=None):
    """Fills in the page of a product, whose path is `product`: images, teacher and FAQ."""
    page = f"/admin/sales/products/{product.split('/')[-1]}/page"
    author.send(
        page,
        page,
        cover=cover or _png(800, 450, _code_editor_pixel),
        face=_png(176, 176, _portrait_pixel),
        teacher=teacher,
        teacher_bio=say(
            "She has written Python for ten years, and has taught beginners for six.",
            "Десять лет пишет на Python и шесть лет учит тех, кто начинает с нуля.",
            "Десять років пише на Python і шість років навчає тих, хто починає з нуля.",
        ),
    )
    for question, answer in (
        (
            say(
                "I have never programmed. Can I do it?",
                "Я никогда не программировал. Получится?",
                "Я ніколи не програмував. Чи вийде?",
            ),
            say(
                "Yes, the course begins with your first line of code.",
                "Да: курс начинается с первой строки кода.",
                "Так: курс починається з першого рядка коду.",
            ),
        ),
        (
            say("Can I watch on my phone?", "Можно смотреть с телефона?", "Чи можна дивитися з телефона?"),
            say("Yes, on the site and in Telegram.", "Да, на сайте и в Telegram.", "Так, на сайті й у Telegram."),
        ),
    ):
        author.send("/admin/faq", "/admin/faq", entry=None, question=question, answer=answer)


def sell_review_package(author, course, title, prices, description="", a_day=3):
    """Adds a review package with a daily quota for a month to an existing shop. Returns the product ID."""
    page = author.send(
        "/admin/homework/new-package",
        "/admin/homework/packages/",
        course=str(course),
        title=title,
        description=description,
        submissions_per_day=str(a_day),
        due_hours="48",
    )
    package = re.search(r"/admin/homework/packages/([0-9a-f-]{36})", page)[1]
    return put_on_sale(
        author,
        prices,
        title=title,
        description=description,
        term="month",
        **{f"content-{course}.0.0": None, f"content-{course}.0.0.{package}": "on"},
    )


def add_sample_submissions(author, buyer, email, product, say=RUSSIAN):
    """Gives the buyer the product and sends two submissions, one of which the author reviews."""
    author.send("/admin/sales/orders", "/admin/sales/orders", email=email, product=product)
    for url, text in (
        (
            "https://github.com/ann/loops",
            say(
                "Am I using the loop correctly?", "Правильно ли я использую цикл?", "Чи правильно я використовую цикл?"
            ),
        ),
        (
            "https://github.com/ann/tables",
            say(
                "Please look at the second task.",
                "Посмотрите, пожалуйста, второе задание.",
                "Подивіться, будь ласка, друге завдання.",
            ),
        ),
    ):
        buyer.send("/homework", "/homework/", address=url, comment=text)
    task = re.search(r"/admin/homework/tasks/[0-9a-f-]{36}", author.send("/admin/homework", "/admin/homework/next"))[0]
    author.send(
        task,
        f"{task}/result",
        press="done",
        result=say(
            "The loop is correct. Now try it with enumerate:",
            "Цикл верный. Попробуйте ещё вариант с enumerate:",
            "Цикл правильний. Спробуйте ще варіант з enumerate:",
        )
        + "\nhttps://docs.python.org/3/library/functions.html#enumerate",
    )
