#include "handlers/buyer_pages/product_page_data.hpp"

#include "handlers/buyer_pages/order_pages.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/buyer_pages/waitlist.hpp"
#include "storage/payments.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/markdown.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

using texts::msg;

std::string order_error_text(const site::page_translator& tr, order_error error)
{
    switch (error) {
    case order_error::not_on_sale:
        return tr.text(msg("This product is no longer on sale."));
    case order_error::no_such_price:
    case order_error::price_changed:
        return tr.text(msg("The price has changed. Review the new price."));
    case order_error::terms_changed:
        return tr.text(msg("The seller has changed this offer. Review it before you buy."));
    case order_error::no_such_code:
        return tr.text(msg("This promo code is invalid. Check the spelling."));
    case order_error::code_inactive:
        return tr.text(msg("This promo code is no longer valid."));
    case order_error::code_sold_out:
        return tr.text(msg("This promo code has reached its usage limit."));
    case order_error::code_used:
        return tr.text(msg("You have already used this promo code."));
    case order_error::code_not_applicable:
        return tr.text(msg("This promo code does not apply to this product."));
    case order_error::code_total_below_minimum:
        return tr.text(
            msg("With this promo code, the price is below the minimum for every payment method. Ask the "
                "seller for another code."));
    case order_error::bought_already:
        return tr.text(msg("You already own this."));
    case order_error::quantity_too_large:
        return tr.text(msg("You cannot order that many. We selected the maximum quantity available."));
    case order_error::another_order:
        return tr.text(msg("This page has expired. Click the button again."));
    case order_error::too_many_codes:
        return tr.text(msg("Too many invalid promo codes. Try again in an hour."));
    case order_error::too_many_orders:
        return tr.text(msg("Too many new orders. Try again in an hour."));
    case order_error::cannot_renew:
        return tr.text(msg(
            "This payment method cannot renew this purchase automatically. Select another one, or pay for one period."));
    case order_error::sold_out:
        return tr.text(msg("Sorry, there are no longer enough seats available."));
    case order_error::blocked:
        return tr.text(
            msg("The school has restricted your access, so you cannot buy this. Contact the seller."));
    case order_error::held_too_long:
        return tr.text(msg(
            "These seats are in demand, and you have already reserved some without paying. Pay for that order, try again tomorrow, or contact the seller."));
    }
    return {};
}

// Ignores the amount, because a promo code that was checked after sign-in may have lowered it, even to 0.
bool is_option_selected(const payment_option& option, const checkout_fields& checkout)
{
    if (!option.provider)
        return !checkout.payment_option_key.empty();
    return checkout.payment_option_key.starts_with(option.key_without_amount());
}

std::string pay_button_label(const site::page_translator& tr, const payment_option& option)
{
    return tr.text(option.provider == provider_kind::crypto_pay ? msg("Pay {price} in crypto")
                   : option.provider == provider_kind::stars    ? msg("Pay {price} with Stars")
                   : option.provider == provider_kind::transfer ? msg("Pay {price} by transfer")
                                                                : msg("Pay {price} by card"),
        {{"price", format_money(option.price, tr.language())}});
}

// Nothing if this option cannot renew. A promo code lowers the first payment only.
std::optional<money> renewal_price(const product_view& view, const payment_option& option)
{
    const auto regular = std::ranges::find(view.product.prices, option.price.currency, &money::currency);
    if (!option.provider || std::ranges::count(view.renewing_providers, *option.provider) == 0 ||
        regular == view.product.prices.end() ||
        !can_renew(*option.provider, view.product.term, *regular, option.price))
        return std::nullopt;
    return *regular;
}

// A subscription comes first, unless the buyer has chosen a single period, now or the last time.
bool sells_subscription(const product_view& view, const checkout_fields& checkout)
{
    return !view.payment_options.empty() && renewal_price(view, view.payment_options.front()) &&
           checkout.plan != checkout_plan::once &&
           (checkout.plan == checkout_plan::subscription || !view.renewal_start);
}

// `checkout.plan` says how the option is sold.
nlohmann::json payment_option_json(const site::page_translator& tr, const product_view& view,
    const payment_option& option, checkout_fields checkout)
{
    checkout.payment_option_key = option.form_key();
    const auto path = checkout_path(view.product.product_id, checkout);
    const auto next = path + (provider_needs_email(option.provider) ? "&needs_email=1" : "");
    const auto price = format_price(tr, option.price);
    nlohmann::json out{{"payment_option_key", option.form_key()}, {"price", price},
        {"is_free", option.price.parts == 0},
        {"free_button_label",
            tr.text(view.limit.is_free_seat || view.product.event_starts_at ? msg("Reserve a seat")
                                                                            : msg("Get it for free"))},
        {"button", pay_button_label(tr, option)}, {"option_path", path},
        {"sign_in", "/login?next=" + base::percent_encode(next)},
        {"method_label",
            option.provider ? payment_method_label(tr, *option.provider, view.in_test_mode) : std::string()}};
    if (checkout.plan == checkout_plan::once)
        out["button"] = tr.text(
            view.product.term == term::year ? msg("One year for {price}") : msg("One month for {price}"),
            {{"price", price}});
    if (checkout.plan != checkout_plan::subscription)
        return out;
    const auto regular = renewal_price(view, option).value();
    const auto recurring = format_recurring_price(tr, regular, view.product.term);
    const base::time_point next_charge = option.price.currency == currency::stars
                                             ? tr.now() + star_period
                                             : view.first_term_end.value() - charge_lead_time;
    out["recurring_price"] = recurring;
    out["button"] = regular == option.price ? tr.text(msg("Subscribe for {price}"), {{"price", recurring}})
                                            : tr.text(msg("Subscribe for {first}, then {price}"),
                                                  {{"first", price}, {"price", recurring}});
    out["next_payment"] = tr.text(msg("Next payment: {amount} on {day}."),
        {{"amount", format_money(regular, tr.language())}, {"day", tr.format_day(next_charge)}});
    return out;
}

// One form sells one plan, so that a consent never goes with a single purchase. Links lead to the other plan.
void add_payment_options(
    nlohmann::json& data, const site::page_translator& tr, const product_view& view, checkout_fields checkout)
{
    const bool subscribes = sells_subscription(view, checkout);
    const auto renewable = std::ranges::find_if(view.payment_options,
        [&](const payment_option& option) { return renewal_price(view, option).has_value(); });
    const bool has_plans = renewable != view.payment_options.end();
    std::string renewal_terms;
    for (const auto& offered : view.payment_options) {
        const auto regular = renewal_price(view, offered);
        if (regular)
            renewal_terms +=
                (renewal_terms.empty() ? "" : ",") + renewal_terms_key(view.product.term, *regular);
        const auto plan = subscribes && regular ? checkout_plan::subscription : checkout_plan::once;
        checkout.plan = has_plans ? std::optional(plan) : std::nullopt;
        auto option = payment_option_json(tr, view, offered, checkout);
        option["is_other_plan"] = subscribes && !regular;
        data[&offered == &view.payment_options.front() ? "main_payment_option" : "others"].push_back(
            std::move(option));
    }
    data["can_buy"] = !view.payment_options.empty() && view.refusal != order_error::blocked;
    data["has_others"] = view.payment_options.size() > 1;
    if (!has_plans)
        return;
    data["plan"] = base::name_of(subscribes ? checkout_plan::subscription : checkout_plan::once);
    data["renewal_terms"] = renewal_terms;
    checkout.plan = subscribes ? checkout_plan::once : checkout_plan::subscription;
    data["other_plan"] = payment_option_json(tr, view, *renewable, checkout);
    if (subscribes) {
        const bool is_same_offer = !checkout.refusal && checkout.terms_version == view.terms_version;
        data["renewal"] = {
            {"consent", renewal_consent_text(tr)}, {"is_ticked", checkout.wants_renewal && is_same_offer}};
        data["term"] = tr.text(msg("Subscription"));
        for (const auto& title : view.replaced_titles)
            data["replaced"].push_back({{"title", title}});
    }
}

void add_seat_availability(nlohmann::json& data, const site::page_translator& tr, const product_view& view)
{
    data["is_sold_out"] = view.is_sold_out;
    if (view.is_sold_out || view.product.seats_left > 0) // else the visitor has one of the seats
        data["seats_left"] = format_seats_left(tr, view.product.seats_left);
    if (view.reservation)
        data["holding"] = {{"by", tr.format_event_time(view.reservation->expires_at)},
            {"order_path", path_of_purchase(view.reservation->order_id)}};
}

// Each quantity is a link, so that the buttons name the right price without a script.
void add_quantity_links(nlohmann::json& data, const product_view& view, checkout_fields checkout)
{
    data["quantity"] = view.quantity == 1 ? std::string() : std::to_string(view.quantity);
    data["tracking_tag"] = checkout.tracking_tag;
    data["source_query"] = source_tag_query(checkout);
    data["has_quantities"] =
        view.limit.max_quantity > 1 && (!view.payment_options.empty() || view.quantity > 1);
    data["is_code_for_one"] = view.has_code && view.is_code_for_one;
    data["is_free_seat"] = view.limit.is_free_seat;
    data["costs_nothing"] = view.product.is_free();
    checkout.payment_option_key.clear();
    for (checkout.quantity = 1; checkout.quantity <= view.limit.max_quantity; ++checkout.quantity) {
        auto path = checkout_path(view.product.product_id, checkout);
        if (checkout.is_box_only) { // the buyer stays on the page that includes the box
            std::ranges::replace(path, '?', '&');
            path = view.product.listing_path + "?ticket_type=" + path.substr(path.find('/', 1) + 1) + "#buy";
        }
        data["quantities"].push_back(
            {{"n", checkout.quantity}, {"chosen", checkout.quantity == view.quantity}, {"path", path}});
    }
}

void add_landing_and_modules(nlohmann::json& data, const site::page_translator& tr, const product_view& view)
{
    data["landing"] =
        landing_page_json(tr, view.landing, view.parts.empty() ? std::string() : view.parts.front().cover);
    data["has_modules"] = !view.modules.empty();
    for (const auto& course_module : view.modules) {
        auto lessons = nlohmann::json::array();
        for (const auto& l : course_module.lessons)
            lessons.push_back({{"lesson_title", l.title}, {"free_path", l.free_path}});
        data["modules"].push_back({{"module_title", course_module.title}, {"lessons", std::move(lessons)},
            {"count", tr.plural(msg("{n} lesson"), msg("{n} lessons"),
                          static_cast<int>(course_module.lessons.size()))}});
    }
}

void add_order_form(nlohmann::json& data, const site::page_translator& tr, const product_view& view,
    const checkout_fields& checkout, const visitor& viewer)
{
    const auto email = checkout.email.value_or(site::display_email(viewer.email));
    data["email"] = email;
    // An empty field above the button looks required, so it stays folded where no payment method needs it.
    const auto mails_receipt = [](const auto& method) { return provider_needs_email(method.provider); };
    data["email_first"] = (email.empty() && std::ranges::any_of(view.payment_options, mails_receipt)) ||
                          (!checkout.error.empty() && viewer.refused_field != "full_name");
    data["code"] = view.has_code ? normalize_promo_code(checkout.code) : checkout.code;
    // A code is checked only after sign-in, so until then we do not know the price.
    data["is_price_unknown"] = viewer.user_id.is_nil() && !normalize_promo_code(checkout.code).empty() &&
                               !view.product.is_free() && !view.payment_options.empty();
    data["error"] = checkout.error;
    // The organizer finds attendees by name, and an account that signed in by email has none.
    data["asks_name"] = view.product.event_starts_at && viewer.first_name.empty() && viewer.last_name.empty();
    data["full_name"] = checkout.full_name.value_or("");
    data["wants_offers"] = checkout.wants_offers;
    if (view.subscribed) {
        // A subscriber whose payment has failed may buy again, which replaces the subscription.
        data["subscription"] = subscription_json(tr, *view.subscribed);
        data["is_owned"] = view.is_owned || !view.subscribed->unpaid_order_id;
    }
    if (view.refusal && !view.is_owned &&
        !(view.refusal == order_error::not_on_sale &&
            data["has_sale_ended"] == true)) // else the page says so anyway
        data[is_promo_code_error(*view.refusal) ? "code_error" : "error"] =
            order_error_text(tr, *view.refusal);
    data["path"] = path_of_product(view.product.product_id);
    data["lesson"] = checkout.lesson_id == 0 ? std::string() : std::to_string(checkout.lesson_id);
    // Checkout does not resume automatically if the visitor already owns the product, or has something to read or
    // enter.
    const bool may_own_already =
        view.reservation || ((!view.product.listing_path.empty() || !view.product.is_sold_per_unit) &&
                                !view.items.empty() && !view.items.front().note.empty());
    data["may_go_on"] = !may_own_already && !view.payment_options.empty() &&
                        is_option_selected(view.payment_options.front(), checkout) && !view.refusal &&
                        !view.renewal_start && !view.gain.needs_warning() && checkout.error.empty() &&
                        !sells_subscription(view, checkout) && checkout.plan != checkout_plan::subscription;
    data["needs_email"] =
        !view.payment_options.empty() && provider_needs_email(view.payment_options.front().provider);
    data["asks_email"] = !checkout.payment_option_key.empty() && email.empty();
    data["terms_version"] = view.terms_version;
    // The preview would push the button off a phone's screen.
    data["has_chosen_plan"] = checkout.plan.has_value() && !viewer.user_id.is_nil();
}

} // namespace

bool is_promo_code_error(order_error error)
{
    using enum order_error;
    return error == no_such_code || error == code_inactive || error == code_sold_out || error == code_used ||
           error == code_not_applicable || error == code_total_below_minimum || error == too_many_codes;
}

std::string link_telegram_path(const std::string& next)
{
    return "/profile/identities?next=" + base::percent_encode(next) + "#method-telegram";
}

void put_chosen_option_first(product_view& view, const checkout_fields& checkout)
{
    std::ranges::stable_sort(view.payment_options, {}, [&](const payment_option& option) {
        return std::pair(!is_option_selected(option, checkout),
            checkout.plan == checkout_plan::subscription && !renewal_price(view, option));
    });
}

nlohmann::json product_page_data(const context& ctx, const site::page_translator& tr,
    const product_view& view, const checkout_fields& checkout, const visitor& viewer)
{
    nlohmann::json data{{"title", view.product.title},
        {"description", site::markdown_to_html(view.product.description, 2)},
        {"size", format_content_summary(tr, view.parts, view.product.title)},
        {"term", format_access_term(tr, view.product)}, {"is_owned", view.is_owned},
        {"is_draft", !view.product.is_purchasable() && view.product.state != product_state::withdrawn},
        {"has_sale_ended", view.product.state == product_state::withdrawn ||
                               (view.is_off_sale && view.product.is_purchasable())},
        {"action", path_of_product(view.product.product_id) + "/order"},
        {"nonce", base::to_string(base::new_uuid())}, {"in_app", viewer.is_in_mini_app()}};
    if (view.product.unlocks_lessons())
        data["to_videos"] = path_to_videos(view.product.contents);
    if (view.may_have_bought_in_telegram)
        data["link_telegram"] = link_telegram_path(path_of_product(view.product.product_id));
    data["unlock_mode"] = base::name_of(view.product.unlock_mode);
    data["unlock_description"] = unlock_mode_text(tr, view.product.unlock_mode);
    data["adds_nothing"] = view.gain.adds_nothing;
    if (!view.renewal_start ||
        view.gain.adds_nothing) // for a renewal, the page shows the new end date instead
        data["gain"] = format_product_gain(tr, view.gain);
    if (view.renewal_start)
        data["ends"] = tr.format_last_day(*view.renewal_start);
    data["goods"] = item_links_json(tr, view.parts);
    for (const auto& p : view.items)
        data["items"].push_back({{"benefit", tr.text(p.description)},
            {"note", p.note.empty() ? std::string() : tr.text(p.note)}});
    add_seat_availability(data, tr, view);
    data["listing_path"] = view.product.listing_path;
    data["listing_title"] = view.product.listing_title;
    if (view.waitlist && view.product.is_purchasable())
        data["waitlist_form"] = waitlist_form_json(tr,
            {.product_id = view.product.product_id,
                .quantity = checkout.quantity,
                .tracking_tag = checkout.tracking_tag},
            *view.waitlist);
    data["is_sold_per_unit"] = view.product.is_sold_per_unit;
    if (view.sold_by)
        data["legal_details"] = legal_details_json(tr, *view.sold_by, view.terms);
    if (view.renews_until)
        data["renews_until"] = tr.format_last_day(*view.renews_until);
    data["contact"] = view.sold_by ? view.sold_by->contact : std::string();

    add_quantity_links(data, view, checkout);
    add_payment_options(data, tr, view, checkout);
    if (view.payment_options.empty() && !view.is_off_sale) {
        // In the Mini App: the site may take what Telegram doesn't allow.
        const auto* price = preferred_price(view.product.prices, viewer);
        data["price"] = price ? format_money(*price, tr.language()) : std::string();
        data["on_site"] =
            viewer.is_in_mini_app() ? ctx.site_url + path_of_product(view.product.product_id) : std::string();
    }
    if (view.has_code && !view.payment_options.empty()) {
        const auto& discounted = view.payment_options.front().price;
        const auto before = std::ranges::find(view.product.prices, discounted.currency, &money::currency);
        data["regular_price"] = format_money(*before, tr.language());
        data["is_discounted"] = *before != discounted;
    }

    add_landing_and_modules(data, tr, view);
    add_order_form(data, tr, view, checkout, viewer);
    return data;
}

} // namespace coursegate::billing
