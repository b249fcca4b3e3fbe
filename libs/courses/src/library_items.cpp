#include "coursegate/courses/library_items.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::courses {
namespace {

constexpr db::statement select_library{"student.select_library", R"(
    select coalesce(json_strip_nulls(json_agg(i)), '[]') as items from (
      select * from accounts.v_home_items where user_id = $1
      union select * from accounts.v_library_items where user_id = $1) i)"};

// Empty for null and for infinity.
std::optional<base::time_point> item_time(const nlohmann::json& row, const char* column)
{
    const auto parsed = base::parse_iso8601(row.value(column, ""));
    return parsed ? std::optional(*parsed) : std::nullopt;
}

} // namespace

std::vector<library_item> load_library_items(db::transaction& tx, const base::uuid& user_id)
{
    return parse_library_items(db::get<std::string>(tx.exec(select_library, user_id)[0], "items"));
}

std::vector<library_item> parse_library_items(std::string_view json)
{
    std::vector<library_item> out;
    for (const auto& row : nlohmann::json::parse(json))
        out.push_back({row.value("kind", ""), row.value("course_id", std::int64_t{0}), row.value("title", ""),
            row.value("path", ""), item_time(row, "since"), item_time(row, "until"),
            row.value("time_zone", "UTC"), row.value("is_at_venue", false)});
    return out;
}

} // namespace coursegate::courses
