#include "storage/catalog/unlock_dates.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(unlock_date_entry, (), (scope, scope_id, not_before, time_zone))

namespace {

constexpr db::statement select_unlock_dates{"catalog.select_unlock_dates",
    "select scope, scope_id, not_before, time_zone from catalog.unlock_dates where course_id = $1"};

constexpr db::statement delete_unlock_date{"catalog.delete_unlock_date",
    "delete from catalog.unlock_dates where course_id = $1 and scope = $2 and scope_id = $3"};

constexpr db::statement insert_unlock_date{"catalog.insert_unlock_date",
    "insert into catalog.unlock_dates (course_id, scope, scope_id, not_before, time_zone) values ($1, $2, $3, $4, $5)"};

void add_audited_date(nlohmann::json& out, const unlock_date_entry& date)
{
    out[std::string(base::name_of(date.scope)) + "/" + std::to_string(date.scope_id)] =
        base::to_iso8601(date.not_before);
}

} // namespace

course_calendar load_unlock_dates(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<unlock_date_entry>(tx.exec(select_unlock_dates, course_id));
}

void put_unlock_dates(
    db::transaction& tx, const actor& by, std::int64_t course_id, const course_calendar& dates)
{
    const auto stored = load_unlock_dates(tx, course_id);
    nlohmann::json removed, added;
    for (const auto& date : stored)
        if (std::ranges::find(dates, date) == dates.end()) {
            tx.exec(delete_unlock_date, course_id, date.scope, date.scope_id);
            add_audited_date(removed, date);
        }
    for (const auto& date : dates)
        if (std::ranges::find(stored, date) == stored.end()) {
            tx.exec(
                insert_unlock_date, course_id, date.scope, date.scope_id, date.not_before, date.time_zone);
            add_audited_date(added, date);
        }
    if (removed.is_null() && added.is_null())
        return;
    write_audit(tx, by, "course.unlock_dates", "course/" + std::to_string(course_id), removed, added);
    events::access_rule_changed changed;
    changed.course_id = course_id;
    changed.scope = rule_scope::course;
    changed.scope_id = course_id;
    outbox::add(tx, service_name, changed, cause_of(by));
}

} // namespace coursegate::web_gateway
