"""An order sends one email, which is enough at the entrance, as Python's parser and zbar read it."""
import re
import subprocess

from support.box_office import add_person, add_show, buy
from support.world import eventually

from .test_wallet import NEXT_YEAR, assert_not_logged, code_of, decode_qr


def assert_admits(message, codes, *texts):
    def parts(media_type):
        return [part for part in message.walk() if part.get_content_type() == media_type]

    def scanned(images):
        return sorted(decode_qr(image).split("/T/")[1] for image in images)

    plain, html = (message.get_body([version]).get_content() for version in ("plain", "html"))
    assert message["From"].addresses[0].display_name == "Школа <Анны>"
    assert "Школа <Анны>" in plain and "Школа &lt;Анны&gt;" in html
    for text in (*texts, *codes, "Москва, Тверская, 7"):
        assert text in plain and text in html, plain
    assert [f"<{cid}>" for cid in re.findall(r'src="cid:(.*?)"', html)] == [p["Content-ID"] for p in parts("image/png")]
    assert scanned(part.get_content() for part in parts("image/png")) == sorted(codes)
    pdfs = [part.get_content() for part in parts("application/pdf")]
    assert scanned(subprocess.check_output(["pdftoppm", "-r", "100", "-png"], input=pdf) for pdf in pdfs) == sorted(
        codes
    )
    (calendar,) = parts("text/calendar")
    assert calendar.get_filename() == "event.ics" and f"DTSTART:{NEXT_YEAR}0605T160000Z" in calendar.get_content()


def test_one_email_admits_the_buyer_and_another_the_friend(school, mailbox):
    world, anna, friend = school.world, add_person(school), add_person(school, locale="en")
    world.sql("update accounts.users set time_zone = 'Asia/Novosibirsk' where id = %s", anna.id)
    show = add_show(school, starts_at=f"{NEXT_YEAR}-06-05T16:00:00Z", ends_at=f"{NEXT_YEAR}-06-05T18:00:00Z")
    tickets = buy(school, anna, show, quantity=2)
    codes = [code_of(anna, ticket) for ticket in tickets]
    (bought,) = eventually(120, "the buyer has an email", lambda: mailbox[anna.email])
    school.SCREENSHOTS.mkdir(parents=True, exist_ok=True)
    (school.SCREENSHOTS / "tickets.eml").write_bytes(bought.as_bytes())
    assert_admits(bought, codes, f"5 июня {NEXT_YEAR} в 19:00 (Москва, UTC+3)", "Итого: 1\xa0000\xa0₽")

    transfer = f"/tickets/{tickets[1]}/transfer"
    link = re.search(r"/accept-ticket/\w+", anna.send(transfer, transfer))[0]
    friend.send(link, link)
    (received,) = eventually(120, "the friend has an email", lambda: mailbox[friend.email])
    assert_admits(received, [code_of(friend, tickets[1])], f"5 June {NEXT_YEAR} at 19:00 (Moscow, UTC+3)")
    assert "Total" not in received.get_body(["plain"]).get_content()

    stored = "select 1 from telegram.notification_requests where payload is not null and user_id in (%s, %s)"
    eventually(120, "the files are deleted", lambda: not world.sql(stored, anna.id, friend.id))
    assert [m["Subject"] for m in mailbox[anna.email]] == [
        "Ваши билеты на «Вечер вопросов» | Школа <Анны>",
        "Билет передан | Школа <Анны>",
    ]
    assert_not_logged(world, codes)
