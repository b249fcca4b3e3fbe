#include "handlers/buyer_pages/order_pages.hpp"

#include "domain/provider_reasons.hpp"
#include "domain/purchase_status.hpp"
#include "domain/quantity_proration.hpp"
#include "domain/settlement_decision.hpp"
#include "handlers/buyer_pages/catalog_and_product_pages.hpp"
#include "handlers/buyer_pages/other_currency_options.hpp"
#include "handlers/buyer_pages/paid_order_sections.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/buyer_pages/product_page_data.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/buyer_pages/waitlist.hpp"
#include "storage/catalog/storefront_queries.hpp"
#include "storage/catalog/unlock_modes.hpp"
#include "storage/orders/duplicate_purchases.hpp"
#include "storage/payment_method_change.hpp"
#include "storage/payments.hpp"
#include "storage/permissions/cross_author_privacy_checks.hpp"
#include "storage/products.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/reports/sales_figures.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/page_part.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace coursegate::billing {
namespace {

using texts::msg;

// How the buyer has come to the order's page.
enum class checkout_return
{
    other,
    back,      // perhaps from the provider's page, which does not say what the buyer did there
    cancelled, // Stripe or Telegram says that the buyer left without paying
};

struct purchase_view
{
    billing::order order;
    paid_order_view paid_sections;
    money remaining; // to be paid
    std::vector<payment> payments;
    std::vector<refund> refunds;
    std::vector<provider_kind> payment_methods; // for the amount still due
    std::vector<currency_option> in_other_currencies;
    checkout_return return_kind = checkout_return::other;
    std::optional<billing::product> product;
    order_contents contents;
    std::vector<item_description> items;
    std::optional<seller> sold_by;
    std::string stream_path; // of the stream whose offer led here
    bool is_owned = false;   // the buyer owns the same through another order
    bool is_event_cancelled = false;
    std::optional<missing_enrollment> to_enrol;
    std::vector<waitlist_entry> waitlist_entries;  // for the same product
    std::vector<provider_kind> in_test_mode;       // read for staff only
    std::optional<subscription> subscribed;        // the order's subscription
    std::vector<provider_kind> renewing_providers; // read for an open order with the buyer's consent

    // The buyer has opened the next period's order to change the payment method.
    bool is_method_change() const
    {
        return order.state == order_state::open && subscribed &&
               subscribed->state == subscription_state::active && subscribed->renews_at > base::now();
    }
    // The order of a renewal stays open for its whole period, unless the subscription ends.
    base::time_point due_by() const
    {
        if (is_method_change())
            return subscribed->renews_at;
        return subscribed ? subscribed->grace_ends_at.value_or(order.expires_at) : order.expires_at;
    }

    bool allows_custom_amount() const { return product && product->allows_custom_amount; }
    purchase_status current_status() const
    {
        purchase_state state;
        state.order = order.state;
        if (!payments.empty())
            state.last = payments.front().state;
        state.is_partially_paid = remaining.parts > 0 && remaining != order.total;
        state.is_term_over = order.ends_at && *order.ends_at <= base::now();
        state.is_owned = is_owned;
        return purchase_status_of(state);
    }
    // Whether the buyer may just have paid on the provider's page. An order that has expired meanwhile may still have
    // been paid.
    bool may_have_paid() const
    {
        return !payments.empty() && payments.front().state == payment_state::open &&
               !payments.front().pay_url.empty() && base::now() < order.expires_at + std::chrono::hours(1);
    }
    // The provider has taken unusually long to return its payment page.
    bool is_provider_slow() const
    {
        return current_status() == purchase_status::preparing && !payments.front().is_automatic &&
               base::now() - payments.front().created_at > std::chrono::seconds(10);
    }
};

purchase_view load_purchase_view(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    purchase_view out;
    out.order = load_own_order(tx, viewer, order_id);
    out.paid_sections = load_paid_order_view(tx, out.order);
    out.remaining = amount_due(tx, out.order);
    out.payments = list_order_payments(tx, order_id);
    out.refunds = list_order_refunds(tx, order_id);
    const bool is_allowed = !viewer.is_in_mini_app() || out.order.total.currency == currency::stars;
    if (out.order.state == order_state::open && is_allowed)
        out.payment_methods = list_payment_methods(tx, out.order.seller_id, viewer.user_id, out.remaining);
    if (!viewer.roles.empty())
        out.in_test_mode = providers_in_test_mode(tx, out.order.seller_id);
    if (out.order.holds_seats)
        std::erase_if(out.payment_methods, is_slow_payment_method);
    out.in_other_currencies = other_currency_options(tx, out.order, viewer);
    if (out.order.email.empty() && viewer.email.empty())
        std::erase_if(out.payment_methods, provider_needs_email);
    out.product = find_product(tx, out.order.product_id);
    if (out.product && !out.product->listing_path.empty() && !out.product->event_starts_at)
        out.is_event_cancelled = is_event_cancelled(tx, out.order.product_id);
    out.contents = load_order_contents(tx, order_id);
    if (out.product && out.product->is_sold_per_unit)
        out.items = load_item_descriptions(tx, out.order.product_id, viewer.user_id);
    if (requires_passed_lessons(out.order.unlock_mode))
        out.to_enrol = find_missing_enrollment(tx, order_id);
    if (out.order.state == order_state::open)
        out.waitlist_entries = list_waitlist_entries(tx, viewer.user_id, out.order.product_id);
    if (out.order.subscription_id)
        out.subscribed = find_subscription(tx, *out.order.subscription_id);
    if (out.order.state == order_state::open)
        out.renewing_providers = list_saving_providers(tx, out.order);
    if (out.is_method_change()) { // other methods would leave the old one in use
        out.in_other_currencies.clear();
        std::erase_if(out.payment_methods,
            [&](const auto& method) { return std::ranges::count(out.renewing_providers, method) == 0; });
    }
    out.sold_by = find_seller(tx, out.order.seller_id);
    const bool is_recent =
        base::now() - out.order.created_at < std::chrono::days(1) && !out.order.is_renewal();
    if (is_recent && !out.order.tracking_tag.empty() &&
        !out.allows_custom_amount()) // a tip has its own link back
        out.stream_path = find_return_path(tx, out.order.seller_id, out.order.tracking_tag);
    if (!out.stream_path.empty())
        out.paid_sections.is_fresh = false; // no autoplay, because the buyer is still listening to the stream
    if (out.order.state != order_state::open && out.order.state != order_state::paid)
        out.is_owned = is_already_owned(tx, order_id);
    return out;
}

// ---- Texts ----

struct status_message
{
    std::string heading;
    std::string sentence;
};

// Whether the page's main message is the refund: the order has exactly one, and staff need not send it manually.
bool shows_refund_message(const purchase_view& view)
{
    const auto stage = view.current_status();
    return (stage == purchase_status::refunded || stage == purchase_status::already_owned) &&
           view.refunds.size() == 1 && view.refunds.front().state != refund_state::stuck &&
           view.refunds.front().detail != never_arrived;
}

status_message refund_message(const site::page_translator& tr, const purchase_view& view)
{
    const auto consequence = view.allows_custom_amount()
                                 ? tr.text(msg("The seller has refunded your payment."))
                                 : tr.text(msg("You no longer have access to this purchase."));
    if (view.order.is_free())
        return {tr.text(msg("The order was cancelled")), tr.text(msg("No payment is due."))};
    if (!shows_refund_message(view))
        return {tr.text(msg("Refund")), consequence};
    const texts::values amount{{"amount", format_money(view.refunds.front().amount, tr.language())}};
    if (view.refunds.front().state == refund_state::returned)
        return {tr.text(msg("{amount} refunded"), amount), consequence};
    return {tr.text(msg("Your refund of {amount} is on its way"), amount),
        tr.text(msg("It may take a few days to appear on your statement.")) + " " + consequence};
}

std::string refund_status_text(
    const site::page_translator& tr, const refund& refund, const purchase_view& view)
{
    const texts::values amount{{"amount", format_money(refund.amount, tr.language())}};
    switch (refund.state) {
    case refund_state::decided:
    case refund_state::sent:
        return tr.text(
            msg("Your refund of {amount} is on its way. It may take a few days to arrive."), amount);
    case refund_state::returned:
        return tr.text(
            refund.detail == never_arrived
                ? msg("The seller recorded {amount} by mistake. This money did not arrive, so it is not refunded.")
                : msg("{amount} was refunded to you."),
            amount);
    case refund_state::stuck:
        break;
    }
    auto out = tr.text(msg("The seller will refund {amount} manually and contact you."), amount);
    if (view.sold_by && !view.sold_by->contact.empty())
        out += " " + view.sold_by->contact;
    return out;
}

// How the buyer gets what was paid for.
std::string access_instructions(const site::page_translator& tr, const purchase_view& view)
{
    if (view.order.unlock_mode != unlock_mode::no_videos)
        return unlock_mode_text(tr, view.order.unlock_mode);
    const auto is_shown_below = [](const content_view& p) { return !p.confirmation_path.empty(); };
    if (!view.contents.goods.empty() && std::ranges::all_of(view.contents.goods, is_shown_below))
        return {};
    if (view.items.empty())
        return tr.text(msg("Your purchase is ready to use."));
    if (view.paid_sections.refund.is_used && !view.allows_custom_amount())
        return tr.text(msg("You have used this purchase."));
    const auto& first = view.items.front();
    return tr.text(first.note.empty() ? first.description : first.note);
}

std::string deadline_text(
    const site::page_translator& tr, const purchase_view& view, std::string_view text_without_seats)
{
    return tr.text(view.order.holds_seats ? msg("Your seat is reserved until {by}.") : text_without_seats,
        {{"by", tr.format_event_time(view.due_by())}});
}

status_message awaiting_payment_message(const site::page_translator& tr, const purchase_view& view)
{
    if (!view.payments.front().payment_instructions.empty())
        return {tr.text(msg("Waiting for your transfer")),
            tr.text(
                view.allows_custom_amount()
                    ? msg("The seller usually receives a transfer within one business day.")
                    : msg("You get access as soon as the seller receives the transfer, usually within one business "
                          "day."))};
    if (view.return_kind == checkout_return::cancelled)
        return {tr.text(msg("Payment not completed")),
            deadline_text(tr, view, msg("You can pay for this order until {by}."))};
    if (view.return_kind == checkout_return::back)
        return {tr.text(msg("Not paid yet")),
            deadline_text(tr, view, msg("You can pay for this order until {by}.")) + " " +
                tr.text(msg("If you have just paid, this page will update in a few seconds."))};
    return {tr.text(msg("Waiting for your payment")),
        tr.text(view.allows_custom_amount()
                    ? msg("If you have just paid, this page will update in a few seconds.")
                    : msg("Already paid? Your purchase will appear here in a few seconds."))};
}

status_message purchase_status_message(
    const site::page_translator& tr, const purchase_view& view, purchase_status stage)
{
    const auto amount_left = format_money(view.remaining, tr.language());
    const auto by = tr.format_event_time(view.due_by());
    switch (stage) {
    case purchase_status::needs_payment_method:
        return {tr.text(msg("Ready for payment")), deadline_text(tr, view, msg("Payment is due by {by}."))};
    case purchase_status::preparing:
        if (view.payments.front().is_automatic)
            return {tr.text(msg("Renewing your subscription")),
                tr.text(msg("Your payment of {amount} is being processed."), {{"amount", amount_left}})};
        return {tr.text(msg("One moment…")),
            tr.text(
                view.is_provider_slow()
                    ? msg("The payment provider is not responding. We are retrying, and the payment button will "
                          "appear here.")
                    : msg("Opening the payment page."))};
    case purchase_status::awaiting_payment:
        return awaiting_payment_message(tr, view);
    case purchase_status::payment_failed:
        return {tr.text(msg("Payment failed")),
            tr.text(payment_failure_text(view.payments.front().detail)) + " " +
                tr.text(msg("You have not been charged.")) +
                (view.order.holds_seats || view.subscribed
                        ? " " + deadline_text(tr, view, msg("Payment is due by {by}."))
                        : "")};
    case purchase_status::partially_paid:
        return {tr.text(msg("{amount} still due"), {{"amount", amount_left}}),
            tr.text(msg("We received part of your payment. Pay the rest by {by}, or it will be refunded."),
                {{"by", by}})};
    case purchase_status::active:
        if (view.is_event_cancelled)
            return {tr.text(msg("Event cancelled")),
                view.order.total.parts > 0 ? tr.text(msg("The seller has not refunded this order yet."))
                                           : ""};
        if (view.order.begins_at && *view.order.begins_at > tr.now())
            return {tr.text(msg("Paid")), tr.text(msg("Your renewal starts on {day}."),
                                              {{"day", tr.format_day(*view.order.begins_at)}})};
        return {tr.text(view.order.is_complimentary   ? msg("A gift for you")
                        : view.order.is_free()        ? msg("Order confirmed")
                        : view.allows_custom_amount() ? msg("Payment received. Thank you!")
                                                      : msg("Payment successful")),
            access_instructions(tr, view)};
    case purchase_status::access_expired:
        if (view.subscribed && !view.subscribed->is_cancelled())
            return {tr.text(msg("Paid")), tr.text(msg("This order paid for access until {day}."),
                                              {{"day", tr.format_last_day(*view.order.ends_at)}})};
        return {tr.text(msg("Your access has expired")),
            tr.text(msg("You had access until {day}."), {{"day", tr.format_last_day(*view.order.ends_at)}})};
    case purchase_status::already_owned:
        return {tr.text(msg("You already own this")),
            shows_refund_message(view)
                ? refund_status_text(tr, view.refunds.front(), view)
                : tr.text(msg("No payment is due. If you paid again, that payment will be refunded."))};
    case purchase_status::order_expired:
        if (view.product && !view.product->listing_path.empty() && !view.product->is_purchasable())
            return {tr.text(msg("This product is no longer on sale.")),
                tr.text(msg("No payment is due. If you already paid, you will be refunded automatically."))};
        return {tr.text(msg("This order has expired")),
            tr.text(
                view.order.holds_seats
                    ? msg("Your seat is no longer reserved. If your payment is still processing, we will accept it "
                          "if a seat is available, or refund it otherwise.")
                    : msg("If your payment is still processing, we will accept it and update this page."))};
    case purchase_status::cancelled:
        return {tr.text(msg("The order was cancelled")), tr.text(msg("No payment is due."))};
    case purchase_status::refunded:
        return refund_message(tr, view);
    }
    return {};
}

// ---- The page ----

nlohmann::json payment_buttons_json(const site::page_translator& tr, const purchase_view& view)
{
    auto options = view.payment_methods;
    if (!view.payments.empty()) { // the method that the buyer had chosen comes first
        const auto last = std::ranges::find(options, view.payments.front().provider);
        if (last != options.end())
            std::rotate(options.begin(), last, last + 1);
    }
    auto out = nlohmann::json::array();
    for (const auto& method : options)
        out.push_back({{"payment_method", base::name_of(method)},
            {"method_label", payment_method_label(tr, method, view.in_test_mode)},
            {"sum", format_money(view.remaining, tr.language())}});
    for (const auto& other : view.in_other_currencies) {
        auto method_label = payment_method_label(tr, other.option.provider.value(), view.in_test_mode);
        if (view.order.has_renewal_consent) // the buyer has agreed to no price in this currency
            method_label =
                tr.text(view.order.is_renewal()
                            ? msg("{method}. One payment. Later renewals use your saved payment method.")
                            : msg("{method}. One payment, without automatic renewal."),
                    {{"method", method_label}});
        out.push_back({{"payment_method", other.option.form_key()}, {"method_label", method_label},
            {"sum", format_money(other.option.price, tr.language())}});
    }
    return out;
}

// Refund reasons are worded for staff. One of them speaks of the buyer in the third person, so reword it.
std::string_view buyer_refund_reason(const refund& refund)
{
    return refund.reason == refund_reason_label(auto_refund_reason::owned) ? msg("You already owned this")
                                                                           : std::string_view(refund.reason);
}

std::string reorder_path(const order& order)
{
    checkout_fields checkout;
    if (!order.paid_at) { // repeats the order that was not paid in time
        checkout.quantity = order.quantity;
        checkout.tracking_tag = order.tracking_tag;
    }
    return checkout_path(order.product_id, checkout);
}

// Says whether the purchase renews, wherever the buyer has agreed to that.
void add_renewal_data(nlohmann::json& data, const site::page_translator& tr, const purchase_view& view)
{
    const bool is_open = view.order.state == order_state::open;
    const auto renews = [&](provider_kind method) {
        return std::ranges::count(view.renewing_providers, method) > 0;
    };
    if (view.subscribed) {
        data["subscription"] = subscription_json(tr, *view.subscribed);
        data["subscription"]["shows_status"] = !is_open;
        data["subscription"]["is_method_change"] = view.is_method_change();
    }
    if (const auto method = std::ranges::find_if(view.payment_methods, renews);
        method != view.payment_methods.end())
        data["renewal_note"] =
            tr.text(msg("{method}: your payment method will be saved, and charged {price} until you cancel."),
                {{"method", payment_method_label(tr, *method)},
                    {"price", format_recurring_price(tr, view.order.full_price, view.order.term)}});
    else if (view.order.has_renewal_consent && !view.subscribed &&
             (is_open || view.order.state == order_state::paid))
        data["renewal_note"] = tr.text(msg("This purchase does not renew automatically."));
}

void add_payment_data(nlohmann::json& data, const site::page_translator& tr, const purchase_view& view,
    bool forwards_to_provider)
{
    const auto stage = view.current_status();
    if (stage == purchase_status::awaiting_payment) {
        const auto& latest_payment = view.payments.front();
        data["pay_url"] = latest_payment.pay_url;
        data["has_pay_lines"] = !latest_payment.payment_instructions.empty();
        data["pay_lines"] = non_empty_lines(latest_payment.payment_instructions);
        data["by"] = tr.format_event_time(view.due_by());
        data["holds_seats"] = view.order.holds_seats;
        data["forwards_to_provider"] = forwards_to_provider && !latest_payment.pay_url.empty();
    }
    // A buyer who has chosen a payment method may still switch to another.
    const bool can_change =
        (stage == purchase_status::awaiting_payment && !view.payments.front().is_automatic) ||
        view.is_provider_slow();
    const bool can_pay = stage == purchase_status::needs_payment_method ||
                         stage == purchase_status::payment_failed || stage == purchase_status::partially_paid;
    auto options = can_pay || can_change ? payment_buttons_json(tr, view) : nlohmann::json::array();
    if (!options.empty() && (can_pay || options.front()["payment_method"] ==
                                            std::string(base::name_of(view.payments.front().provider))))
    {
        if (can_pay)
            data["main_payment_option"].push_back(options.front());
        options.erase(options.begin());
    }
    const bool has_left = stage == purchase_status::awaiting_payment &&
                          view.return_kind != checkout_return::other &&
                          !view.payments.front().pay_url.empty();
    data["has_left_payment_page"] = has_left;
    data["shows_others"] = has_left || stage == purchase_status::payment_failed;
    data["return_kind"] = view.return_kind == checkout_return::cancelled ? "cancelled"
                          : view.return_kind == checkout_return::back    ? "back"
                                                                         : "";
    data["no_payment_method"] = can_pay && data["main_payment_option"].empty();
    data["has_others"] = !options.empty();
    data["others"] = std::move(options);
}

nlohmann::json purchase_page_data(
    const site::page_translator& tr, const purchase_view& view, bool forwards_to_provider)
{
    const auto stage = view.current_status();
    const auto message = purchase_status_message(tr, view, stage);
    const auto path = path_of_purchase(view.order.order_id);
    nlohmann::json data{{"title", title_with_quantity(view.order.title, view.order.quantity)},
        {"heading", message.heading}, {"sentence", message.sentence}, {"path", path},
        {"number", std::to_string(view.order.number)}, {"left", format_money(view.remaining, tr.language())},
        {"price", format_price(tr, view.order.total)}, {"waits", is_awaiting_provider(stage)},
        {"is_open", stage == purchase_status::active && !view.is_event_cancelled},
        {"is_complimentary", view.order.is_complimentary}, {"is_test", view.order.is_test},
        {"is_tip", view.allows_custom_amount()}};
    add_payment_data(data, tr, view, forwards_to_provider);
    if (view.allows_custom_amount())
        data["back"] = {{"action_path", view.product->listing_path}, {"what", view.product->listing_title}};
    else if (stage == purchase_status::active || stage == purchase_status::already_owned) {
        if (!view.contents.lessons.empty())
            data["to_videos"] = path_to_videos(view.contents.lessons);
        data["order_id"] = base::to_string(view.order.order_id);
        data["goods"] = item_links_json(tr, view.contents.goods);
    }
    data["stream_path"] = view.stream_path;
    if (view.to_enrol)
        data["missing_enrollment"] = {{"has_stepik", view.to_enrol->has_stepik},
            {"course_url", courses::stepik_course_link(view.to_enrol->course_id)}};
    const bool is_past = stage == purchase_status::access_expired ||
                         stage == purchase_status::order_expired || stage == purchase_status::cancelled ||
                         stage == purchase_status::refunded;
    const bool is_renewing = view.subscribed && !view.subscribed->is_cancelled();
    if (is_past && !is_renewing && !view.is_owned && view.product && view.product->is_purchasable() &&
        !view.product->is_restricted && !view.allows_custom_amount())
        data["reorder_path"] = reorder_path(view.order);
    data["suggests_reorder"] =
        stage == purchase_status::access_expired || stage == purchase_status::order_expired;
    if (view.order.ends_at && stage == purchase_status::active)
        data["ends"] = tr.format_last_day(*view.order.ends_at);
    data["returned"] = format_refunded_items(tr, view.order);
    if (view.order.paid_at && view.order.full_price.parts > 0)
        data["paid_on"] = tr.format_day(*view.order.paid_at);
    if (!shows_refund_message(view))
        for (const auto& r : view.refunds)
            data["refunds"].push_back({{"sentence", refund_status_text(tr, r, view)},
                {"reason", r.is_automatic && r.detail != never_arrived ? tr.text(buyer_refund_reason(r))
                                                                       : std::string()}});
    data["has_receipt"] = view.order.paid_at.has_value() && view.order.total.parts > 0;
    data["seller"] = view.sold_by ? view.sold_by->name : std::string();
    add_paid_order_data(data, tr, view.paid_sections);
    add_renewal_data(data, tr, view);
    if (!view.waitlist_entries.empty() && view.waitlist_entries.front().order_id == view.order.order_id)
        add_waitlist_offer(data, tr, view.order, stage == purchase_status::needs_payment_method);
    return data;
}

std::string order_status_label(const site::page_translator& tr, const order& order)
{
    switch (order.state) {
    case order_state::open:
        return tr.text(msg("awaiting payment"));
    case order_state::paid:
        if (order.returned > 0)
            return format_refunded_items(tr, order);
        if (!order.ends_at) // a ticket, a tip or a homework review has no term, but does not last for life
            return tr.text(
                order.unlock_mode == unlock_mode::no_videos ? msg("confirmed") : msg("Lifetime access"));
        return *order.ends_at > tr.now() || order.subscription_id
                   ? tr.text(msg("until {day}"), {{"day", tr.format_last_day(*order.ends_at)}})
                   : tr.text(msg("access expired on {day}"), {{"day", tr.format_last_day(*order.ends_at)}});
    case order_state::expired:
        return tr.text(msg("unpaid"));
    case order_state::cancelled:
        return tr.text(msg("cancelled"));
    case order_state::refunded:
        return tr.text(msg("refunded"));
    }
    return {};
}

nlohmann::json purchase_row_json(const site::page_translator& tr, const order& order, bool can_renew)
{
    const auto path = path_of_purchase(order.order_id);
    return {{"path", path}, {"title", title_with_quantity(order.title, order.quantity)},
        {"price", order.is_complimentary ? tr.text(msg("gift")) : format_price(tr, order.total)},
        {"state", with_test_suffix(tr, order_status_label(tr, order), order.is_test)},
        {"to_pay", order.state == order_state::open},
        {"is_active", order.state == order_state::paid && (!order.ends_at || *order.ends_at > tr.now())},
        {"renew", can_renew ? "/shop/" + base::to_string(order.product_id) : std::string()},
        {"receipt", order.paid_at && order.total.parts > 0 ? path + "/receipt" : std::string()}};
}

} // namespace

std::string path_of_purchase(const base::uuid& order_id)
{
    return "/purchases/" + base::to_string(order_id);
}

order load_own_order(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    auto found = find_order(tx, order_id);
    if (!found || found->user_id != viewer.user_id)
        throw site::not_found("Purchase not found.");
    return std::move(*found);
}

async::task<bool> needs_own_sign_in_method(const context& ctx, const visitor& viewer, base::uuid product_id)
{
    if (!site::is_issued_by_staff(viewer.auth.signed_in_by)) // only these can come from another author
        co_return false;
    co_return co_await ctx.db.read_once(
        [&](db::transaction& tx) { return other_author_can_sign_in(tx, viewer.session_id, product_id); });
}

http::response redirect_to_sign_in_setup(const std::string& next)
{
    return http::response::redirect("/profile/sign-in-methods?needed=1&next=" + base::percent_encode(next));
}

// A buyer who returns from the provider wants the result at once, so we ask the provider. The page also polls
// every few seconds (?again); those requests only read our database.
async::task<http::response> purchase_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    auto load_view = [&](db::transaction& tx) { return load_purchase_view(tx, viewer, order_id); };
    auto view = co_await ctx.db.snapshot(load_view);
    const bool forwards_to_provider = request.query.get("pay").has_value();
    const bool is_return_from_provider =
        !forwards_to_provider && !request.query.get("again") && !viewer.is_in_mini_app();
    // A payment is polled at most once a second, so we may have to wait.
    for (int attempts = 0; is_return_from_provider && attempts < 4 && view.may_have_paid(); ++attempts) {
        const bool has_asked = co_await ctx.payments.poll_payment_now(view.payments.front().payment_id);
        view = co_await ctx.db.snapshot(load_view);
        if (has_asked)
            break;
    }
    if (view.order.state == order_state::open) { // the page has the provider's link, or the bank details
        const bool needs_sign_in_method =
            co_await needs_own_sign_in_method(ctx, viewer, view.order.product_id);
        if (needs_sign_in_method)
            co_return redirect_to_sign_in_setup(path_of_purchase(order_id));
    }
    if (request.query.get("cancelled"))
        view.return_kind = checkout_return::cancelled;
    else if (is_return_from_provider || request.query.get("back"))
        view.return_kind = checkout_return::back;
    const site::page_translator tr(ctx.pages, viewer);
    auto data = purchase_page_data(tr, view, forwards_to_provider);
    data["in_app"] = viewer.is_in_mini_app();
    if (viewer.is_in_mini_app() && view.order.total.currency != currency::stars && view.remaining.parts > 0) {
        data["on_site"] = ctx.site_url + path_of_purchase(order_id); // Telegram allows only Stars in the app
        for (const auto* method : {"pay_url", "no_payment_method"})
            data.erase(method);
    }
    co_return to_response(ctx.pages.render_content("purchase", data, reader_of(viewer)));
}

async::task<http::response> purchases_page(const context& ctx, http::request& request, const visitor& viewer)
{
    std::set<base::uuid> to_renew;
    std::vector<waitlist_entry> entries;
    std::vector<subscription> subscriptions;
    bool asks_about_telegram = false;
    const auto all = co_await ctx.db.snapshot([&](db::transaction& tx) {
        subscriptions = list_buyer_subscriptions(tx, viewer.user_id);
        entries = list_waitlist_entries(tx, viewer.user_id);
        to_renew = renewable_products(tx, viewer.user_id);
        asks_about_telegram = may_have_bought_in_telegram(tx, viewer.user_id);
        return list_buyer_orders(tx, viewer.user_id);
    });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{
        {"none", all.empty()}, {"purchases", nlohmann::json::array()}, {"unpaid", nlohmann::json::array()}};
    for (const auto& s : subscriptions) {
        data["subscriptions"].push_back(subscription_json(tr, s));
        to_renew.erase(s.product_id);
    }
    data["has_subscriptions"] = !subscriptions.empty();
    bool is_first = true; // among the open orders
    for (const auto& order : all) {
        if (order.state == order_state::open && order.is_renewal()) // its subscription shows it
            continue;
        const bool is_unpaid = order.state == order_state::expired || order.state == order_state::cancelled;
        // Only a product's newest purchase offers renewal, because that purchase decides when access ends.
        const bool can_renew = order.state == order_state::paid && to_renew.erase(order.product_id) > 0;
        auto row = purchase_row_json(tr, order, can_renew);
        row["is_first"] = order.state == order_state::open && std::exchange(is_first, false);
        data[is_unpaid ? "unpaid" : "purchases"].push_back(std::move(row));
    }
    data["waitlist_entries"] = waitlist_entries_json(tr, entries);
    data["has_waitlist_entries"] = !data["waitlist_entries"].empty();
    data["has_left_waitlist"] = request.query.get("left").has_value();
    if (asks_about_telegram)
        data["link_telegram"] = link_telegram_path(request.path);
    data["has_unpaid"] = !data["unpaid"].empty();
    co_return to_response(ctx.pages.render_content("purchases", data, reader_of(viewer)));
}

} // namespace coursegate::billing
