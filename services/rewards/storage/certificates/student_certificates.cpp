#include "storage/certificates/student_certificates.hpp"

#include "storage/certificates/certificates.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/templates.hpp"
#include "storage/sales/product_offer_lookup.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"

#include <algorithm>

namespace coursegate::rewards {
namespace {

constexpr db::statement select_pending_certificates{"holdings.select_pending_certificates", R"(
    select d.template_id, c.code from certificate_templates d
    left join certificates c on c.template_id = d.template_id and c.user_id = $1
    where d.is_enabled and (c.state = 'earned' or c.state is null and exists (
      select from accounts.v_course_students s where s.user_id = $1 and s.course_id = any (d.courses)
      union all select from accounts.v_user_enrollments e where e.user_id = $1 and e.course_id = any (d.courses)))
    order by c.code is null, d.created_at, d.template_id)"};

constexpr db::statement select_sales_page{
    "holdings.select_sales_page", "select path from catalog.v_sales_pages where course_id = $1 limit 1"};

constexpr db::statement select_signature_png{
    "holdings.select_signature_png", "select png from signature_pictures where sha256 = $1"};

} // namespace

own_certificates load_own_certificates(db::transaction& tx, const base::uuid& user_id)
{
    own_certificates out{list_user_certificates(tx, user_id), {}};
    std::erase_if(out.held, [](const certificate& certificate) { return !certificate.newest; });
    for (const auto& row : tx.exec(select_pending_certificates, user_id)) {
        pending_certificate pending{find_template(tx, db::get<base::uuid>(row, "template_id")).value()};
        const auto facts = load_candidate(tx, pending.for_template, user_id);
        pending.courses = facts.courses;
        pending.missing = missing_requirements(pending.for_template, facts);
        pending.code = db::get_optional<std::string>(row, "code");
        if (pending.for_template.is_sold)
            pending.shop_path = find_best_product_for_item(tx, pending.for_template.template_id).shop_path();
        if (facts.was_revoked)
            out.revoked_titles.push_back(pending.for_template.title);
        if (!facts.is_excluded)
            out.pending_certificates.push_back(std::move(pending));
    }
    return out;
}

std::string course_enrollment_url(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_sales_page, course_id);
    return rows.empty() ? courses::stepik_course_link(course_id) : db::get<std::string>(rows[0], "path");
}

std::string load_signature_png(db::transaction& tx, const std::string& sha256)
{
    if (sha256.find_first_not_of("0123456789abcdef") != std::string::npos)
        return {}; // anonymous visitors send the hash, and PostgreSQL rejects some bytes
    const auto rows = tx.exec(select_signature_png, sha256);
    return rows.empty() ? std::string() : db::get_bytes(rows[0], "png");
}

} // namespace coursegate::rewards
