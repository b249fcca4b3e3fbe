// Finds streams, and checks who may run them.
#pragma once

#include "domain/streams/stream.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <optional>

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(stream, (),
    (show_id, number, course_id, title, starts_at, ends_at, time_zone, poster_path, is_cancelled, state,
        started_at, ended_at, venue))

// No permission check. nullopt: there is no such show, or it is a draft, or it is not streamed here.
std::optional<stream> find_stream(db::transaction& tx, const base::uuid& show_id);

// The same for a page; throws `request_error` (not_found).
stream require_stream(db::transaction& tx, const base::uuid& show_id);
// For staff pages, using the route's permission. Also throws not_found if `viewer` may not see the course.
stream stream_for_staff_view(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id);
// The same for an action; also throws `request_error` (forbidden) if `viewer` has read-only access.
stream stream_for_staff_action(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id);
// stream_for_staff_action(), and the lock of lock_stream().
stream lock_stream_for_staff(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id);

// Makes the row of `streams` if it is missing. Other tables refer to that row.
void ensure_stream_row(db::transaction& tx, const base::uuid& show_id);
// ensure_stream_row(), and a lock against other changes of the stream. Rows that refer to the stream can still be
// added.
stream lock_stream(db::transaction& tx, const base::uuid& show_id);

// The people who see the video now, or who wait for it on the page. Staff are not counted.
int count_viewers(db::transaction& tx, const base::uuid& show_id);

// Whether an encoder may send now: the stream is not over, and a show that never began is less than six hours past.
bool may_encoder_publish(const stream& stream, base::time_point now);
// What an encoder adds to RTMP_URL after a slash: "<show_id>?key=<secret>". Makes the row of `streams` if it is
// missing.
base::secret stream_key(db::transaction& tx, const base::keyring& keys, const base::uuid& show_id);

} // namespace coursegate::stage
