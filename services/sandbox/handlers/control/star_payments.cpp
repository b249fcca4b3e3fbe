// People pay bots' invoices in Telegram's Stars; every person has enough Stars, unless a renewal says otherwise.
#include "handlers/control/routes.hpp"
#include "handlers/control/telegram_helpers.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

std::shared_ptr<const telegram::invoice> require_invoice(world& w, const std::string& slug)
{
    auto out = w.messenger.find_invoice(slug);
    if (!out)
        throw not_found_error("invoice", "no such invoice");
    return out;
}

http::response show_invoice(world& w, const http::request& r)
{
    const auto i = require_invoice(w, r.path_parameters.at("invoice"));
    return control_response(
        json{{"invoice", i->slug}, {"bot", i->bot}, {"title", i->title}, {"description", i->description},
            {"payload", i->payload}, {"stars", i->stars}, {"is_subscription", i->is_subscription}});
}

// The state is "pending" until the bot answers. After ten seconds an answer is too late, which the app shows.
json checkout_json(const telegram::checkout& c)
{
    return {{"checkout", c.id}, {"state", base::name_of(c.state)}, {"error", c.error},
        {"at", base::to_iso8601(c.at)}, {"answered_at", time_or_null(c.answered_at)}};
}

http::response pay_invoice(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    const auto slug = f.required_text("invoice");
    f.reject_unknown();
    return control_response(
        checkout_json(w.messenger.start_checkout(who, require_invoice(w, slug.substr(slug.find('$') + 1)))),
        201);
}

http::response show_checkout(world& w, const http::request& r)
{
    const auto* const c = w.messenger.find_checkout(r.path_parameters.at("checkout"));
    if (c == nullptr)
        throw not_found_error("checkout", "no checkout with this ID");
    return control_response(checkout_json(*c));
}

// Telegram does this by itself; here a test decides when.
http::response renew_subscriptions(world& w, const http::request& r)
{
    fields f(r.body);
    const auto without_stars = f.integers("without_stars");
    f.reject_unknown();
    w.messenger.renew_subscriptions(without_stars);
    return control_response(json::object());
}

http::response cancel_own_subscriptions(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    f.reject_unknown();
    w.messenger.cancel_own_subscriptions(who);
    return control_response(json::object());
}

} // namespace

std::vector<http::route> star_routes(world& w)
{
    return control_routes(w, {
                                 {"GET", "telegram/invoices/{invoice}", show_invoice},
                                 {"POST", "telegram/pay", pay_invoice},
                                 {"GET", "telegram/checkouts/{checkout}", show_checkout},
                                 {"POST", "telegram/subscriptions/renew", renew_subscriptions},
                                 {"POST", "telegram/subscriptions/cancel", cancel_own_subscriptions},
                             });
}

} // namespace coursegate::sandbox
