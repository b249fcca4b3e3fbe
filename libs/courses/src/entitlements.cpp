#include "coursegate/courses/entitlements.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::courses {
namespace {

constexpr db::statement select_reservation{"access.select_reservation", R"(
    select least(greatest(since, 'epoch'), '9999-12-31') as reserved_since, coalesce(path, '') as reserved_path,
      array_remove(coalesce(free_lessons, '{}'), null) as reserved_free_lessons
    from access.v_reserved_courses where course_id = $1 order by since limit 1)"};

std::string text_of(const nlohmann::json& value)
{
    return value.is_null() ? std::string() : value.get<std::string>();
}

} // namespace

std::vector<entitlement> parse_entitlements(std::string_view column)
{
    std::vector<entitlement> out;
    for (const auto& row : nlohmann::json::parse(column)) {
        entitlement entry;
        entry.lesson_id = row[0].is_null() ? 0 : row[0].get<std::int64_t>();
        entry.since = base::parse_iso8601(row[1].get<std::string>()).value();
        if (!row[2].is_null())
            entry.until = base::parse_iso8601(row[2].get<std::string>()).value();
        entry.slice = text_of(row[3]);
        entry.source = text_of(row[4]);
        entry.cause = text_of(row[5]);
        entry.follows_unlock_rules = row[6].get<bool>();
        out.push_back(std::move(entry));
    }
    return out;
}

std::optional<reservation> read_reservation(const pqxx::row& row)
{
    const auto since = db::get_optional<base::time_point>(row, "reserved_since");
    if (!since)
        return std::nullopt;
    return reservation{*since, db::get<std::string>(row, "reserved_path"),
        db::get<std::vector<std::int64_t>>(row, "reserved_free_lessons")};
}

std::optional<reservation> load_reservation(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_reservation, course_id);
    return rows.empty() ? std::nullopt : read_reservation(rows[0]);
}

} // namespace coursegate::courses
