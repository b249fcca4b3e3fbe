// Order creation: place_order, quote_order and gift_product.
//
// A seller's new orders wait for each other, which gives order numbers without gaps. The same lock guards capacity. All
// other checks come before that lock, so an order that awaits payment holds it for five to eight round trips. A free
// order is also settled under it.
#include "domain/input_checks.hpp"
#include "domain/payment_limits.hpp"
#include "domain/promo_code_pricing.hpp"
#include "domain/renewal_decision.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/payments.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/shop_quotas.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(
    promo_terms, (), (percent, applies_to_product, is_active, uses_left, uses_left_for_buyer))

namespace {

// A rate limit, because each order may create a payment at the seller's provider.
constexpr std::int64_t max_unpaid_orders_per_hour = 20;
// A rate limit for free orders, which a seller could place without end with a code of 100 %.
constexpr std::int64_t max_free_orders_per_hour = 50;

// Advisory locks, because a buyer's first order has no row to lock yet. The mailbox's lock makes its accounts count
// each other's orders, and the account's lock holds across a change of address.
constexpr db::statement lock_buyer{"billing.lock_buyer", R"(
    select pg_advisory_xact_lock(hashtextextended(
        'billing.mailbox/' || (select mailbox_id from accounts.v_mailboxes where user_id = $1), 0)),
      pg_advisory_xact_lock(hashtextextended('billing.buyer/' || $1::uuid, 0)))"};

// An order with a ledger entry has received part of its money, so it is not replaced.
constexpr db::statement expire_older{"billing.expire_older", R"(
    update billing.orders o set state = $4, expires_at = now()
    where user_id = $1 and product_id = $2 and state = any ($3) and period is null
      and not exists (select from billing.ledger l where l.order_id = o.order_id)
    returning order_id)"};

// The code that was entered, and the codes of buyer $3's open orders. Locks them in id order, so two buyers who swap
// codes do not deadlock.
constexpr db::statement lock_codes{"billing.lock_codes", R"(
    select from billing.promo_codes where code_id in (
      select code_id from billing.promo_codes join billing.products p using (seller_id) where p.product_id = $1 and code = $2
      union select code_id from billing.orders where user_id = $3 and state = 'open')
    order by code_id for no key update)"};

// `terms` is the order's copy of the product's fields, read together with the price.
constexpr db::statement select_offer{"billing.select_offer", R"(
    select state = 'on_sale' and not g.is_paused as is_on_sale,
      coalesce(until <= now(), false) or billing.is_off_sale($1, $2, $3) as has_ended,
      contents = '[]' as is_empty, allows_custom_amount, seller_id,
      (select min(amount) from billing.prices where product_id = $1 and (currency = $3 or amount = 0)) as price,
      (billing.quantity_limit($1, $2)).max_count as max_quantity,
      jsonb_build_object('seller_id', seller_id, 'title', title, 'term', term, 'days', days, 'until', until,
        'contents', contents) as terms, case when $4 then billing.terms_version($1) else '' end as terms_version,
      not exists (select from billing.unowned_contents($2, contents, p.until, w.progress_gated_course_ids)) as is_owned,
      (select bool_and(billing.is_part_blocked($2, part)) is true from jsonb_array_elements(contents) part)
        or billing.has_closed_course($2, contents) as is_blocked
    from billing.products p, billing.product_unlock_mode($1) w, billing.product_goods($1) g, billing.current_contents($1) contents
    where product_id = $1)"};

// A use counts as free if the order that holds it would be replaced by the new order (expire_older), or if the
// buyer may take it over (end_stale_hold). `offset 0` (decision 109) keeps the planner from reading all orders of a
// popular code.
// A code without a product_id applies to every product.
constexpr db::statement select_usable_code{"billing.select_usable_code", R"(
    select c.code_id, coalesce(c.percent, 0) as percent, c.amount, c.currency,
      c.is_enabled and coalesce(c.until > now(), true) as is_active, coalesce(c.product_id = $1, true) as applies_to_product,
      c.max_redemptions - c.redemption_count + uses.replaced + case when c.redemption_count >= c.max_redemptions then (
        select count(*) from billing.stale_code_holds h where h.code_id = c.code_id and h.user_id <> $2
          and h.unpaid_orders > (select count(*) from billing.orders_of_person($2) where code_id = c.code_id and paid_at is null))
        else 0 end as uses_left,
      c.max_per_person - uses.kept as uses_left_for_buyer, (c.redemption_count >= c.max_redemptions) is true as is_full
    from billing.products p join billing.promo_codes c using (seller_id), lateral (
      select count(*) filter (where is_replaced) as replaced, count(*) filter (where not is_replaced) as kept
      from (select o.state = 'open' and o.product_id = $1 and o.user_id = $2
              and not exists (select from billing.ledger l where l.order_id = o.order_id) as is_replaced
            from (select * from billing.orders_of_person($2) offset 0) o
            where o.code_id = c.code_id and o.reserves_promo_code) held) uses
    where p.product_id = $1 and c.code = $3)"};

constexpr db::statement select_is_full{"billing.select_is_full",
    "select from billing.promo_codes where code_id = $1 and redemption_count >= max_redemptions"};

// Ends the payment window of one order that has held a use for too long; expire_orders() closes that order. Only a
// buyer with fewer unpaid orders takes a use over, so hoarders can't take it back. The code is locked already, and
// orders are locked before codes elsewhere: hence "skip locked".
constexpr db::statement end_stale_hold{"billing.end_stale_hold", R"(
    update billing.orders set expires_at = least(expires_at, now()) where order_id = (
      select o.order_id from billing.orders o join billing.stale_code_holds h using (order_id)
      where h.code_id = $1 and h.user_id <> $2 and o.state = 'open' and o.reserves_promo_code
        and h.unpaid_orders > (select count(*) from billing.orders_of_person($2) where code_id = $1 and paid_at is null)
      order by h.unpaid_orders desc, h.created_at limit 1 for no key update of o skip locked)
    returning order_id)"};

// $1 buyer, $2 product, $3 quantity
constexpr db::statement select_buyer_history{"billing.select_buyer_history", R"(
    select count(*) filter (where is_recent and paid_at is null) as unpaid_in_last_hour,
      count(*) filter (where is_recent and total = 0 and granted_free_by is null) as free_in_last_hour,
      bool_or(user_id = $1 and state = 'open') is true as has_open_order,
      case when bool_or(holds_seats and paid_at is null) then billing.is_hoarding($2, $1, $3) else false end as is_hoarding
    from (select *, created_at > now() - interval '1 hour' as is_recent from billing.orders_of_person($1)) o)"};

constexpr db::statement select_placed_order{"billing.select_placed_order", R"(
    select o.*, (select code from billing.promo_codes where code_id = o.code_id),
      (select payment_id from billing.payments p where p.order_id = $1) as first_payment_id
    from billing.orders o where order_id = $1)"};

constexpr db::statement insert_order{"billing.insert_order", R"(
    insert into billing.orders (order_id, product_id, user_id, email, currency, full_price, total, code_id, reserves_promo_code,
      granted_free_by, holds_seats, expires_at, quantity, tracking_tag, seller_id, title, term, days, until, contents,
      mailbox_id, network, renewal_consent, terms_version, has_separate_email)
    select $1, $2, $3, $4, $5, $6, $7, $8::uuid, $8::uuid is not null, $9, $13,
      now() + case when $13 then interval '10 minutes' else interval '30 minutes' end, $11, $12, terms.*,
      (select mailbox_id from accounts.v_mailboxes where user_id = $3), case when $13 then $14::text end, $15, $16,
      $4 <> '' and not exists (select from accounts.v_emails where user_id = $3 and lower(email) = lower($4))
    from jsonb_to_record($10) as terms(seller_id uuid, title text, term text, days int, until timestamptz, contents jsonb)
    on conflict (order_id) do nothing)"};

constexpr db::statement claim_code_use{"billing.claim_code_use",
    "update billing.promo_codes set redemption_count = redemption_count + 1 where code_id = $1"};

// An address that another author entered may lead to that author. The account that the giver created for the person
// takes priority: it reveals nothing to the giver, and the gift follows when the person verifies the address.
constexpr db::statement select_gift_recipient{"billing.select_gift_recipient", R"(
    select user_id, email from accounts.v_emails where user_id = $1
      or (lower(email) = lower($2) and (written_by is null or written_by = $3))
    order by (user_id = $1) desc, made_by is distinct from $3, has_duplicate_email limit 1)"};

// A product as it is offered to one buyer. The defaults describe a product that does not exist.
struct product_offer
{
    bool is_on_sale = false;
    bool has_ended = false;
    bool is_empty = true;
    bool is_owned = false;
    bool is_blocked = false;
    bool allows_custom_amount = false;
    base::uuid seller_id{};
    std::optional<std::int64_t> price; // in the buyer's currency
    int max_quantity = 1;              // by the limits of an order and of a person
    // The seats that the buyer can order; nothing: unlimited. Not set by load_product_offer().
    std::optional<int> seats{};
    std::string terms; // JSON
    std::string terms_version;
};
BOOST_DESCRIBE_STRUCT(product_offer, (),
    (is_on_sale, has_ended, is_empty, is_owned, is_blocked, allows_custom_amount, seller_id, price,
        max_quantity, terms, terms_version))

// What the earlier orders of all the buyer's accounts mean for a new one.
struct buyer_history
{
    std::int64_t unpaid_in_last_hour = 0;
    std::int64_t free_in_last_hour = 0;
    bool has_open_order = false; // in this account
    bool is_hoarding = false;
};
BOOST_DESCRIBE_STRUCT(
    buyer_history, (), (unpaid_in_last_hour, free_in_last_hour, has_open_order, is_hoarding))

product_offer load_product_offer(db::transaction& tx, const order_input& input, bool with_version = false)
{
    return db::read_first<product_offer>(
        tx.exec(select_offer, input.product_id, input.user_id, to_string(input.currency), with_version))
        .value_or(product_offer{});
}

void apply_code_to_quote(db::transaction& tx, const order_input& input, quote& price)
{
    const auto found =
        tx.exec(select_usable_code, input.product_id, input.user_id, normalize_promo_code(input.code));
    if (found.empty()) {
        price.refusal = order_error::no_such_code;
        return;
    }
    const auto row = found[0];
    auto code = db::read<promo_terms>(row);
    code.amount_off = read_money(row, "amount", "currency");
    const auto [refusal, total] = apply_promo_code(price.full_price, code, input.quantity);
    price = {refusal, price.full_price, total, db::get<base::uuid>(row, "code_id"),
        input.quantity > 1 && discounts_one_item_only(code), db::get<bool>(row, "is_full")};
}

// The buyer's own amount, if the chosen payment method accepts it.
quote quote_custom_amount(db::transaction& tx, const order_input& input, const product_offer& offer)
{
    const auto amount = input.expected.value_or(money{0, input.currency});
    const auto options = list_payment_methods(tx, offer.seller_id, input.user_id, amount);
    quote out{std::nullopt, amount, amount};
    if (amount.parts <= 0 || amount.parts > max_custom_amount(amount.currency).parts ||
        !input.payment_method || std::ranges::count(options, *input.payment_method) == 0)
        out.refusal = order_error::no_such_price;
    else if (!normalize_promo_code(input.code).empty())
        out.refusal = order_error::code_not_applicable;
    else if (input.quantity > 1)
        out.refusal = order_error::quantity_too_large;
    return out;
}

quote quote_price(db::transaction& tx, const order_input& input, const product_offer& offer)
{
    if (!offer.is_on_sale || offer.has_ended)
        return {order_error::not_on_sale, {0, input.currency}, {0, input.currency}};
    if (offer.allows_custom_amount)
        return quote_custom_amount(tx, input, offer);
    if (!offer.price)
        return {order_error::no_such_price, {0, input.currency}, {0, input.currency}};
    const money full_price{*offer.price * input.quantity, input.currency};
    quote out{std::nullopt, full_price, full_price};
    if (!normalize_promo_code(input.code).empty() && full_price.parts > 0)
        apply_code_to_quote(tx, input, out);
    if (offer.is_owned || offer.max_quantity == 0)
        out.refusal = order_error::bought_already;
    else if (offer.is_blocked)
        out.refusal = order_error::blocked;
    else if (input.quantity > offer.max_quantity)
        out.refusal = order_error::quantity_too_large;
    else if (!out.refusal && input.expected && *input.expected != out.total)
        out.refusal = order_error::price_changed;
    return out;
}

// Expires the buyer's unpaid orders of the same product.
void expire_older_unpaid_orders(db::transaction& tx, const order_input& input)
{
    const auto [from, to] = transition_for(order_trigger::timed_out);
    const auto expired = read_order_ids(tx.exec(expire_older, input.user_id, input.product_id, from, to));
    release_promo_uses(tx, expired);
    schedule_closing_payments(tx, expired);
}

bool lacks_seats(const product_offer& offer, const order_input& input)
{
    return offer.seats && *offer.seats < input.quantity;
}

// Makes sure that the locked code has a use left, if need be by taking over an unpaid order's use. False: no use is left.
bool reserve_promo_use(db::transaction& tx, const base::uuid& code_id, const base::uuid& user_id)
{
    if (tx.exec(select_is_full, code_id).empty())
        return true;
    const auto ended = read_order_ids(tx.exec(end_stale_hold, code_id, user_id));
    release_promo_uses(tx, ended);
    return !ended.empty();
}

// The limits on a buyer's own orders.
std::optional<order_error> check_order_rate_limit(const buyer_history& history, const quote& price)
{
    if (history.unpaid_in_last_hour >= max_unpaid_orders_per_hour ||
        (price.total.parts == 0 && history.free_in_last_hour >= max_free_orders_per_hour))
        return order_error::too_many_orders;
    if (price.total.parts > 0 && history.is_hoarding)
        return order_error::held_too_long;
    return std::nullopt;
}

// Returns why this purchase cannot renew, if it cannot.
// A subscription in Stars lasts Telegram's 30 days instead of a calendar month.
std::optional<order_error> apply_renewal_terms(
    db::transaction& tx, const order_input& input, product_offer& offer, const quote& price)
{
    auto terms = nlohmann::json::parse(offer.terms);
    const auto length = base::find_enum<term>(terms.value("term", "")).value();
    if (!input.payment_method || !can_renew(*input.payment_method, length, price.full_price, price.total) ||
        std::ranges::count(list_renewing_providers(tx, offer.seller_id), *input.payment_method) == 0)
        return order_error::cannot_renew;
    if (std::ranges::count(input.shown_renewal_terms, renewal_terms_key(length, price.full_price)) == 0)
        return order_error::terms_changed;
    if (price.total.currency == currency::stars) {
        terms.update({{"term", "days"}, {"days", star_period.count()}});
        offer.terms = terms.dump();
    }
    return std::nullopt;
}

// Everything that refuses an order, except a lack of seats or of a code's uses. It may adapt the terms in `offer`.
std::optional<order_error> check_order(db::transaction& tx, const order_input& input, product_offer& offer,
    const quote& price, const buyer_history& history)
{
    if (price.refusal)
        return price.refusal;
    if (input.terms_version && *input.terms_version != offer.terms_version)
        return order_error::terms_changed;
    if (const auto refusal =
            input.renewal_consent ? apply_renewal_terms(tx, input, offer, price) : std::nullopt)
        return refusal;
    return input.is_offer ? std::nullopt : check_order_rate_limit(history, price);
}

// "Sold out" takes precedence over other errors, because correcting those would not help the buyer.
bool is_sold_out(db::transaction& tx, const order_input& input, const product_offer& offer)
{
    return offer.is_on_sale && !offer.has_ended && !offer.is_owned && offer.max_quantity > 0 &&
           available_seats(tx, input.product_id, input.user_id).value_or(input.quantity) < input.quantity;
}

// False: the id belongs to another order. An order that costs nothing is paid at once, unless it is an offer.
bool create_order(db::transaction& tx, const order_input& input, const product_offer& offer,
    const quote& price, const std::optional<std::string>& granted_free_by = {},
    const events::cause& cause = {})
{
    const auto inserted = tx.exec(insert_order, input.order_id, input.product_id, input.user_id, input.email,
        to_string(price.total.currency), price.full_price.parts, price.total.parts, price.code_id,
        granted_free_by, offer.terms, input.quantity, input.tracking_tag, offer.seats.has_value(),
        input.network, input.renewal_consent, offer.terms_version);
    if (inserted.affected_rows() == 0)
        return false;
    if (price.code_id)
        tx.exec_deferred(claim_code_use, *price.code_id);
    if (price.total.parts == 0 && !input.is_offer)
        settle_order(tx, input.order_id, cause);
    return true;
}

} // namespace

std::string renewal_terms_key(billing::term term, const money& price)
{
    return std::string(base::name_of(term)) + " " + std::string(to_string(price.currency)) + " " +
           std::to_string(price.parts);
}

void lock_buyer_and_orders(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec_deferred(lock_buyer, user_id);
    lock_buyer_orders(tx, user_id);
}

placed_order place_order(db::transaction& tx, const order_input& input)
{
    prefer_index_scans(tx);
    lock_buyer_and_orders(tx, input.user_id);
    if (const auto existing = find_order(tx, input.order_id)) {
        if (existing->user_id != input.user_id || existing->product_id != input.product_id)
            return {order_error::another_order};
        return {std::nullopt, *existing};
    }

    auto offer = load_product_offer(tx, input, /*with_version=*/true);
    const auto history = db::read<buyer_history>(
        tx.exec(select_buyer_history, input.user_id, input.product_id, input.quantity)[0]);

    // From here on other buyers may wait: for the code's lock, and then for the seller's.
    if (const auto code = normalize_promo_code(input.code); !code.empty() || history.has_open_order)
        tx.exec_deferred(lock_codes, input.product_id, code, input.user_id);
    const auto price = quote_price(tx, input, offer);
    if (const auto refusal = check_order(tx, input, offer, price, history))
        return {is_sold_out(tx, input, offer) ? order_error::sold_out : refusal};
    offer.seats =
        (input.is_offer ? lock_available_seats : lock_unreserved_seats)(tx, input.product_id, input.user_id);
    if (lacks_seats(offer, input))
        return {order_error::sold_out};
    if (history.has_open_order) // only now: a rejected buyer keeps the seats that the buyer holds
        expire_older_unpaid_orders(tx, input);
    if (price.is_code_full && !reserve_promo_use(tx, *price.code_id, input.user_id))
        return {order_error::code_sold_out};
    if (!create_order(tx, input, offer, price))
        return {order_error::another_order};

    if (input.payment_method && is_within_limits(*input.payment_method, price.total))
        create_first_payment(tx, input.order_id, *input.payment_method);
    const auto placed = tx.exec(select_placed_order, input.order_id);
    return {std::nullopt, read_order(placed[0]), db::get_optional<base::uuid>(placed[0], "first_payment_id")};
}

quote quote_order(db::transaction& tx, const order_input& params)
{
    return quote_price(tx, params, load_product_offer(tx, params));
}

order gift_product(db::transaction& tx, const site::actor& by, const order_input& params)
{
    const auto recipient = tx.exec(select_gift_recipient, params.user_id, params.email, by.principal);
    if (recipient.empty())
        throw validation_error(
            "email", texts::msg("No account uses this email address yet. Ask the buyer to sign in first."));
    auto input = params;
    input.user_id = db::get<base::uuid>(recipient[0], "user_id");
    input.email = db::get<std::string>(recipient[0], "email");
    lock_buyer_and_orders(tx, input.user_id);
    auto offer = load_product_offer(tx, input);
    if (offer.is_empty || offer.allows_custom_amount)
        throw site::not_found("The product does not exist or has no content.", "product");
    if (offer.has_ended)
        throw site::validation_error("product", texts::msg("The access period of this product has ended."));
    if (offer.is_owned) {
        site::request_error owned(site::error_kind::conflict, site::slug::duplicate,
            std::string(texts::msg("This user already owns the product.")), "email");
        owned.set_user_message({owned.message()});
        throw site::request_error(owned);
    }

    check_gift_quota(tx, input.product_id);
    tx.exec_deferred(lock_codes, input.product_id, /*code*/ "", input.user_id);
    offer.seats = lock_available_seats(tx, input.product_id, input.user_id);
    if (lacks_seats(offer, input))
        throw validation_error(
            "product", texts::msg("No seats are left, and a gift also needs a seat. Add seats first."));
    create_order(tx, input, offer, /*price=*/{}, by.name(), site::cause_of(by));
    auto out = load_order_for_update(tx, input.order_id);
    site::write_audit(tx, service, by, "order.grant_free",
        seller_audit_target(tx, out.seller_id, "order/" + std::to_string(out.number)), nullptr,
        {{"title", out.title}, {"to", "user/" + base::to_string(out.user_id)}});
    return out;
}

} // namespace coursegate::billing
