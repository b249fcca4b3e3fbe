// The audience of streams that are live or start soon (table live_guests).
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <vector>

namespace coursegate::stage {

// True if the show is for a course's students, and the user is not one and has no ticket.
bool is_show_hidden_from(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id);

// The streams behind the user's entry "Live now", the earliest first.
std::vector<stream> list_viewer_streams(db::transaction& tx, const base::uuid& user_id);

struct viewer_recording
{
    std::string title;
    std::string path;
    std::string time_zone; // the organizer's
    base::time_point until{};
};
BOOST_DESCRIBE_STRUCT(viewer_recording, (), (title, path, time_zone, until))

// The recordings that the user can watch, the newest first.
std::vector<viewer_recording> list_viewer_recordings(db::transaction& tx, const base::uuid& user_id);

// Brings the table up to date, and notifies the audience of streams that have begun. The mark and the notification are
// one transaction, so a crash loses neither; a notification that is requested twice is sent once.
async::task<void> notify_live_audience(db::pool& db);

// For a deleted or merged account. The next notify_live_audience() adds the account that stays.
void remove_from_audience(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::stage
