"""An author runs a whole launch in a browser: a product, a webinar, a post, the stream with a discounted offer, a sale,
and a message to those who attended and did not buy. It takes at most ten pages, and nothing is typed twice."""
import contextlib

from support import box_office, channels
from support.browser_callbacks import serve_callbacks
from support.media import Encoder
from support.stage import ingest_url
from support.world import eventually

WEBINAR, PRODUCT = "Первая программа за час", "Python за месяц"


def test_launch_takes_at_most_ten_pages(school, publisher):
    world = school.world
    chat, _ = channels.connect_channel(school, title="Новости школы", username="launch_news")
    people = {name: box_office.add_person(school, name) for name in ("Борис", "Вика", "Глеб")}
    phones = {name: box_office.add_telegram(school, person) for name, person in people.items()}
    orders = "select order_id::text, total from billing.orders where title = %s"

    def show():
        ((show_id,),) = world.sql("select show_id::text from tickets.shows where title = %s", WEBINAR)
        return world.gateway("GET", f"/v1/shows/{show_id}")

    def register():
        eventually(120, "registration is open", lambda: "/order" in people["Борис"].get(show()["path"]))
        for person in people.values():
            box_office.buy(school, person, show())
        return f"/live/{show()['show_id']}"

    with contextlib.ExitStack() as encoders:
        actions = {
            "register": register,
            "stream": lambda: encoders.enter_context(Encoder(ingest_url(school, show()))),
            "pay": lambda: box_office.pay(
                school, eventually(120, "an order", lambda: world.sql(orders, PRODUCT))[0][0]
            ),
        }
        with serve_callbacks(actions) as backstage:
            output = school.browse(
                "launch.mjs",
                backstage=backstage,
                webinar=WEBINAR,
                product=PRODUCT,
                author=school.sign_in_link(box_office.SELLER),
                buyer=school.sign_in_link(people["Борис"].email),
                viewer=school.sign_in_link(people["Вика"].email),
            )
    print(output)

    assert [total for _, total in world.sql(orders, PRODUCT)] == [2400_00]
    (post,) = eventually(120, "the post is published", lambda: channels.posts_in(school, chat))
    assert WEBINAR in post["text"] and "Напишем игру вместе." in post["text"]

    def has_follow_up(name):
        return any("Остались вопросы?" in message.get("text", "") for message in phones[name].messages())

    eventually(120, "the viewer has the message", lambda: has_follow_up("Вика"))
    assert not has_follow_up("Борис") and not has_follow_up("Глеб")
    world.sql("update billing.products set state = 'withdrawn' where title = %s", PRODUCT)  # other tests list the shop
