#include "domain/shows/change_notification.hpp"
#include "domain/tickets/ticket_notifications.hpp"

#include <catch2/catch.hpp>

namespace coursegate::box_office::tests {

TEST_CASE("turning reminders off silences only the changes of a course's online lessons", "[notifications]")
{
    const auto topic_of = [](show_audience audience, bool is_online) {
        show show;
        show.audience = audience;
        show.is_online = is_online;
        return show_change_notification(show, show, base::new_uuid(), false, base::now()).effective_topic();
    };
    CHECK(topic_of(show_audience::course, true) == "events");
    CHECK(topic_of(show_audience::course, false) == "account");
    CHECK(topic_of(show_audience::tickets, true) == "account");
}

TEST_CASE("a ticket that has changed hands before its confirmation promises no entry", "[notifications]")
{
    const texts::catalogue all;
    const texts::localizer tr(all, {});
    ticket_delivery delivery{"tickets/1", delivery_occasion::made, base::new_uuid()};
    auto& only = delivery.tickets.emplace_back();
    only.state = ticket_state::valid;
    only.has_entrance = true;
    only.holder_id = delivery.recipient_id;
    CHECK_THAT(delivery_notification(delivery, {}, tr).text, Catch::Contains("Show the QR code"));
    only.holder_id = base::new_uuid();
    CHECK_THAT(delivery_notification(delivery, {}, tr).text, Catch::Contains("transferred or returned"));
}

} // namespace coursegate::box_office::tests
