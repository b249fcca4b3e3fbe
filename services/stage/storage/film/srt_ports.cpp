#include "storage/film/srt_ports.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::stage {
namespace {

constexpr db::statement select_srt_port{
    "stage.select_srt_port", "select port from stage.srt_ports where show_id = $1"};
constexpr db::statement lock_srt_ports{
    "stage.lock_srt_ports", "select pg_advisory_xact_lock(hashtextextended('stage.srt_ports', 0))"};
constexpr db::statement insert_srt_port{"stage.insert_srt_port", R"(
    insert into stage.srt_ports (port, show_id)
    select free, $1 from generate_series($3::integer, $4::integer) free
    where free not in (select port from stage.srt_ports)
        and (select count(*) from stage.srt_ports join stage.live_shows() using (show_id) where course_id = $2) < $5
    order by free limit 1
    returning port)"};
constexpr db::statement select_srt_ports{
    "stage.select_srt_ports", "select port, show_id from stage.srt_ports"};
constexpr db::statement select_srt_ports_on_air{"stage.select_srt_ports_on_air",
    "select port from stage.srt_ports join stage.streams using (show_id) where encoder_id is not null"};
constexpr db::statement delete_srt_port{
    "stage.delete_srt_port", "delete from stage.srt_ports where port = $1"};

} // namespace

std::optional<int> srt_port_of(db::transaction& tx, const base::uuid& show_id)
{
    return db::get_first<int>(tx.exec(select_srt_port, show_id), "port");
}

std::optional<int> assign_srt_port(db::transaction& tx, const stream& s, int first, int last)
{
    tx.exec(lock_srt_ports);
    return db::get_first<int>(
        tx.exec(insert_srt_port, s.show_id, s.course_id, first, last, most_srt_ports_of_course), "port");
}

std::map<int, base::uuid> assigned_srt_ports(db::transaction& tx)
{
    std::map<int, base::uuid> shows;
    for (const auto& row : tx.exec(select_srt_ports))
        shows[db::get<int>(row, "port")] = db::get<base::uuid>(row, "show_id");
    return shows;
}

std::vector<int> srt_ports_on_air(db::transaction& tx)
{
    return db::column<int>(tx.exec(select_srt_ports_on_air), "port");
}

void free_srt_port(db::transaction& tx, int port)
{
    tx.exec(delete_srt_port, port);
}

} // namespace coursegate::stage
