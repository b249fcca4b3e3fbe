#include "storage/shows/change_notifications.hpp"

#include "domain/shows/change_notification.hpp"
#include "events/show_changed.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/listings_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <vector>

namespace coursegate::box_office {
namespace {

constexpr db::statement select_people_to_notify{
    "tickets.select_people_to_notify", "select * from tickets.people_to_notify($1)"};
constexpr db::statement select_count_to_notify{
    "tickets.select_count_to_notify", "select count(*) as n from tickets.people_to_notify($1)"};

void notify_attendees_of_change(db::transaction& tx, const show& before, const show& after)
{
    const auto now = base::now();
    std::vector<events::envelope> all;
    for (const auto& row : tx.exec(select_people_to_notify, after.show_id)) {
        const auto notification = show_change_notification(
            before, after, db::get<base::uuid>(row, "user_id"), db::get<bool>(row, "has_asked"), now);
        all.push_back(events::wrap("box-office", notification, {}));
    }
    if (!all.empty())
        outbox::add_envelopes(tx, all);
}

} // namespace

std::int64_t count_people_to_notify(db::transaction& tx, const base::uuid& show_id)
{
    return db::get<std::int64_t>(tx.exec(select_count_to_notify, show_id)[0], "n");
}

void publish_show_change(db::transaction& tx, const show& before, const show& after)
{
    if (after.is_draft())
        return;
    outbox::add(tx, "box-office", events::listings_changed{after.course_id});
    outbox::add(tx, "box-office",
        show_changed{after.show_id, after.course_id, after.title, after.starts_at, after.is_cancelled()});
    if (after.sequence > before.sequence)
        notify_attendees_of_change(tx, before, after);
}

} // namespace coursegate::box_office
