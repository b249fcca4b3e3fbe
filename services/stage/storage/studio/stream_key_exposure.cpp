#include "storage/studio/stream_key_exposure.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <cstdint>
#include <string>

namespace coursegate::stage {
namespace {

constexpr db::statement upsert_key_reader{"stage.upsert_key_reader", R"(
    insert into stage.stream_key_viewers as r (show_id, user_id, key_salt)
    select show_id, $2, key_salt from stage.streams where show_id = $1
    on conflict (show_id, user_id) do update set key_salt = excluded.key_salt where r.key_salt <> excluded.key_salt)"};

// Forgets the readers of replaced keys and those who have lost their permission, and replaces each current key that
// such a reader has seen. Returns the staff to notify, except for a past show that was never streamed.
constexpr db::statement update_keys_of_former_staff{"stage.update_keys_of_former_staff", R"(
    with gone as (
        delete from stage.stream_key_viewers r using stage.streams t, tickets.v_shows s
        where t.show_id = r.show_id and s.show_id = r.show_id and (r.key_salt <> t.key_salt or not exists (
            select from accounts.v_staff_permissions sp
            where sp.user_id = r.user_id and (sp.course_id is null or sp.course_id = s.course_id) and sp.can_edit @> '{sales}'))
        returning r.show_id, r.key_salt),
    renewed as (
        update stage.streams set key_salt = gen_random_uuid() where (show_id, key_salt) in (select * from gone)
        returning show_id, now())
    select show_id, r.now, s.title, s.course_id, p.user_id
    from renewed r join stage.live_shows() s using (show_id) cross join lateral (
        select distinct user_id from accounts.v_staff_permissions where course_id = s.course_id and can_edit @> '{sales}') p
    where s.state <> 'waiting' or s.ends_at > now())"};

constexpr db::statement move_key_reader_row{"stage.move_key_reader_row", R"(
    with gone as (delete from stage.stream_key_viewers where user_id = $1 returning *)
    insert into stage.stream_key_viewers (show_id, user_id, key_salt)
    select show_id, coalesce($2, gen_random_uuid()), key_salt from gone on conflict do nothing)"};

} // namespace

const db::due_condition stream_key_has_readers{
    std::chrono::seconds(4), "exists (select from stage.stream_key_viewers)"};

void record_key_reader(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    if (!user_id.is_nil())
        tx.exec(upsert_key_reader, show_id, user_id);
}

void reset_keys_of_former_staff(db::transaction& tx)
{
    using texts::msg;
    for (const auto& row : tx.exec(update_keys_of_former_staff)) {
        const auto show_id = db::get<std::string>(row, "show_id");
        events::notification_requested notification(events::sender::school(),
            db::get<base::uuid>(row, "user_id"),
            "stream-key/" + show_id + "/" + base::to_iso8601(db::get<base::time_point>(row, "now")),
            msg("New stream key: {title}"),
            msg("Someone who had seen the stream key for “{title}” left the team, so the key was reset. "
                "Copy the new key from the studio."),
            {{"title", db::get<std::string>(row, "title")}});
        notification.set_link("/admin/events/" + show_id + "/live", msg("Go to studio"));
        notification.course_id = db::get<std::int64_t>(row, "course_id");
        notification.urgent = true;
        outbox::add(tx, "stage", notification);
    }
}

void reassign_key_reader(db::transaction& tx, const base::uuid& from, const std::optional<base::uuid>& to)
{
    tx.exec(move_key_reader_row, from, to);
}

} // namespace coursegate::stage
