#include "storage/sellers/sellers.hpp"

#include "domain/input_checks.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

using texts::msg;

// A row for each course, or one without a course if all have been transferred.
constexpr db::statement select_sellers{"billing.select_sellers", R"(
    select s.seller_id, s.name, s.contact, c.course_id, c.purchase_required_since, c.free_lessons,
      coalesce(nullif(h.title, ''), c.course_id::text) as title
    from billing.sellers s left join billing.v_seller_courses using (seller_id) left join billing.seller_courses c using (course_id)
    left join catalog.v_course_titles h using (course_id)
    where ($1::uuid is null or s.seller_id = $1) and s.seller_id <> billing.placeholder_seller_id()
    order by s.created_at, s.seller_id, title, c.course_id)"};

constexpr db::statement select_unsold_courses{"billing.select_unsold_courses", R"(
    select h.course_id, coalesce(nullif(h.title, ''), h.course_id::text) as title from catalog.v_course_titles h
    where h.archived_at is null and not exists (select from billing.v_seller_courses c where c.course_id = h.course_id)
    order by title, h.course_id)"};

constexpr db::statement upsert_seller{"billing.upsert_seller",
    "insert into billing.sellers (seller_id, name, contact, needs_terms) values ($1, $2, $3, true)"
    " on conflict (seller_id) do update set name = excluded.name, contact = excluded.contact"};

constexpr db::statement insert_sold_courses{"billing.insert_sold_courses", R"(
    insert into billing.seller_courses (course_id, seller_id)
    select course_id, $2 from catalog.v_course_titles where course_id = any ($1)
    on conflict (course_id) do update set seller_id = excluded.seller_id, added_at = now()
      where seller_courses.added_at < (select transferred_at from catalog.v_course_titles t where t.course_id = excluded.course_id))"};

constexpr db::statement update_paywall{"billing.update_paywall", R"(
    update billing.seller_courses
    set purchase_required_since = case when $2::boolean then coalesce(purchase_required_since, now()) end, free_lessons = free
    from (select array(select distinct lesson_id from learning.v_structure
        where course_id = $1 and lesson_id = any ($3) and $2 order by 1) as free) f
    where course_id = $1 and ((purchase_required_since is not null) <> $2 or free_lessons <> free)
    returning free_lessons)"};

constexpr db::statement select_seller_of_course{
    "billing.select_seller_of_course", "select seller_id from billing.v_seller_courses where course_id = $1"};

constexpr db::statement select_school_name{
    "billing.select_school_name", "select name from catalog.v_school where name <> ''"};

std::vector<seller> read_sellers(const pqxx::result& rows)
{
    std::vector<seller> out;
    for (const auto& row : rows) {
        const auto id = db::get<base::uuid>(row, "seller_id");
        if (out.empty() || out.back().seller_id != id)
            out.push_back({id, db::get<std::string>(row, "name"), db::get<std::string>(row, "contact"), {}});
        if (row["course_id"].is_null())
            continue;
        out.back().courses.push_back(
            {db::get<std::int64_t>(row, "course_id"), db::get<std::string>(row, "title"),
                db::get_optional<base::time_point>(row, "purchase_required_since"),
                db::get<std::vector<std::int64_t>>(row, "free_lessons")});
    }
    return out;
}

bool can_view_seller(const site::staff_rights& rights, const seller& shop)
{
    if (shop.courses.empty())
        return rights.sees_all;
    return std::ranges::all_of(
        shop.courses, [&](const sold_course& course) { return rights.can_view(course.course_id); });
}

nlohmann::json seller_audit_json(const seller& shop)
{
    auto courses = nlohmann::json::array();
    for (const auto& c : shop.courses)
        courses.push_back(c.course_id);
    return {{"name", shop.name}, {"contact", shop.contact}, {"courses", courses}};
}

seller save_seller(db::transaction& tx, const site::staff_rights& rights, const base::uuid& seller_id,
    const seller_input& params)
{
    const auto name = validate_form_line(params.name, "name", 100);
    if (name.empty())
        throw validation_error("name", msg("Enter a seller name."));
    const auto contact = validate_form_line(params.contact, "contact", 200);
    if (contact.empty())
        throw validation_error(
            "contact", msg("Enter a support contact: an email address, phone number or Telegram username."));
    for (const auto id : params.courses)
        site::require_can_edit(rights, id, "courses");
    tx.exec(upsert_seller, seller_id, name, contact);
    if (tx.exec(insert_sold_courses, params.courses, seller_id).affected_rows() !=
        static_cast<pqxx::result::size_type>(params.courses.size()))
        throw validation_error(
            "courses", msg("One of these courses already has a seller or is not connected."));
    return *find_seller(tx, seller_id);
}

} // namespace

std::optional<seller> find_seller(db::transaction& tx, const base::uuid& seller_id)
{
    auto found = read_sellers(tx.exec(select_sellers, seller_id));
    return found.empty() ? std::nullopt : std::optional(std::move(found[0]));
}

std::vector<seller> list_sellers(db::transaction& tx, const site::staff_rights& rights)
{
    auto out = read_sellers(tx.exec(select_sellers, nullptr));
    std::erase_if(out, [&](const seller& shop) { return !can_view_seller(rights, shop); });
    return out;
}

seller load_visible_seller(db::transaction& tx, const site::staff_rights& rights, const base::uuid& seller_id)
{
    auto found = find_seller(tx, seller_id);
    if (!found || !can_view_seller(rights, *found))
        throw site::not_found("Seller not found.", "seller");
    return std::move(*found);
}

seller load_managed_seller(db::transaction& tx, const site::staff_rights& rights, const base::uuid& seller_id)
{
    auto found = load_visible_seller(tx, rights, seller_id);
    const auto is_own = [&](const sold_course& course) { return rights.can_edit(course.course_id); };
    if (found.courses.empty() ? !rights.changes_all : !std::ranges::all_of(found.courses, is_own))
        throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
            "You have read-only access to this shop.", "seller");
    return found;
}

std::vector<sold_course> list_sellable_courses(db::transaction& tx, const site::staff_rights& rights)
{
    std::vector<sold_course> out;
    for (const auto& r : tx.exec(select_unsold_courses))
        if (const auto id = db::get<std::int64_t>(r, "course_id"); rights.can_edit(id))
            out.push_back({id, db::get<std::string>(r, "title")});
    return out;
}

std::optional<std::string> find_school_name(db::transaction& tx)
{
    return db::get_first<std::string>(tx.exec(select_school_name), "name");
}

seller add_seller(
    db::transaction& tx, const site::actor& by, const site::staff_rights& rights, const seller_input& params)
{
    if (params.courses.empty())
        throw validation_error("courses", msg("Select the courses you want to sell."));
    auto out = save_seller(tx, rights, base::new_uuid(), params);
    site::write_audit(tx, "billing", by, "seller.create", seller_audit_target(tx, out.seller_id, "seller"),
        nullptr, seller_audit_json(out));
    return out;
}

seller update_seller(db::transaction& tx, const site::actor& by, const site::staff_rights& rights,
    const base::uuid& seller_id, const seller_input& params)
{
    const auto before = load_managed_seller(tx, rights, seller_id);
    auto out = save_seller(tx, rights, seller_id, params);
    site::write_audit(tx, "billing", by, "seller.change", seller_audit_target(tx, seller_id, "seller"),
        seller_audit_json(before), seller_audit_json(out));
    return out;
}

void set_course_paywall(db::transaction& tx, const site::actor& by, const site::staff_rights& rights,
    std::int64_t course_id, bool requires_purchase, const std::vector<std::int64_t>& free_lessons)
{
    site::require_can_edit(rights, course_id);
    const auto found = tx.exec(select_seller_of_course, course_id);
    if (found.empty())
        throw site::not_found("This course has no seller.", "course");
    const auto before = load_managed_seller(tx, rights, db::get<base::uuid>(found[0], "seller_id"));
    const auto changed = tx.exec(update_paywall, course_id, requires_purchase, free_lessons);
    if (changed.empty())
        return;
    const auto& was = *std::ranges::find(before.courses, course_id, &sold_course::course_id);
    site::write_audit(tx, "billing", by, "course.require_purchase", "course/" + std::to_string(course_id),
        {{"for_buyers", was.purchase_required_since.has_value()}, {"free_lessons", was.free_lessons}},
        {{"for_buyers", requires_purchase},
            {"free_lessons", db::get<std::vector<std::int64_t>>(changed[0], "free_lessons")}});
    events::access_rule_changed event;
    event.course_id = event.scope_id = course_id;
    event.scope = events::rule_scope::course;
    outbox::add(tx, "billing", event, site::cause_of(by));
}

} // namespace coursegate::billing
