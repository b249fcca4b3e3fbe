// People pay bots' invoices in Telegram's Stars; every person has enough Stars, unless a renewal says otherwise.
#include "handlers/control/routes.hpp"
#include "handlers/control/telegram_helpers.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::shared_ptr<const telegram::invoice> require_invoice(world& state, const std::string& slug)
{
    auto out = state.messenger.find_invoice(slug);
    if (!out)
        throw not_found_error("invoice", "no such invoice");
    return out;
}

http::response show_invoice(world& state, const http::request& request)
{
    const auto i = require_invoice(state, request.path_parameters.at("invoice"));
    return control_response(
        json{{"invoice", i->slug}, {"bot", i->bot}, {"title", i->title}, {"description", i->description},
            {"payload", i->payload}, {"stars", i->stars}, {"is_subscription", i->is_subscription}});
}

// The state is "pending" until the bot answers. After ten seconds an answer is too late, which the app shows.
json checkout_json(const telegram::checkout& checkout)
{
    return {{"checkout", checkout.id}, {"state", base::name_of(checkout.state)}, {"error", checkout.error},
        {"at", base::to_iso8601(checkout.at)}, {"answered_at", time_or_null(checkout.answered_at)}};
}

http::response pay_invoice(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    const auto slug = body.required_text("invoice");
    body.reject_unknown();
    return control_response(checkout_json(state.messenger.start_checkout(
                                user, require_invoice(state, slug.substr(slug.find('$') + 1)))),
        201);
}

http::response show_checkout(world& state, const http::request& request)
{
    const auto* const checkout = state.messenger.find_checkout(request.path_parameters.at("checkout"));
    if (checkout == nullptr)
        throw not_found_error("checkout", "no checkout with this ID");
    return control_response(checkout_json(*checkout));
}

// Telegram does this by itself; here a test decides when.
http::response renew_subscriptions(world& state, const http::request& request)
{
    fields body(request.body);
    const auto without_stars = body.integers("without_stars");
    body.reject_unknown();
    state.messenger.renew_subscriptions(without_stars);
    return control_response(json::object());
}

http::response cancel_own_subscriptions(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    body.reject_unknown();
    state.messenger.cancel_own_subscriptions(user);
    return control_response(json::object());
}

} // namespace

std::vector<http::route> star_routes(world& state)
{
    return control_routes(state, {
                                     {"GET", "telegram/invoices/{invoice}", show_invoice},
                                     {"POST", "telegram/pay", pay_invoice},
                                     {"GET", "telegram/checkouts/{checkout}", show_checkout},
                                     {"POST", "telegram/subscriptions/renew", renew_subscriptions},
                                     {"POST", "telegram/subscriptions/cancel", cancel_own_subscriptions},
                                 });
}

} // namespace coursegate::sandbox
