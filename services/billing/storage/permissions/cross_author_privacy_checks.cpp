#include "storage/permissions/cross_author_privacy_checks.hpp"

#include "domain/input_checks.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/permissions/team_permissions.hpp"
#include "storage/products.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {
namespace {

// Whether the giver $2 already knows the address $1: as their own, as an account that they created, or as a buyer of
// seller $3 or a student of the courses $4.
constexpr db::statement select_known_recipient{"billing.select_known_recipient", R"(
    select from accounts.v_emails p where lower(p.email) = lower($1) and (p.written_by is null or p.written_by = $2)
      and ($2 in (p.made_by, 'user/' || p.user_id)
      or exists (select from billing.orders o where o.user_id = p.user_id and o.seller_id = $3)
      or exists (select from accounts.v_user_enrollments e where e.user_id = p.user_id and e.course_id = any ($4::bigint[]))))"};

constexpr db::statement lock_giver{
    "billing.lock_giver", "select pg_advisory_xact_lock(hashtextextended('billing.giver/' || $1::text, 0))"};

constexpr db::statement insert_lookup{"billing.insert_lookup", R"(
    insert into billing.gift_lookups (requested_by) select $1::text where $2 > (select count(*) from billing.gift_lookups
      where requested_by = $1 and requested_at > now() - interval '1 day'))"};

constexpr db::statement delete_lookups{"billing.delete_lookups",
    "delete from billing.gift_lookups where requested_at < now() - interval '1 day'"};

constexpr db::statement select_delegated_session{"billing.select_delegated_session", R"(
    select from accounts.v_delegated_sessions s join billing.product_contents c on c.course_id <> all (s.courses)
    where s.session_id = $1 and c.product_id = $2 limit 1)"};

} // namespace

bool allow_gift_recipient_lookup(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const base::uuid& product_id, const std::string& email)
{
    const auto product = find_product(tx, product_id);
    const auto rights = site::rights_of(viewer, right::sales);
    if (!product || rights.sees_all)
        return true;
    load_managed_seller(tx, rights, product->seller_id);
    require_gift_permission(viewer, *product);
    const auto with_students = site::rights_of(viewer, right::students).viewable_courses();
    if (!tx.exec(select_known_recipient, email, by.principal, product->seller_id, with_students).empty())
        return true;
    tx.exec(lock_giver, by.principal);
    if (tx.exec(insert_lookup, by.principal, max_gift_lookups_per_day).affected_rows() == 0)
        return false;
    // The audit log outlives deleted accounts, so it has no email address.
    site::write_audit(tx, service, by, "order.look_up", seller_audit_target(tx, product->seller_id, "gifts"),
        nullptr, {{"product_id", base::to_string(product_id)}});
    return true;
}

site::request_error gift_lookup_limit_error()
{
    return validation_error("email",
        texts::msg("You can send up to {n} gifts per day to people who are not your students or buyers. Add "
                   "this person as a student first, or try again tomorrow."),
        {{"n", std::to_string(max_gift_lookups_per_day)}});
}

void purge_gift_lookups(db::transaction& tx)
{
    tx.exec(delete_lookups);
}

bool other_author_can_sign_in(db::transaction& tx, const base::uuid& session_id, const base::uuid& product_id)
{
    return !tx.exec(select_delegated_session, session_id, product_id).empty();
}

} // namespace coursegate::billing
