#include "handlers/buyer_pages/checkout.hpp"

#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"
#include "handlers/buyer_pages/buyer_network.hpp"
#include "handlers/buyer_pages/catalog_and_product_pages.hpp"
#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/other_currency_options.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "storage/catalog/landing_page_content.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/payments.hpp"
#include "storage/seat_inventory.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/events/name_entered.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/click_tracking.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <limits>
#include <sstream>

namespace coursegate::billing {
namespace {

// Derives the order id from the buyer, the form's nonce and the choice made. A form that is sent twice gives
// one order; a buyer who goes back and chooses differently gets a new order.
base::uuid derive_order_id(const visitor& viewer, const std::string& nonce, const std::string& choice)
{
    const auto hash = base::sha256(base::to_string(viewer.user_id) + "\n" + nonce + "\n" + choice);
    base::uuid out;
    std::copy_n(hash.begin(), out.bytes.size(), out.bytes.begin());
    out.bytes[6] = static_cast<std::uint8_t>((out.bytes[6] & 0x0F) | 0x80); // RFC 9562: version 8, custom
    out.bytes[8] = static_cast<std::uint8_t>((out.bytes[8] & 0x3F) | 0x80);
    return out;
}

// Throws `request_error` naming "email".
order_input build_order_input(const visitor& viewer, const base::uuid& product_id,
    const checkout_fields& checkout, const payment_option& chosen_option)
{
    order_input out;
    out.product_id = product_id;
    out.user_id = viewer.user_id;
    out.currency = chosen_option.price.currency;
    out.code = checkout.code;
    out.expected = chosen_option.price;
    out.payment_method = chosen_option.provider;
    out.terms_version = checkout.terms_version;
    out.shown_renewal_terms = checkout.renewal_terms;
    out.quantity = checkout.quantity;
    out.tracking_tag = checkout.tracking_tag;
    if (!checkout.email->empty() || provider_needs_email(chosen_option.provider))
        out.email = site::validate_email(*checkout.email, "email");
    return out;
}

// web-gateway saves the name to the account. Throws `request_error` naming "full_name".
void save_attendee_name(
    db::transaction& tx, const visitor& viewer, const std::string& full_name, bool is_required)
{
    const events::name_entered event{viewer.user_id, validate_form_line(full_name, "full_name", 100)};
    if (!event.name.empty())
        outbox::add(tx, service, event);
    else if (is_required)
        throw validation_error("full_name", texts::msg("Enter your name."));
}

// Whether the buyer could have chosen automatic renewal for this order.
bool can_order_renew(db::transaction& tx, const order& order, provider_kind method)
{
    return can_renew(method, order.term, order.full_price, order.total) &&
           std::ranges::count(list_renewing_providers(tx, order.seller_id), method) > 0;
}

// Runs no query: in a rush most buyers get this page, and the product's page takes a dozen queries.
http::response sold_out_page(const context& ctx, const visitor& viewer, const base::uuid& product_id,
    const std::string& title, const checkout_fields& checkout)
{
    const nlohmann::json data{{"title", title}, {"product_path", path_of_product(product_id)},
        {"waitlist_path", path_of_product(product_id) + "/waitlist"}, {"quantity", checkout.quantity},
        {"from", checkout.tracking_tag}};
    return to_response(ctx.pages.render_content("sold_out", data, reader_of(viewer)), 422);
}

async::task<void> start_payment(const context& ctx, base::uuid order_id, std::optional<provider_kind> method)
{
    const auto payment = co_await ctx.db.transact(
        [&](db::transaction& tx) { return find_or_create_payment(tx, order_id, method); });
    co_await ctx.payments.poll_payment_now(payment.payment_id);
}

// Redirects to the order's page, which forwards to the provider's page: a form's response may not redirect
// off the site.
async::task<http::response> redirect_to_payment(
    const context& ctx, base::uuid order_id, std::optional<provider_kind> method)
{
    co_await start_payment(ctx, order_id, method);
    co_return http::response::redirect(path_of_purchase(order_id) + "?pay=1");
}

// Replaces the order by an order in another currency; `key` is a payment_option key. The new order's id follows from
// the old id and the key, so after a crash or a double click the same form finds the same new order.
async::task<http::response> pay_in_other_currency(
    const context& ctx, const visitor& viewer, base::uuid order_id, std::string key)
{
    const auto provider = payment_option::from_form_key(key).provider;
    const auto new_id = derive_order_id(viewer, base::to_string(order_id), key);
    const auto placed = co_await ctx.db.transact([&](db::transaction& tx) -> std::optional<order> {
        for (auto& other : other_currency_options(tx, load_own_order(tx, viewer, order_id), viewer)) {
            if (other.option.form_key() != key)
                continue;
            other.replacement.order_id = new_id;
            if (place_order(tx, other.replacement).refusal) // the rollback keeps the old order open
                throw validation_error("payment_method",
                    texts::msg(
                        "This payment method is currently unavailable. Your order is still awaiting payment."));
        }
        return find_order(tx, new_id);
    });
    if (!placed || placed->state != order_state::open) // the page shows the current state
        co_return http::response::redirect(path_of_purchase(placed ? new_id : order_id));
    co_return co_await redirect_to_payment(ctx, new_id, provider);
}

checkout_fields read_checkout_form(site::form& form)
{
    checkout_fields checkout;
    checkout.email = form.text_or("email", "");
    checkout.code = form.text_or("code", "");
    checkout.wants_offers = form.text_or("wants_offers", "") == "on";
    checkout.wants_renewal = form.text_or("renews", "") == "on";
    checkout.full_name = form.text_if_sent("full_name");
    checkout.lesson_id = site::validate_number(
        form.text_or("lesson", "0"), "lesson", 0, std::numeric_limits<std::int64_t>::max());
    checkout.quantity = static_cast<int>(
        site::validate_number(form.text_or("quantity", "1"), "quantity", 1, max_order_quantity));
    checkout.tracking_tag = site::normalize_source_tag(form.text_or("from", ""));
    checkout.amount = form.text_or("amount", "");
    checkout.currency = form.text_or("currency", "");
    checkout.plan = base::find_enum<checkout_plan>(form.text_or("plan", ""));
    checkout.terms_version = form.text_or("terms_version", "");
    std::istringstream terms_list(form.text_or("renewal_terms", ""));
    for (std::string terms_key; std::getline(terms_list, terms_key, ',');)
        checkout.renewal_terms.push_back(terms_key);
    return checkout;
}

std::string_view error_code_of(order_error error)
{
    switch (error) {
    case order_error::price_changed:
    case order_error::no_such_price:
        return "price_changed";
    case order_error::terms_changed:
        return "terms_changed";
    case order_error::bought_already:
        return "bought_already";
    case order_error::quantity_too_large:
        return "quantity_too_large";
    case order_error::sold_out:
        return "sold_out";
    case order_error::cannot_renew:
        return "cannot_renew";
    case order_error::held_too_long:
        return "held_too_long";
    case order_error::blocked:
        return "blocked";
    default:
        return "not_on_sale"; // the request has no promo code
    }
}

} // namespace

// A crash before the order is committed: the buyer can send the form again. A crash after that: the same form
// finds the same order, whose page offers to pay. A crash after the payment row is stored: the payment worker
// calls the provider, and the page shows where to pay.
async::task<http::response> handle_checkout(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto product_id = site::path_uuid(request, "product");
    auto form = site::submitted_form(request);
    // Absent if the buyer has clicked "Apply" for a promo code, and not "Buy".
    const auto option = form.text_if_sent("payment_method");
    const auto nonce = option ? form.text("nonce") : form.text_or("nonce", "");
    // A tip's page and a live stream's card name no unlock mode, so their buyers have not relied on one.
    const auto shown_unlock_mode = form.text_if_sent("unlock_mode");
    auto checkout = read_checkout_form(form);
    form.reject_unread_fields();
    if (!option) // redirect, so that the back button and a reload show the discount again
        co_return http::response::redirect(checkout_path(product_id, checkout));

    const bool needs_sign_in_method = co_await needs_own_sign_in_method(ctx, viewer, product_id);
    if (needs_sign_in_method)
        co_return redirect_to_sign_in_setup(checkout_path(product_id, checkout));

    const auto chosen_option = payment_option::from_form_key(*option);
    const auto order_id = derive_order_id(viewer, nonce,
        *option + (checkout.wants_renewal ? " renews\n" : "\n") +
            title_with_quantity(checkout.code, checkout.quantity));
    checkout.refusal = co_await begin_promo_attempt(ctx, viewer, checkout.code);
    if (checkout.refusal)
        co_return co_await render_product_page(ctx, viewer, product_id, checkout);
    placed_order placed;
    std::optional<std::string> sold_out_title;
    checkout.error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            sold_out_title = title_if_sold_out(tx, product_id, viewer.user_id);
            if (sold_out_title)
                return;
            auto params = build_order_input(viewer, product_id, checkout, chosen_option);
            params.order_id = order_id;
            params.network = buyer_network(ctx, request);
            if (checkout.wants_renewal)
                params.renewal_consent = renewal_consent_text(site::page_translator(ctx.pages, viewer));
            placed = place_order(tx, params);
            if (placed.refusal)
                return;
            // The exception rolls the order back.
            if (shown_unlock_mode && *shown_unlock_mode != base::name_of(placed.order.unlock_mode))
                throw validation_error("unlock_mode",
                    texts::msg(
                        "The seller has changed how videos unlock. Review the new terms before you buy."));
            if (checkout.full_name)
                save_attendee_name(tx, viewer, *checkout.full_name, placed.order.is_free());
            if (checkout.lesson_id != 0)
                record_referring_lesson(tx, params.order_id, checkout.lesson_id);
            if (checkout.wants_offers)
                record_marketing_consent(tx, params.order_id,
                    ctx.pages.text(viewer.language,
                        texts::msg("I agree to receive offers and discounts by email from this seller")));
        }));
    co_await end_promo_attempt(ctx, viewer, checkout.code, placed.refusal);
    if (sold_out_title)
        co_return sold_out_page(ctx, viewer, product_id, *sold_out_title, checkout);
    if (!checkout.error.empty())
        co_return co_await render_product_page(ctx, viewer, product_id, checkout);
    // The page did not show the discount yet.
    if (placed.refusal == order_error::price_changed && !checkout.code.empty())
        co_return http::response::redirect(checkout_path(product_id, checkout));
    if (placed.refusal) {
        checkout.refusal = placed.refusal;
        co_return co_await render_product_page(ctx, viewer, product_id, checkout);
    }
    if (placed.order.state != order_state::open || option->starts_with(' ')) // the key names no provider
        co_return http::response::redirect(path_of_purchase(placed.order.order_id));
    if (!placed.payment_id) // the form was sent twice
        co_return co_await redirect_to_payment(ctx, placed.order.order_id, chosen_option.provider);
    co_await ctx.payments.poll_payment_now(*placed.payment_id);
    co_return http::response::redirect(path_of_purchase(placed.order.order_id) + "?pay=1");
}

async::task<http::response> redirect_to_product(const context&, http::request& request, const visitor&)
{
    co_return http::response::redirect(
        checkout_path(site::path_uuid(request, "product"), parse_checkout_query(request)));
}

// A crash leaves at most a payment in the state `pending`, which the order's page shows.
async::task<http::response> handle_pay_order(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    auto form = site::submitted_form(request);
    const auto choice = form.text("payment_method");
    const auto method = base::find_enum<provider_kind>(choice);
    form.reject_unread_fields();
    const auto product_id = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return load_own_order(tx, viewer, order_id).product_id; });
    const bool needs_sign_in_method = co_await needs_own_sign_in_method(ctx, viewer, product_id);
    if (needs_sign_in_method)
        co_return redirect_to_sign_in_setup(path_of_purchase(order_id));
    if (choice.find(' ') != choice.npos) // a payment_option key, which names a currency too
        co_return co_await pay_in_other_currency(ctx, viewer, order_id, choice);
    const auto state = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto order = load_own_order(tx, viewer, order_id);
        if (order.email.empty() && provider_needs_email(method))
            set_order_email_if_missing(tx, order_id, viewer.email);
        if (order.state != order_state::open || order.total.parts > 0)
            return order.state;
        settle_order(tx, order_id); // the buyer takes a free waitlist offer
        return order_state::paid;
    });
    if (state != order_state::open)
        co_return http::response::redirect(path_of_purchase(order_id));
    co_return co_await redirect_to_payment(ctx, order_id, method);
}

// A crash at any point: a retry with the same Idempotency-Key finds the same order, and finds or creates its
// payment.
async::task<http::response> buy_product_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    order_input params;
    params.network = buyer_network(ctx, request);
    params.product_id = site::validate_uuid(body.text("product_id"), "product_id");
    const auto method_name = body.optional_text("payment_method").value_or("");
    const auto method = base::find_enum<provider_kind>(method_name);
    const auto order_currency = validate_currency(body.text("currency"), "currency");
    params.expected = parse_money(body.text("amount"), order_currency);
    if (!params.expected)
        throw site::invalid("amount", "Enter an amount such as 1500 or 1500.50.");
    if (method_name.empty() && params.expected->parts > 0)
        throw site::invalid("payment_method", "A payment method is required unless the price is 0.");
    params.quantity = body.optional_integer("quantity", 1, max_order_quantity).value_or(1);
    params.tracking_tag = site::normalize_source_tag(body.optional_text("from").value_or(""));
    const auto expected_unlock_mode = body.optional_choice<unlock_mode>("unlock_mode");
    const bool renews = body.optional_flag("renews").value_or(false);
    const auto period_name = body.optional_text("term");
    const auto period = base::find_enum<term>(period_name.value_or(""));
    if (renews ? !period || !is_renewable_term(*period) : period_name.has_value())
        throw site::invalid("term", "Send month or year together with renews, and omit it otherwise.");
    params.terms_version = body.optional_text("terms_version");
    body.reject_unread_fields();
    if (renews) {
        params.shown_renewal_terms = {renewal_terms_key(*period, *params.expected)};
        params.payment_method = method;
        params.renewal_consent = renewal_consent_text(site::page_translator(ctx.pages, viewer));
    }
    const auto idempotency_key = request.headers.get("Idempotency-Key");
    params.order_id = idempotency_key
                          ? derive_order_id(viewer, *idempotency_key,
                                title_with_quantity(method_name + (renews ? " renews" : ""), params.quantity))
                          : base::new_uuid();
    params.user_id = viewer.user_id;
    params.email = viewer.email;
    params.currency = order_currency;

    bool is_renewable = false;
    const auto placed = co_await ctx.db.transact([&](db::transaction& tx) {
        auto out = place_order(tx, params);
        is_renewable = !out.refusal && (renews || (method && can_order_renew(tx, out.order, *method)));
        if (!out.refusal && expected_unlock_mode &&
            *expected_unlock_mode != out.order.unlock_mode) // the exception rolls the order back
            throw site::request_error(site::error_kind::conflict, "unlock_mode_changed",
                "The seller has changed how videos unlock.", "unlock_mode");
        return out;
    });
    if (placed.refusal == order_error::too_many_orders)
        co_return http::response::error(
            429, std::string(site::slug::too_many_requests), "Too many new orders. Try again in an hour.");
    if (placed.refusal)
        throw site::request_error(site::error_kind::conflict, error_code_of(*placed.refusal),
            "The product cannot be purchased with these options, or the user already owns it.");
    const auto order_id = placed.order.order_id;
    if (placed.order.state == order_state::open)
        co_await start_payment(ctx, order_id, method);
    const auto payments =
        co_await ctx.db.read_once([&](db::transaction& tx) { return list_order_payments(tx, order_id); });
    const nlohmann::json out{{"order_id", base::to_string(order_id)}, {"number", placed.order.number},
        {"title", placed.order.title}, {"path", path_of_purchase(order_id)},
        {"state", base::api_name_of(placed.order.state)}, {"quantity", placed.order.quantity},
        {"can_renew", is_renewable},
        {"unlock_description",
            unlock_mode_text(site::page_translator(ctx.pages, viewer), placed.order.unlock_mode)},
        {"held_until", placed.order.holds_seats && placed.order.state == order_state::open
                           ? nlohmann::json(base::to_iso8601(placed.order.expires_at))
                           : nlohmann::json()},
        {"pay_url", payments.empty() ? std::string() : payments.front().pay_url}};
    co_return http::response::json(201, out);
}

} // namespace coursegate::billing
