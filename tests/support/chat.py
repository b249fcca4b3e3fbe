"""Live chat clients that send messages and read batches as the page's script does."""
import json
import uuid

from support import box_office
from support.stage import request_token, token_of
from support.world import call


def add_viewer(school, show, first_name="Анна", last_name="Петрова"):
    """A new person with a ticket of a free show."""
    person = box_office.add_person(school, first_name, last_name)
    box_office.buy(school, person, show)
    return person


def post(person, show, path, **fields):
    if not hasattr(person, "csrf"):
        request_token(person, show)
    return json.loads(person.get(path.format(**show), {"csrf": person.csrf, "script": "1", **fields}))


def send_message(person, show, text, idempotency_key=None):
    """{"message": …} or {"error": a sentence}"""
    return post(person, show, "/live/{show_id}/chat", text=text, idempotency_key=idempotency_key or str(uuid.uuid4()))


def send_reactions(person, show, idempotency_key=None, **counts):
    return post(
        person, show, "/live/{show_id}/reactions", idempotency_key=idempotency_key or str(uuid.uuid4()), **counts
    )


def moderate(person, show, **fields):
    return post(person, show, "/admin/events/{show_id}/live/chat", **fields)


class Reader:
    """Follows the batches through the edge. `shown` is what a page would show, by number."""

    def __init__(self, school, person, show):
        self.edge, self.person, self.show = school.media.edge_url, person, show
        self.token, self.batch, self.shown = token_of(person, show), {"n": -1}, {}

    def ask(self, batch_number):
        """(status, batch). A token that was unused for a minute is renewed."""
        for _ in range(2):
            response = call(self.edge, "GET", f"/media/{self.token}/{self.show['show_id']}/batch/{batch_number}")
            if response[0] != 403:
                break
            self.token = token_of(self.person, self.show)
        return response

    def read(self):
        """Takes the next batch, and returns the reader."""
        status, batch = self.ask(self.batch["n"] + 1)
        if status == 200:
            assert batch["n"] > self.batch["n"] and not any(
                m["number"] in self.shown for m in batch["messages"] if not batch["is_whole"]
            ), batch
            self.shown = (
                {}
                if batch["is_whole"]
                else {number: m for number, m in self.shown.items() if number not in batch["hidden"]}
            )
            self.shown.update({m["number"]: m for m in batch["messages"]})
            self.batch = batch
        return self

    def texts(self):
        return [m["text"] for m in self.shown.values()]
