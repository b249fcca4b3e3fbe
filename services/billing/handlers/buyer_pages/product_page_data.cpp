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

using texts::say;

std::string order_error_text(const site::page_translator& tr, order_error r)
{
    switch (r) {
    case order_error::not_on_sale:
        return tr.text(say("This product is no longer on sale."));
    case order_error::no_such_price:
    case order_error::price_changed:
        return tr.text(say("The price has changed. Review the new price."));
    case order_error::terms_changed:
        return tr.text(say("The seller has changed this offer. Review it before you buy."));
    case order_error::no_such_code:
        return tr.text(say("This promo code is invalid. Check the spelling."));
    case order_error::code_over:
        return tr.text(say("This promo code is no longer valid."));
    case order_error::code_sold_out:
        return tr.text(say("This promo code has reached its usage limit."));
    case order_error::code_used:
        return tr.text(say("You have already used this promo code."));
    case order_error::code_not_for_this:
        return tr.text(say("This promo code does not apply to this product."));
    case order_error::code_leaves_too_little:
        return tr.text(
            say("With this promo code, the price is below the minimum for every payment method. Ask the "
                "seller for another code."));
    case order_error::bought_already:
        return tr.text(say("You already own this."));
    case order_error::quantity_too_large:
        return tr.text(say("You cannot order that many. We selected the maximum quantity available."));
    case order_error::another_order:
        return tr.text(say("This page has expired. Click the button again."));
    case order_error::too_many_codes:
        return tr.text(say("Too many invalid promo codes. Try again in an hour."));
    case order_error::too_many_orders:
        return tr.text(say("Too many new orders. Try again in an hour."));
    case order_error::cannot_renew:
        return tr.text(say(
            "This payment method cannot renew this purchase automatically. Select another one, or pay for one period."));
    case order_error::sold_out:
        return tr.text(say("Sorry, there are no longer enough seats available."));
    case order_error::blocked:
        return tr.text(
            say("The school has restricted your access, so you cannot buy this. Contact the seller."));
    case order_error::held_too_long:
        return tr.text(say(
            "These seats are in demand, and you have already reserved some without paying. Pay for that order, try again tomorrow, or contact the seller."));
    }
    return {};
}

// A code that counts only after sign-in may have lowered the price, or left nothing to pay.
bool is_option_selected(const payment_option& w, const checkout_fields& entered)
{
    if (w.provider.empty())
        return !entered.payment_option_key.empty();
    return entered.payment_option_key.starts_with(
        w.provider + " " + std::string(to_string(w.price.currency)) + " ");
}

std::string pay_button_label(const site::page_translator& tr, const payment_option& w)
{
    return tr.text(w.provider == "crypto_pay" ? say("Pay {price} in crypto")
                   : w.provider == "stars"    ? say("Pay {price} with Stars")
                   : w.provider == "transfer" ? say("Pay {price} by transfer")
                                              : say("Pay {price} by card"),
        {{"price", format_money(w.price, tr.language())}});
}

// Nothing if this option cannot renew. A promo code lowers the first payment only.
std::optional<money> renewal_price(const product_view& v, const payment_option& w)
{
    const auto regular = std::ranges::find(v.what.prices, w.price.currency, &money::currency);
    if (std::ranges::count(v.renewing_providers, w.provider) == 0 || regular == v.what.prices.end() ||
        !can_renew(w.provider, base::name_of(v.what.term), *regular, w.price))
        return std::nullopt;
    return *regular;
}

// A subscription comes first, unless the buyer has chosen a single period, now or the last time.
bool sells_subscription(const product_view& v, const checkout_fields& entered)
{
    return !v.payment_options.empty() && renewal_price(v, v.payment_options.front()) &&
           entered.plan != "once" && (entered.plan == "subscription" || !v.renewal_start);
}

// `entered.plan` says how the option is sold.
nlohmann::json payment_option_json(
    const site::page_translator& tr, const product_view& v, const payment_option& w, checkout_fields entered)
{
    entered.payment_option_key = w.form_key();
    const auto path = checkout_path(v.what.product_id, entered);
    const auto next = path + (provider_needs_email(w.provider) ? "&needs_email=1" : "");
    const auto price = format_price(tr, w.price);
    nlohmann::json out{{"key", w.form_key()}, {"price", price}, {"is_free", w.price.parts == 0},
        {"take", tr.text(v.limit.is_free_seat || v.what.event_starts_at ? say("Reserve a seat")
                                                                        : say("Get it for free"))},
        {"button", pay_button_label(tr, w)}, {"option_path", path},
        {"sign_in", "/login?next=" + base::percent_encode(next)},
        {"how", w.provider.empty() ? std::string() : payment_method_label(tr, w.provider, v.in_test_mode)}};
    if (entered.plan == "once")
        out["button"] =
            tr.text(v.what.term == term::year ? say("One year for {price}") : say("One month for {price}"),
                {{"price", price}});
    if (entered.plan != "subscription")
        return out;
    const auto regular = renewal_price(v, w).value();
    const auto recurring = format_recurring_price(tr, regular, base::name_of(v.what.term));
    const base::time_point next_charge = w.price.currency == currency::stars
                                             ? tr.now() + star_period
                                             : v.first_term_end.value() - charge_lead_time;
    out["recurring_price"] = recurring;
    out["button"] = regular == w.price ? tr.text(say("Subscribe for {price}"), {{"price", recurring}})
                                       : tr.text(say("Subscribe for {first}, then {price}"),
                                             {{"first", price}, {"price", recurring}});
    out["next_payment"] = tr.text(say("Next payment: {amount} on {day}."),
        {{"amount", format_money(regular, tr.language())}, {"day", tr.format_day(next_charge)}});
    return out;
}

// One form sells one plan, so that a consent never goes with a single purchase. Links lead to the other plan.
void add_payment_options(
    nlohmann::json& data, const site::page_translator& tr, const product_view& v, checkout_fields entered)
{
    const bool subscribes = sells_subscription(v, entered);
    const auto renewable = std::ranges::find_if(
        v.payment_options, [&](const payment_option& w) { return renewal_price(v, w).has_value(); });
    const bool has_plans = renewable != v.payment_options.end();
    std::string renewal_terms;
    for (const auto& w : v.payment_options) {
        const auto regular = renewal_price(v, w);
        if (regular)
            renewal_terms +=
                (renewal_terms.empty() ? "" : ",") + renewal_terms_key(base::name_of(v.what.term), *regular);
        entered.plan = subscribes && regular ? "subscription" : has_plans ? "once" : "";
        auto option = payment_option_json(tr, v, w, entered);
        option["is_other_plan"] = subscribes && !regular;
        data[&w == &v.payment_options.front() ? "first" : "others"].push_back(std::move(option));
    }
    data["can_buy"] = !v.payment_options.empty() && v.refusal != order_error::blocked;
    data["has_others"] = v.payment_options.size() > 1;
    if (!has_plans)
        return;
    data["plan"] = subscribes ? "subscription" : "once";
    data["renewal_terms"] = renewal_terms;
    entered.plan = subscribes ? "once" : "subscription";
    data["other_plan"] = payment_option_json(tr, v, *renewable, entered);
    if (subscribes) {
        const bool is_same_offer = !entered.refusal && entered.terms_version == v.terms_version;
        data["renewal"] = {
            {"consent", renewal_consent_text(tr)}, {"is_ticked", entered.wants_renewal && is_same_offer}};
        data["term"] = tr.text(say("Subscription"));
        for (const auto& title : v.replaced_titles)
            data["replaced"].push_back({{"title", title}});
    }
}

void add_seat_availability(nlohmann::json& data, const site::page_translator& tr, const product_view& v)
{
    data["is_sold_out"] = v.is_sold_out;
    if (v.is_sold_out || v.what.seats_left > 0) // else the visitor has one of the seats
        data["seats_left"] = format_seats_left(tr, v.what.seats_left);
    if (v.reservation)
        data["holding"] = {{"by", tr.format_event_time(v.reservation->expires_at)},
            {"order_path", path_of_purchase(v.reservation->order_id)}};
}

// Each quantity is a link, so that the buttons name the right price without a script.
void add_quantity_links(nlohmann::json& data, const product_view& v, checkout_fields entered)
{
    data["quantity"] = v.quantity == 1 ? std::string() : std::to_string(v.quantity);
    data["tracking_tag"] = entered.tracking_tag;
    data["source_query"] = source_tag_query(entered);
    data["has_quantities"] = v.limit.max_quantity > 1 && (!v.payment_options.empty() || v.quantity > 1);
    data["is_code_for_one"] = v.has_code && v.is_code_for_one;
    data["is_free_place"] = v.limit.is_free_seat;
    data["costs_nothing"] = v.what.is_free();
    entered.payment_option_key.clear();
    for (entered.quantity = 1; entered.quantity <= v.limit.max_quantity; ++entered.quantity) {
        auto path = checkout_path(v.what.product_id, entered);
        if (entered.is_box_only) { // the buyer stays on the page that includes the box
            std::ranges::replace(path, '?', '&');
            path = v.what.listing_path + "?ticket_type=" + path.substr(path.find('/', 1) + 1) + "#buy";
        }
        data["quantities"].push_back(
            {{"n", entered.quantity}, {"chosen", entered.quantity == v.quantity}, {"path", path}});
    }
}

void add_story(nlohmann::json& data, const site::page_translator& tr, const product_view& v)
{
    data["story"] = landing_page_json(tr, v.landing, v.parts.empty() ? std::string() : v.parts.front().cover);
    data["has_modules"] = !v.modules.empty();
    for (const auto& m : v.modules) {
        auto lessons = nlohmann::json::array();
        for (const auto& l : m.lessons)
            lessons.push_back({{"lesson_title", l.title}, {"free_path", l.free_path}});
        data["modules"].push_back({{"module_title", m.title}, {"lessons", std::move(lessons)},
            {"count", tr.plural(say("{n} lesson"), say("{n} lessons"), static_cast<int>(m.lessons.size()))}});
    }
}

void add_order_form(nlohmann::json& data, const site::page_translator& tr, const product_view& v,
    const checkout_fields& entered, const visitor& who)
{
    const auto email = entered.email.value_or(site::display_email(who.email));
    data["email"] = email;
    // An empty field above the button looks required, so it stays folded where no payment method needs it.
    const auto mails_receipt = [](const auto& method) { return provider_needs_email(method.provider); };
    data["email_first"] = (email.empty() && std::ranges::any_of(v.payment_options, mails_receipt)) ||
                          (!entered.error.empty() && who.refused_field != "full_name");
    data["code"] = v.has_code ? normalize_promo_code(entered.code) : entered.code;
    // A code is checked only after sign-in, so until then we do not know the price.
    data["is_price_unknown"] = who.user_id.is_nil() && !normalize_promo_code(entered.code).empty() &&
                               !v.what.is_free() && !v.payment_options.empty();
    data["error"] = entered.error;
    // The organizer finds attendees by name, and an account that signed in by email has none.
    data["asks_name"] = v.what.event_starts_at && who.first_name.empty() && who.last_name.empty();
    data["full_name"] = entered.full_name.value_or("");
    data["wants_offers"] = entered.wants_offers;
    if (v.subscribed)
    { // a subscriber whose payment has failed may buy again, which replaces the subscription
        data["subscription"] = subscription_json(tr, *v.subscribed);
        data["is_owned"] = v.is_owned || !v.subscribed->unpaid_order_id;
    }
    if (v.refusal && !v.is_owned &&
        !(v.refusal == order_error::not_on_sale &&
            data["has_sale_ended"] == true)) // else the page says so anyway
        data[is_promo_code_error(*v.refusal) ? "code_error" : "error"] = order_error_text(tr, *v.refusal);
    data["path"] = path_of_product(v.what.product_id);
    data["lesson"] = entered.lesson_id == 0 ? std::string() : std::to_string(entered.lesson_id);
    // Checkout does not resume automatically if the visitor already owns the product, or has something to read or
    // enter.
    const bool may_have_it = v.reservation || ((!v.what.listing_path.empty() || !v.what.is_sold_per_unit) &&
                                                  !v.items.empty() && !v.items.front().note.empty());
    data["may_go_on"] = !may_have_it && !v.payment_options.empty() &&
                        is_option_selected(v.payment_options.front(), entered) && !v.refusal &&
                        !v.renewal_start && !v.gain.needs_warning() && entered.error.empty() &&
                        !sells_subscription(v, entered) && entered.plan != "subscription";
    data["needs_email"] =
        !v.payment_options.empty() && provider_needs_email(v.payment_options.front().provider);
    data["asks_email"] = !entered.payment_option_key.empty() && email.empty();
    data["terms_version"] = v.terms_version;
    // The preview would push the button off a phone's screen.
    data["has_chosen_plan"] = !entered.plan.empty() && !who.user_id.is_nil();
}

} // namespace

bool is_promo_code_error(order_error r)
{
    using enum order_error;
    return r == no_such_code || r == code_over || r == code_sold_out || r == code_used ||
           r == code_not_for_this || r == code_leaves_too_little || r == too_many_codes;
}

std::string link_telegram_path(const std::string& next)
{
    return "/profile/identities?next=" + base::percent_encode(next) + "#method-telegram";
}

void put_chosen_option_first(product_view& v, const checkout_fields& entered)
{
    std::ranges::stable_sort(v.payment_options, {}, [&](const payment_option& w) {
        return std::pair(
            !is_option_selected(w, entered), entered.plan == "subscription" && !renewal_price(v, w));
    });
}

nlohmann::json product_page_data(const context& ctx, const site::page_translator& tr, const product_view& v,
    const checkout_fields& entered, const visitor& who)
{
    nlohmann::json data{{"title", v.what.title},
        {"description", site::markdown_to_html(v.what.description, 2)},
        {"size", format_content_summary(tr, v.parts, v.what.title)}, {"term", format_access_term(tr, v.what)},
        {"is_owned", v.is_owned},
        {"is_draft", !v.what.is_purchasable() && v.what.state != product_state::withdrawn},
        {"has_sale_ended",
            v.what.state == product_state::withdrawn || (v.is_off_sale && v.what.is_purchasable())},
        {"action", path_of_product(v.what.product_id) + "/order"},
        {"once", base::to_string(base::new_uuid())}, {"in_app", is_in_mini_app(who)}};
    if (v.what.unlocks_lessons())
        data["to_videos"] = path_to_videos(v.what.contents);
    if (v.may_have_bought_in_telegram)
        data["link_telegram"] = link_telegram_path(path_of_product(v.what.product_id));
    data["unlock_mode"] = base::name_of(v.what.opens);
    data["unlock_description"] = unlock_mode_text(tr, v.what.opens);
    data["adds_nothing"] = v.gain.adds_nothing;
    if (!v.renewal_start || v.gain.adds_nothing) // a renewal says until when it lasts
        data["gain"] = format_product_gain(tr, v.gain);
    if (v.renewal_start)
        data["ends"] = tr.format_last_day(*v.renewal_start);
    data["goods"] = item_links_json(tr, v.parts);
    for (const auto& p : v.items)
        data["items"].push_back(
            {{"gives", tr.text(p.description)}, {"note", p.note.empty() ? std::string() : tr.text(p.note)}});
    add_seat_availability(data, tr, v);
    data["listing_path"] = v.what.listing_path;
    data["listing_title"] = v.what.listing_title;
    if (v.waitlist && v.what.is_purchasable())
        data["line"] = waitlist_form_json(tr,
            {.product_id = v.what.product_id,
                .quantity = entered.quantity,
                .tracking_tag = entered.tracking_tag},
            *v.waitlist);
    data["is_by_piece"] = v.what.is_sold_per_unit;
    if (v.sold_by)
        data["law"] = legal_details_json(tr, *v.sold_by, v.terms);
    if (v.renews_until)
        data["renews_until"] = tr.format_last_day(*v.renews_until);
    data["contact"] = v.sold_by ? v.sold_by->contact : std::string();

    add_quantity_links(data, v, entered);
    add_payment_options(data, tr, v, entered);
    if (v.payment_options.empty() && !v.is_off_sale)
    { // in the Mini App: the site may take what Telegram doesn't allow
        const auto* price = preferred_price(v.what.prices, who);
        data["price"] = price ? format_money(*price, tr.language()) : std::string();
        data["on_site"] =
            is_in_mini_app(who) ? ctx.site_url + path_of_product(v.what.product_id) : std::string();
    }
    if (v.has_code && !v.payment_options.empty()) {
        const auto& now = v.payment_options.front().price;
        const auto before = std::ranges::find(v.what.prices, now.currency, &money::currency);
        data["was"] = format_money(*before, tr.language());
        data["is_less"] = *before != now;
    }

    add_story(data, tr, v);
    add_order_form(data, tr, v, entered, who);
    return data;
}

} // namespace coursegate::billing
