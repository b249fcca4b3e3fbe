#include "storage/streams/streams.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::stage {
namespace {

constexpr db::statement select_live_show{
    "stage.select_live_show", "select * from stage.live_shows() where show_id = $1"};
constexpr db::statement insert_stream_row{"stage.insert_stream_row", R"(
    insert into stage.streams (show_id) select $1::uuid where not exists (select from stage.streams where show_id = $1)
    on conflict do nothing)"};
constexpr db::statement lock_stream_row{
    "stage.lock_stream_row", "select from stage.streams where show_id = $1 for no key update"};
constexpr db::statement select_viewer_count{
    "stage.select_viewer_count", "select stage.viewer_count($1) as n"};
constexpr db::statement select_key_salt{
    "stage.select_key_salt", "select key_salt from stage.streams where show_id = $1"};
constexpr db::statement select_former_show{
    "stage.select_former_show", "select from tickets.v_shows where show_id = $1 and is_of_former_author"};

} // namespace

std::optional<stream> find_stream(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_first<stream>(tx.exec(select_live_show, show_id));
}

stream require_stream(db::transaction& tx, const base::uuid& show_id)
{
    auto found = find_stream(tx, show_id);
    if (!found)
        throw site::not_found("Event not found.");
    return std::move(*found);
}

stream stream_for_staff_view(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id)
{
    auto found = require_stream(tx, show_id);
    const auto rights = site::rights_of(viewer);
    if (!rights.can_view(found.course_id) ||
        (!rights.sees_all && !tx.exec(select_former_show, show_id).empty()))
        throw site::not_found("Event not found.");
    return found;
}

stream stream_for_staff_action(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id)
{
    auto found = stream_for_staff_view(tx, viewer, show_id);
    site::require_can_edit(viewer, found.course_id);
    return found;
}

stream lock_stream_for_staff(db::transaction& tx, const site::visitor& viewer, const base::uuid& show_id)
{
    stream_for_staff_action(tx, viewer, show_id);
    return lock_stream(tx, show_id);
}

void ensure_stream_row(db::transaction& tx, const base::uuid& show_id)
{
    tx.exec(insert_stream_row, show_id);
}

stream lock_stream(db::transaction& tx, const base::uuid& show_id)
{
    ensure_stream_row(tx, show_id);
    tx.exec(lock_stream_row, show_id);
    return require_stream(tx, show_id);
}

int count_viewers(db::transaction& tx, const base::uuid& show_id)
{
    return db::get<int>(tx.exec(select_viewer_count, show_id).at(0), "n");
}

bool may_encoder_publish(const stream& stream, base::time_point now)
{
    return !stream.is_over() &&
           (stream.state != stream_state::waiting || now < stream.ends_at + stream::grace_period);
}

base::secret stream_key(db::transaction& tx, const base::keyring& keys, const base::uuid& show_id)
{
    ensure_stream_row(tx, show_id);
    const auto salt = db::get<base::uuid>(tx.exec(select_key_salt, show_id).at(0), "key_salt");
    const auto secret = base::to_hex(keys.hmac("stream_key", base::to_string(salt))).substr(0, 32);
    return base::secret(base::to_string(show_id) + "?key=" + secret);
}

} // namespace coursegate::stage
