"""Ticket codes and entrances in a running school, for tests/e2e/shows/test_check_in.py and
integration/test_shows_check_in.py."""
import re
import subprocess
import urllib.request

from support.box_office import add_person, buy

DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"


def ticket_number(code):
    """The ticket's number: bytes 6 to 9."""
    return int("".join(f"{DIGITS.index(digit):05b}" for digit in code)[48:80], 2)


def buy_ticket_codes(school, show, count, first_name="Анна", last_name="Петрова"):
    """A new person buys `count` tickets. Returns their codes."""
    person = add_person(school, first_name, last_name)
    buy(school, person, show, quantity=count)
    codes = sorted(set(re.findall(r"/T/([0-9A-Z]{127})", person.get("/tickets"))), key=ticket_number)
    assert len(codes) == count, codes
    return codes


def print_ticket(world, code, folder):
    """Prints the ticket's PDF at 150 dpi. Returns the image's file."""
    with urllib.request.urlopen(f"{world.gateway_url}/T/{code}/ticket.pdf", timeout=120) as pdf:
        subprocess.run(
            ["pdftoppm", "-r", "150", "-png", "-singlefile", "-", f"{folder}/{ticket_number(code)}"],
            input=pdf.read(),
            check=True,
        )
    return f"{folder}/{ticket_number(code)}.png"


def add_entrance(world, show, title):
    """Returns the path of the new entrance's scanner link."""
    return world.gateway("POST", f"/v1/shows/{show['show_id']}/entrances", {"title": title})["url"].removeprefix(
        world.gateway_url
    )


def check_in_report(world, show):
    return world.gateway("GET", f"/v1/shows/{show['show_id']}/entrances")["report"]
