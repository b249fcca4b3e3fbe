"""The sample shop and its past orders, which are really paid in the sandbox."""
import re

from courses import PYTHON, SQL, say
from history import wait_for_unlocks
from people import ANN, AUTHOR, AUTHOR_NAME, MARIA
from processes import wait_for
from recovery import query_rows, run_script
from school import NAME, picture
from shop import fill_product_page, put_on_sale, set_up_shop

CURRENCY = say("USD", "RUB", "USD")
BUYERS = 14


def price(dollars):
    return {CURRENCY: str(dollars * 100 if CURRENCY == "RUB" else dollars)}


def product_title(course):
    return f"{course.title}: {say('all videos at once', 'все видео сразу', 'усі відео одразу')}"


def open_shop(system):
    """Returns {course id: the path of its product}."""
    seller = system.sign_in(AUTHOR)
    description = say(
        "# What you will learn\n- Write **your own programs** from the first lesson\n- Work with strings, lists and files",
        "# Чему вы научитесь\n- Писать **свои программы** с первого урока\n- Работать со строками, списками и файлами",
        "# Чого ви навчитеся\n- Писати **власні програми** з першого уроку\n- Працювати з рядками, списками та файлами",
    )
    prices = {**price(49), "USDT": "49", "XTR": "2500"}
    python = set_up_shop(
        seller, system.control, PYTHON.id, product_title(PYTHON), prices, description, name=NAME, say=say
    )
    fill_product_page(seller, python, say, AUTHOR_NAME, picture(PYTHON.cover))
    contents = {f"content-{PYTHON.id}.0.0": None, f"content-{SQL.id}.0.0": "on"}
    return {PYTHON.id: python, SQL.id: "/shop/" + put_on_sale(seller, price(29), title=product_title(SQL), **contents)}


def pay_open_orders(system):
    """Returns True when none is left."""
    for payment in system.control("GET", "payments")["payments"]:
        if payment["status"] in ("pending", "open"):
            system.control("POST", f"payments/{payment['payment']}/pay", {})
    return not query_rows(system, "select from billing.orders where state = 'open'")


def add_past_sales(system, products, history):
    """The students with the fewest locked videos have bought them, each at the time of their last pass."""
    others = [e for e in history if e.person not in (ANN, MARIA)]
    buyers = sorted(others, key=lambda e: len(e.times) / len(e.course.lessons))[-BUYERS:]
    orders, unlocks = [], []
    for course, person, times in sorted(buyers, key=lambda e: e.times[-1]):
        buyer, path, at = system.sign_in(person), products[course.id], times[-1].isoformat()
        method = re.search(rf'name="payment_method" value="((?:stripe|yookassa) {CURRENCY} \d+)"', buyer.get(path))[1]
        buyer.send(path, f"{path}/order", payment_method=method)
        orders.append({"order_id": re.search(r"/purchases/([0-9a-f-]{36})", buyer.get("/purchases"))[1], "at": at})
        unlocks += [
            {"stepik_user_id": person["user"], "lesson_id": lesson.id, "at": at}
            for lesson in course.lessons[len(times) :]
        ]
    run_script(system, "mute.sql", unlocks=unlocks)
    wait_for("paying the past orders", lambda: pay_open_orders(system), 0.3)
    wait_for_unlocks(system, {(u["stepik_user_id"], u["lesson_id"]) for u in unlocks})
    run_script(system, "unlocks.sql", "sales.sql", unlocks=unlocks, orders=orders)
