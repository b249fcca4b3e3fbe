"""The workload during each game day fault, besides passed lessons: a payment for a ticket, a post, a request to join
a private channel, and the end of a member's term."""
import datetime

from support import channels as tg
from support.box_office import add_person, add_show, order
from support.private_channel import PrivateChannel
from support.publisher import add_post
from support.world import eventually

POST_IN = datetime.timedelta(seconds=3)


class Workload:
    def __init__(self, school):
        self.school, self.world = school, school.world
        self.show, self.club = add_show(school), PrivateChannel(school)
        self.news, self.news_id = tg.connect_channel(school, title="News")
        self.staff = tg.members_of(school, self.club.chat)
        self.ticket_orders, self.club_orders = [], []
        self.payment = self.phone = self.link = None

    def prepare(self):
        """The steps that need the site, so before the fault."""
        person = add_person(self.school)
        self.ticket_orders.append(order(person, self.show))
        ((self.payment,),) = eventually(
            120,
            "the provider knows the payment",
            lambda: self.world.sql(
                "select provider_object_id from billing.payments where order_id = %s and provider_object_id is not null",
                self.ticket_orders[-1],
            ),
        )
        self.phone = tg.link_telegram(self.school, {"id": person.id})
        self.club_orders.append(self.club.give(person.email))
        self.link = eventually(120, "the channel has a link", self.club.link)
        self.club.expire_orders(self.club_orders[:-1])
        add_post(
            self.school,
            [self.news_id],
            send_at=(datetime.datetime.now(datetime.timezone.utc) + POST_IN).strftime("%FT%TZ"),
        )

    def start(self):
        """The steps at the bank and in Telegram, so during the fault."""
        self.world.control("POST", f"/payments/{self.payment}/pay", {})
        tg.request_to_join(self.school, self.phone, self.link)

    def unfinished_work(self):
        """Returns the operations so far that were not completed exactly once."""
        tickets = [order_id for order_id, in self.world.sql("select order_id::text from tickets.tickets")]
        posts, members = (
            len(tg.posts_in(self.school, self.news)),
            tg.members_of(self.school, self.club.chat) - self.staff,
        )
        return [
            description
            for description, is_done in (
                (f"{len(tickets)} tickets", sorted(tickets) == sorted(self.ticket_orders)),
                (f"{posts} posts", posts == len(self.ticket_orders)),
                (f"the members {members}", members == {self.phone.id}),
            )
            if not is_done
        ]
