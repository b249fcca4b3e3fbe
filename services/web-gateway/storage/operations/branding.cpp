#include "storage/operations/branding.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_school{
    "catalog.select_school", "select name, accent, logo_id from catalog.school"};

constexpr db::statement select_has_content{"catalog.select_has_content", R"(
    select exists (select from access.v_entitlements where slice = $1)
      or exists (select from access.v_reserved_courses where slice = $1)
      or exists (select from catalog.v_item_ids where owner = $1) as has_content)",
    db::keep_custom_plan};

constexpr db::statement select_may_brand{"catalog.select_may_brand", R"(
    select exists (select from accounts.user_roles where user_id = $1 and role = 'admin')
      or coalesce((select bool_and(exists (select from accounts.user_roles r
        where r.user_id = $1 and r.role = 'author' and r.course_id = c.course_id)) from catalog.courses c), false) as may_brand)"};

constexpr db::statement select_logo{
    "catalog.select_logo", "select logo from catalog.school where logo_id = $1"};

constexpr db::statement upsert_school{"catalog.upsert_school", R"(
    insert into catalog.school as s (name, accent) values ($1, $2)
    on conflict (is_singleton) do update set name = excluded.name, accent = excluded.accent, updated_at = now())"};

constexpr db::statement update_logo{"catalog.update_logo",
    "update catalog.school set logo = $1, logo_id = case when $1::bytea is not null then gen_random_uuid() end"};

nlohmann::json audit_snapshot(const school_branding& branding)
{
    return {{"name", branding.name}, {"accent", branding.accent},
        {"logo", branding.logo_id ? nlohmann::json(base::to_string(*branding.logo_id)) : nlohmann::json()}};
}

} // namespace

school_branding load_branding(db::transaction& tx)
{
    school_branding out;
    for (const auto& row : tx.exec(select_school)) {
        out.name = db::get<std::string>(row, "name");
        out.accent = db::get<std::string>(row, "accent");
        out.logo_id = db::get_optional<base::uuid>(row, "logo_id");
    }
    return out;
}

bool may_brand_school(db::transaction& tx, const base::uuid& user_id)
{
    return db::get<bool>(tx.exec(select_may_brand, user_id)[0], "may_brand");
}

bool module_has_content(db::transaction& tx, const std::string& service)
{
    return db::get<bool>(tx.exec(select_has_content, service)[0], "has_content");
}

std::optional<std::string> find_school_logo(db::transaction& tx, const base::uuid& logo_id)
{
    const auto rows = tx.exec(select_logo, logo_id);
    return rows.empty() ? std::nullopt : std::optional(db::get_bytes(rows[0], "logo"));
}

void save_branding(db::transaction& tx, const actor& by, const branding_input& params)
{
    const auto before = audit_snapshot(load_branding(tx));
    tx.exec(upsert_school, params.name, params.accent);
    if (params.logo)
        tx.exec(update_logo, params.logo->empty() ? db::param(nullptr) : db::bytea_param(*params.logo));
    const auto after = audit_snapshot(load_branding(tx));
    if (after != before)
        write_audit(tx, by, "school.change", "school", before, after);
}

} // namespace coursegate::web_gateway
