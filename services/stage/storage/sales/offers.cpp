#include "storage/sales/offers.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/listings_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::stage {
namespace {

constexpr int max_stored_offers = 200; // of a show

constexpr db::statement select_offer_card{
    "stage.select_offer_card", "select coalesce(stage.current_offer($1), 'null')::text as card"};

constexpr db::statement select_redundant_paths{"stage.select_redundant_paths",
    "select '/shop/' || product_id as path from billing.v_redundant_products where user_id = $1"};

constexpr db::statement select_offerable{"stage.select_offerable", R"(
    select product_id, coalesce(w.title, o.title) as title, coalesce($2 = any (w.whole_courses), false) as is_whole_course,
      o.title is not null as is_shown, w.title is not null as is_on_sale
    from (select product_id, title, courses, whole_courses, created_at from billing.v_storefront
      where seller_id = (select seller_id from billing.v_seller_courses where course_id = $2)) w
    full join (select product_id, title from stage.offers where show_id = $1 and hidden_at is null) o using (product_id)
    order by 3 desc, $2 = any (w.courses) desc nulls last, cardinality(w.courses), w.created_at, product_id)"};

// Hides the current offer, and deletes the oldest hidden ones, so that a show keeps at most $2 with its next offer.
constexpr db::statement update_offer_hidden{"stage.update_offer_hidden", R"(
    with dropped as (delete from stage.offers where offer_id in (select offer_id from stage.offers
      where show_id = $1 and hidden_at is not null order by offer_id desc offset $2::int - 2))
    update stage.offers set hidden_at = clock_timestamp() where show_id = $1 and hidden_at is null)"};

constexpr db::statement select_code_state{"stage.select_code_state", R"(
    select coalesce((select case when stage.is_code_pending(o) then 'pending' else 'set' end from stage.offers o
      where show_id = $1 and hidden_at is null and code_id is not null), 'none') as state)"};

// Returns a row if the shown offer already has this product and discount, so that a resent form creates no second code.
// $4 is null unless a new code is asked for.
constexpr db::statement select_same_offer{"stage.select_same_offer", R"(
    select from stage.offers where show_id = $1 and hidden_at is null and product_id = $2 and case when $4::int is null
      then code_id is not distinct from $3::uuid else (percent, minutes) = ($4, $5::int) and until > now() end)"};

// The deadline is rounded up to a whole minute, because the page without JavaScript shows no seconds.
constexpr db::statement insert_offer{"stage.insert_offer", R"(
    insert into stage.offers (show_id, product_id, title, shown_at, code_id, code, percent, minutes, until, requested_by)
    values ($1, $2, $3, clock_timestamp(), $4, $5, $6, $7::int,
      date_trunc('minute', now()) + make_interval(mins => $7::int + 1), $8))"};

constexpr db::statement select_stream_orders{
    "stage.select_stream_orders", "select * from stage.stream_orders($1) order by paid_at desc, order_id"};

} // namespace

nlohmann::json load_current_offer(db::transaction& tx, const base::uuid& show_id)
{
    return nlohmann::json::parse(db::get<std::string>(tx.exec(select_offer_card, show_id)[0], "card"));
}

std::vector<std::string> redundant_product_paths(db::transaction& tx, const base::uuid& user_id)
{
    return db::column<std::string>(tx.exec(select_redundant_paths, user_id), "path");
}

std::vector<offerable_product> offerable_products(db::transaction& tx, const stream& stream)
{
    return db::read_all<offerable_product>(tx.exec(select_offerable, stream.show_id, stream.course_id));
}

promo_code_state offer_code_state(db::transaction& tx, const base::uuid& show_id)
{
    return db::get<promo_code_state>(tx.exec(select_code_state, show_id)[0], "state");
}

void show_offer(db::transaction& tx, const site::visitor& viewer, const site::actor& by, const stream& stream,
    const base::uuid& product_id, const offer_discount& discount)
{
    const auto all = offerable_products(tx, stream);
    const auto chosen = std::ranges::find(all, product_id, &offerable_product::product_id);
    if (chosen == all.end() || !chosen->is_on_sale)
        throw site::validation_error(
            "product_id", texts::msg("This product is not currently sold by the seller of this course."));
    authorize_discount(tx, viewer, stream, product_id, discount);
    if (!tx.exec(select_same_offer, stream.show_id, product_id, discount.code_id, discount.percent,
               discount.minutes)
            .empty())
        return;
    auto code_id = discount.code_id;
    std::optional<std::string> code, requested_by;
    if (discount.percent) {
        code_id = base::new_uuid();
        // The last eight digits of the id are random. billing converts them to upper case.
        code = "LIVE-" + base::to_string(*code_id).substr(28);
        requested_by = by.name();
        outbox::add(tx, "stage", events::listings_changed{stream.course_id});
    }
    tx.exec(update_offer_hidden, stream.show_id, max_stored_offers);
    tx.exec(insert_offer, stream.show_id, product_id, chosen->title, code_id, code, discount.percent,
        discount.minutes, requested_by);
    site::write_audit(
        tx, "stage", by, "stream.show_offer", stream.audit_target(), nullptr, {{"title", chosen->title}});
}

void hide_offer(db::transaction& tx, const site::actor& by, const stream& stream)
{
    if (tx.exec(update_offer_hidden, stream.show_id, max_stored_offers).affected_rows() > 0)
        site::write_audit(
            tx, "stage", by, "stream.hide_offer", stream.audit_target(), nullptr, {{"title", stream.title}});
}

std::vector<stream_order> list_stream_orders(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_all<stream_order>(tx.exec(select_stream_orders, show_id));
}

} // namespace coursegate::stage
