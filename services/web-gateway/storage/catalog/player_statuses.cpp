#include "storage/catalog/player_statuses.hpp"

#include "storage/catalog/courses.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_player_status{
    "catalog.select_player_status", "select status from catalog.player_statuses where course_id = $1"};

constexpr db::statement upsert_player_statuses{"catalog.upsert_player_statuses", R"(
    insert into catalog.player_statuses (course_id, status)
    select unnest($1::bigint[]), $2
    on conflict (course_id) do update set status = excluded.status)"};

constexpr db::statement insert_reporting_players{"catalog.insert_reporting_players", R"(
    insert into catalog.player_statuses (course_id, status)
    select unnest($1::bigint[]), 'reporting'
    on conflict do nothing)"};

constexpr db::statement delete_player_status{
    "catalog.delete_player_status", "delete from catalog.player_statuses where course_id = $1"};

constexpr db::statement copy_player_status{"catalog.copy_player_status", R"(
    insert into catalog.player_statuses (course_id, status)
    select $1, status from catalog.player_statuses where course_id = any ($2::bigint[]) limit 1
    on conflict do nothing)"};

constexpr db::statement delete_attempts_of_courses{"accounts.delete_attempts_of_courses",
    "delete from accounts.playback_attempts where course_id = any ($1::bigint[])"};

} // namespace

player_status load_player_status(db::transaction& tx, std::int64_t course_id)
{
    return db::get_first<player_status>(tx.exec(select_player_status, course_id), "status")
        .value_or(player_status::unconfirmed);
}

void record_report_of_student(db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    if (load_player_status(tx, course_id) == player_status::unconfirmed)
        tx.exec(insert_reporting_players, courses_with_same_key(tx, keys, course_id));
}

void record_report_of_preview(db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    if (load_player_status(tx, course_id) != player_status::reporting)
        tx.exec(upsert_player_statuses, courses_with_same_key(tx, keys, course_id), player_status::reporting);
}

void record_silent_player(db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    const auto project = courses_with_same_key(tx, keys, course_id);
    tx.exec(upsert_player_statuses, project, player_status::silent);
    tx.exec(delete_attempts_of_courses, project);
}

void inherit_player_status(db::transaction& tx, const base::keyring& keys, std::int64_t course_id)
{
    tx.exec(delete_player_status, course_id);
    tx.exec(copy_player_status, course_id, courses_with_same_key(tx, keys, course_id));
}

} // namespace coursegate::web_gateway
