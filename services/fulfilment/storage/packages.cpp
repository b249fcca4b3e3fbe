#include "storage/packages.hpp"

#include "storage/package_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/item_ids.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::fulfilment {

namespace {

constexpr db::statement select_packages{"fulfilment.select_packages", R"(
    select * from fulfilment.packages
    where $1::bigint[] is null or course_id = any ($1) order by title, package_id)"};

constexpr db::statement select_package{
    "fulfilment.select_package", "select * from fulfilment.packages where package_id = $1"};

constexpr db::statement lock_package{
    "fulfilment.lock_package", "select * from fulfilment.packages where package_id = $1 for no key update"};

constexpr db::statement select_course{
    "fulfilment.select_course", "select from catalog.v_course_titles where course_id = $1"};

constexpr std::int64_t max_packages = 200; // of one course

constexpr db::statement count_packages{
    "fulfilment.count_packages", "select count(*) as packages from fulfilment.packages where course_id = $1"};

constexpr db::statement select_bought{"fulfilment.select_bought",
    "select from billing.v_bought_goods where item_id = $1 and (until is null or until > now()) limit 1"};

// Returns a row if the package is offered for free, or somebody holds a free purchase of it.
constexpr db::statement select_free_package{"fulfilment.select_free_package", R"(
    select from billing.v_item_offers join billing.v_offers using (product_id) where item_id = $1 and amount = 0
    union all select from billing.v_goods_sales join billing.v_bought_goods using (order_id, item_id)
    where item_id = $1 and (total = 0 or is_complimentary) and coalesce(until > now(), true) limit 1)"};

constexpr db::statement upsert_package{"fulfilment.upsert_package", R"(
    insert into fulfilment.packages (package_id, course_id, title, description, category, submissions_per_day, features, size_limits, link_types,
      accepts_file, fields, lease_seconds, max_attempts, retry_seconds, turnaround_seconds)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15)
    on conflict (package_id) do update set title = excluded.title, description = excluded.description, category = excluded.category,
      submissions_per_day = excluded.submissions_per_day, features = excluded.features, size_limits = excluded.size_limits,
      link_types = excluded.link_types, accepts_file = excluded.accepts_file, fields = excluded.fields,
      lease_seconds = excluded.lease_seconds, max_attempts = excluded.max_attempts, retry_seconds = excluded.retry_seconds,
      turnaround_seconds = excluded.turnaround_seconds)"};

nlohmann::json custom_fields_json(const package& package)
{
    auto out = nlohmann::json::array();
    for (const auto& f : package.fields)
        out.push_back({{"name", f.name}, {"required", f.is_required}});
    return out;
}

std::vector<std::string> link_type_strings(const package& package)
{
    std::vector<std::string> out;
    for (const auto kind : package.link_types)
        out.emplace_back(to_string(kind));
    return out;
}

// The package as the audit log shows it.
nlohmann::json package_audit_json(const package& package)
{
    nlohmann::json out{{"title", package.title}, {"description", package.description},
        {"category", package.category}, {"submissions_per_day", package.submissions_per_day},
        {"features", package.features}, {"size_limits", package.size_limits},
        {"link_types", link_type_strings(package)}, {"accepts_file", package.accepts_file},
        {"fields", custom_fields_json(package)}, {"lease_seconds", package.lease.count()},
        {"max_attempts", package.max_attempts}, {"retry_seconds", package.retry_delay.count()}};
    out["turnaround_seconds"] = package.due ? nlohmann::json(package.due->count()) : nlohmann::json();
    return out;
}

void require_sold_quota_kept(db::transaction& tx, const package& stored_package, const package& package)
{
    if (package.course_id != stored_package.course_id)
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "A package cannot be moved to another course.", "course_id");
    if (package.submissions_per_day < stored_package.submissions_per_day &&
        !tx.exec(select_bought, package.package_id).empty())
    {
        auto error = site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This package has already been sold with a higher daily limit. "
            "To lower the limit, create a new package.",
            "submissions_per_day");
        error.set_user_message(
            {std::string(texts::msg(
                 "This package has already been sold with a higher daily limit. To lower the limit, create "
                 "a new package.")),
                {}});
        throw error;
    }
}

} // namespace

package read_package(const pqxx::row& row)
{
    auto out = db::read<package>(row);
    for (const auto& type_name : db::get<std::vector<std::string>>(row, "link_types"))
        if (const auto kind = parse_link_type(type_name))
            out.link_types.push_back(*kind);
    for (const auto& f : nlohmann::json::parse(db::get<std::string>(row, "fields")))
        out.fields.push_back({f.at("name").get<std::string>(), f.at("required").get<bool>()});
    out.lease = std::chrono::seconds(db::get<int>(row, "lease_seconds"));
    out.retry_delay = std::chrono::seconds(db::get<int>(row, "retry_seconds"));
    if (const auto due = db::get_optional<int>(row, "turnaround_seconds"))
        out.due = std::chrono::seconds(*due);
    return out;
}

std::vector<package> list_packages(db::transaction& tx, const site::staff_rights& rights)
{
    std::vector<package> out;
    for (const auto& r : tx.exec(select_packages, rights.viewable_courses()))
        out.push_back(read_package(r));
    return out;
}

std::optional<package> find_package(db::transaction& tx, const base::uuid& package_id)
{
    const auto found = tx.exec(select_package, package_id);
    return found.empty() ? std::nullopt : std::optional(read_package(found[0]));
}

package save_package(db::transaction& tx, const site::actor& by, const site::visitor& viewer, package draft)
{
    const auto rights = site::rights_of(viewer);
    auto validated = validate_input(std::move(draft));
    site::require_can_edit(rights, validated.course_id, "course_id");
    if (tx.exec(select_course, validated.course_id).empty())
        throw site::request_error(site::error_kind::not_found, site::slug::course_not_found,
            "Course " + std::to_string(validated.course_id) + " is not connected.", "course_id");
    site::lock_item_id(tx, validated.package_id);
    const auto found = tx.exec(lock_package, validated.package_id);
    nlohmann::json before;
    if (!found.empty()) {
        const auto stored_package = read_package(found[0]);
        site::require_can_edit(rights, stored_package.course_id, "course_id");
        require_sold_quota_kept(tx, stored_package, validated);
        if (validated.submissions_per_day > stored_package.submissions_per_day &&
            !tx.exec(select_free_package, validated.package_id).empty())
            site::require_free_access(viewer, validated.course_id, "submissions_per_day");
        before = package_audit_json(stored_package);
    }
    else if (db::get<std::int64_t>(tx.exec(count_packages, validated.course_id)[0], "packages") >=
             max_packages)
        throw site::limit_reached("course_id",
            {std::string(texts::msg("A course can have up to {max} packages. Edit one you no longer sell.")),
                {{"max", std::to_string(max_packages)}}});
    if (found.empty())
        site::claim_item_id(tx, validated.package_id, "package_id");
    const auto after = package_audit_json(validated);
    if (before == after)
        return validated;
    const auto due = validated.due ? std::optional(validated.due->count()) : std::nullopt;
    tx.exec(upsert_package, validated.package_id, validated.course_id, validated.title, validated.description,
        validated.category, validated.submissions_per_day, validated.features, validated.size_limits,
        link_type_strings(validated), validated.accepts_file, custom_fields_json(validated).dump(),
        validated.lease.count(), validated.max_attempts, validated.retry_delay.count(), due);
    site::write_audit(tx, service, by, found.empty() ? "package.create" : "package.change",
        "course/" + std::to_string(validated.course_id) + "/package/" + base::to_string(validated.package_id),
        before, after);
    return validated;
}

} // namespace coursegate::fulfilment
