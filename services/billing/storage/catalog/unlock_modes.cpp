#include "storage/catalog/unlock_modes.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(missing_enrollment, (), (course_id, has_stepik))
BOOST_DESCRIBE_STRUCT(product_of_course, (), (product_id, title, on_progress, buyers))

namespace {

constexpr db::statement select_missing_enrollment{"billing.select_missing_enrollment", R"(
    select c.course_id, s.stepik_user_id is not null as has_stepik
    from billing.orders o join accounts.v_students s using (user_id), unnest(o.progress_gated_course_ids) as c(course_id)
    where o.order_id = $1 and o.state = 'paid' and coalesce(o.ends_at > now(), true)
      and not exists (select from accounts.v_user_enrollments e where e.course_id = c.course_id
        and e.user_id = s.user_id and e.left_at is null)
    order by 1 limit 1)"};

constexpr db::statement select_products_of_course{"billing.select_products_of_course", R"(
    select p.product_id, p.title, w.progress_gated_course_ids <> '{}' as on_progress,
      (select count(distinct user_id) from billing.orders o where o.seller_id = p.seller_id
        and o.product_id = p.product_id and o.state = 'paid' and coalesce(o.ends_at > now(), true)) as buyers
    from billing.products p, billing.product_unlock_mode(p.product_id) w
    where p.state = 'on_sale' and exists (select from billing.product_contents c
      where c.product_id = p.product_id and c.course_id = $1 and c.item_id is null)
    order by p.created_at, p.product_id)"};

// A product keeps `on_progress` only while one of its courses is paywalled, so that paywalling a course later does not
// change it without asking. The statement flips the flag wherever it differs from the wanted value.
constexpr db::statement update_unlock_modes{"billing.update_unlock_modes", R"(
    update billing.products p set on_progress = not p.on_progress
    from (select purchase_required_since is not null as is_for_buyers from billing.seller_courses where course_id = $1) course
    where exists (select from billing.product_contents c
        where c.product_id = p.product_id and c.course_id = $1 and c.item_id is null)
      and p.on_progress <> case when not is_for_buyers
          then (select progress_gated_course_ids <> '{}' from billing.product_unlock_mode(p.product_id))
        when p.state = 'on_sale' then p.product_id = any ($2) else p.on_progress end
    returning p.product_id, p.on_progress)"};

} // namespace

std::optional<missing_enrollment> find_missing_enrollment(db::transaction& tx, const base::uuid& order_id)
{
    return db::read_first<missing_enrollment>(tx.exec(select_missing_enrollment, order_id));
}

std::vector<product_of_course> products_of_course(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<product_of_course>(tx.exec(select_products_of_course, course_id));
}

void set_unlock_modes(db::transaction& tx, const site::actor& by, std::int64_t course_id,
    const std::vector<base::uuid>& on_progress)
{
    for (const auto& row : tx.exec(update_unlock_modes, course_id, on_progress)) {
        const bool is_on_progress = db::get<bool>(row, "on_progress");
        site::write_audit(tx, "billing", by, "product.change",
            "course/" + std::to_string(course_id) + "/product/" +
                base::to_string(db::get<base::uuid>(row, "product_id")),
            {{"unlock_mode", is_on_progress ? "immediate" : "on_progress"}},
            {{"unlock_mode", is_on_progress ? "on_progress" : "immediate"}});
    }
}

} // namespace coursegate::billing
