"""A gift gives its author no way around a block. A buyer who has blocked the author still hears about the purchase."""
from support.box_office import add_person, add_show, add_telegram, buy, move_start_to_next_hour, update_show
from support.world import COURSE, eventually


def test_holder_of_a_given_ticket_hears_nothing_after_a_block(school):
    world, show = school.world, add_show(school)
    blocker, guest, buyer = people = [add_person(school) for _ in range(3)]
    for person in people:
        add_telegram(school, person)
        world.sql("update accounts.users set quiet_from = null, quiet_to = null where id = %s", person.id)
    for person in (blocker, buyer):
        world.sql("insert into accounts.blocked_senders values (%s, %s)", person.id, f"course/{COURSE}")

    def outcome(person, deduplication_key):
        query = """select coalesce(skip_reason, case when token is null then 'sent' else 'sent with a block button' end)
            from telegram.notification_requests left join telegram.unsolicited_notifications using (user_id, deduplication_key)
            where user_id = %s and deduplication_key like %s and num_nonnulls(skip_reason, notification_id) > 0"""
        return eventually(
            120, f"the bot has handled {deduplication_key}", lambda: world.sql(query, person.id, deduplication_key)
        )[0][0]

    def check(deduplication_key):
        assert [outcome(person, deduplication_key) for person in people] == [
            "recipient blocked the sender",
            "sent with a block button",
            "sent",
        ]

    gift = {"product_id": show["ticket_types"][0]["ticket_type_id"]}
    orders = [
        world.gateway("POST", "/v1/orders", {**gift, "email": recipient.email})["order_id"]
        for recipient in (blocker, guest)
    ]
    buy(school, buyer, show)
    eventually(
        120, "all have tickets", lambda: world.gateway("GET", f"/v1/shows/{show['show_id']}/attendees")["tickets"] == 3
    )
    update_show(school, show, venue="Buy my course")
    check("show/%/1")
    move_start_to_next_hour(school, show)
    check("show_reminder/%")
    world.gateway("POST", f"/v1/orders/{orders[0]}/refund", {"amount": "0", "reason": "a test"})
    assert outcome(blocker, "tickets/%/returned/%") == "recipient blocked the sender"
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    outcomes = [outcome(person, "show/%/2/cancelled") for person in (guest, buyer)]
    assert outcomes == ["sent with a block button", "sent"]
    assert world.sql("select from telegram.notifications where user_id = %s", blocker.id) == []
