"""A private channel that is on sale, for the tests of membership."""
import re

from support import channels as tg
from support.box_office import seller
from support.world import eventually  # also adds the next module to sys.path
from shop import put_on_sale


def sell_channel(school, channel_id, title):
    """Puts the channel alone on sale, for 300 roubles a month. Returns the product's id."""
    form = seller(school).get(f"/admin/sales/new-product?item={channel_id}")
    checkboxes = {
        name: "on" if name.endswith(channel_id) else None for name in re.findall(r'name="(content-[^"]*)"', form)
    }
    return put_on_sale(seller(school), {"RUB": "300"}, title=title, term="month", **checkboxes)


class PrivateChannel:
    def __init__(self, school, title="Club", **options):
        """`options` is for connect_channel()."""
        self.school, self.world = school, school.world
        self.chat, self.id = tg.connect_channel(school, title=title, **options)
        self.product = sell_channel(school, self.id, title)
        self.page = f"/admin/channels/{self.id}/members"

    def link(self):
        """The bot's invite link, or None."""
        return next(
            (
                link
                for link, in self.world.sql(
                    "select invite_link from telegram.channel_invite_links where channel_id = %s", self.id
                )
            ),
            None,
        )

    def give(self, email):
        """Gives the product without money. Returns the order's id."""
        return self.world.gateway("POST", "/v1/orders", {"product_id": self.product, "email": email})["order_id"]

    def revoke_order(self, order, amount="0"):
        """Closes the order. `amount` is what was paid for it, in roubles."""
        self.world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": amount, "reason": "a test"})

    def expire_orders(self, orders):
        """The orders' term ends now, and the bot has known that end. The lock keeps a running sweep from writing the old end back."""
        self.world.sql(
            "select from telegram.channel_invite_links where channel_id = %s for no key update;"
            "update billing.orders set begins_at = now() - interval '1 day', ends_at = now() where order_id = any (%s::uuid[]);"
            "update telegram.channel_members set until = now() where source = any (%s)",
            self.id,
            orders,
            orders,
        )

    def ask(self, phone):
        assert (
            tg.request_to_join(self.school, phone, eventually(120, "the channel has a link", self.link)) == "requested"
        )

    def status(self, phone):
        return tg.status_of(self.school, self.chat, phone)
