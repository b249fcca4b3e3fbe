#include "storage/player/live_audience.hpp"

#include "storage/streams/streams.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <boost/describe/class.hpp>

#include <chrono>
#include <cstdint>
#include <string>

namespace coursegate::stage {
namespace {

// Returns a row if the show is hidden from the user.
constexpr db::statement select_is_hidden{"stage.select_is_hidden", R"(
    select from tickets.v_shows where show_id = $1 and audience = 'course'
        and not exists (select from tickets.v_show_insiders where show_id = $1 and user_id = $2))"};
constexpr db::statement select_viewer_streams{"stage.select_viewer_streams", R"(
    select s.* from stage.live_guests g join stage.live_shows() s using (show_id)
    where g.user_id = $1 and s.state <> 'ended' order by s.starts_at, s.number)"};
constexpr db::statement select_viewer_recordings{"stage.select_viewer_recordings", R"(
    select title, path, time_zone, until from tickets.v_home_items
    where user_id = $1 and kind = 'recording' order by since desc, path)"};
constexpr db::statement call_reconcile_audience{
    "stage.call_reconcile_audience", "select stage.reconcile_audience()"};
constexpr db::statement delete_live_guest{
    "stage.delete_live_guest", "delete from stage.live_guests where user_id = $1"};

// Claims up to 200 viewers of streams that began in the last ten minutes; later a notification is useless.
// `is_watching`: the viewer has the page open. `is_unsolicited`: the viewer did not ask for a ticket.
constexpr db::statement mark_notified_viewers{"stage.mark_notified_viewers", R"(
    with due as (
        select g.user_id, g.show_id from stage.live_guests g join stage.streams s using (show_id)
        where s.state = 'live' and s.started_at > now() - interval '10 minutes' and not g.is_notified
        limit 200 for update of g skip locked)
    update stage.live_guests g set is_notified = true from due join stage.live_shows() s using (show_id)
    where (g.user_id, g.show_id) = (due.user_id, due.show_id)
    returning g.user_id, g.show_id, not exists (select from tickets.v_requested_tickets t
        where t.show_id = g.show_id and t.user_id = g.user_id and t.is_valid) as is_unsolicited,
      s.course_id, s.title, s.started_at, exists (
        select from stage.viewing_sessions v where (v.user_id, v.show_id) = (g.user_id, g.show_id)
            and v.seen_at > s.started_at - interval '40 seconds') as is_watching)"};

struct viewer_to_notify
{
    base::uuid user_id{};
    base::uuid show_id{};
    bool is_unsolicited = false;
    std::int64_t course_id = 0;
    std::string title;
    base::time_point started_at{}; // a postponed show starts again
    bool is_watching = false;
};
BOOST_DESCRIBE_STRUCT(
    viewer_to_notify, (), (user_id, show_id, is_unsolicited, course_id, title, started_at, is_watching))

// Returns true if more viewers may be waiting for their notification.
bool notify_audience_batch(db::transaction& tx)
{
    using texts::msg;
    const auto guests = db::read_all<viewer_to_notify>(tx.exec(mark_notified_viewers));
    for (const auto& guest : guests) {
        if (guest.is_watching)
            continue;
        const auto id = base::to_string(guest.show_id);
        events::notification_requested notification(
            events::sender::course_update(guest.course_id, /*has_asked=*/!guest.is_unsolicited),
            guest.user_id, "stream_began/" + id + "/" + base::to_iso8601(guest.started_at),
            msg("We are live: “{title}”"), msg("The stream has started. Join now."),
            {{"title", guest.title}});
        notification.topic = "streams";
        notification.set_link("/live/" + id, msg("Watch"));
        notification.course_id = guest.course_id;
        notification.until = base::now() + std::chrono::minutes(30);
        outbox::add(tx, "stage", notification);
    }
    return !guests.empty();
}

} // namespace

bool is_show_hidden_from(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    return !tx.exec(select_is_hidden, show_id, user_id).empty();
}

std::vector<stream> list_viewer_streams(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<stream>(tx.exec(select_viewer_streams, user_id));
}

std::vector<viewer_recording> list_viewer_recordings(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<viewer_recording>(tx.exec(select_viewer_recordings, user_id));
}

async::task<void> notify_live_audience(db::pool& db)
{
    auto reconcile = [](db::transaction& tx) {
        tx.exec(call_reconcile_audience);
        return notify_audience_batch(tx);
    };
    for (bool more = co_await db.transact(reconcile); more;)
        more = co_await db.transact(notify_audience_batch);
}

void remove_from_audience(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_live_guest, user_id);
}

} // namespace coursegate::stage
