#include "handlers/sign_in/return_path.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/sign_in/sign_up.hpp"
#include "storage/sign_in/product_offers.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <sstream>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view return_path_cookie = "__Host-next";
constexpr std::chrono::hours return_path_ttl{1};
constexpr std::size_t max_return_paths = 4;
constexpr std::size_t max_cookie_length = 2000; // the longest `next` takes 1,336 bytes of it

// The cookie has "<fingerprint of the state>:<next in Base64>" for each tab, the newest first, with dots between.
std::string state_fingerprint(const std::string& state)
{
    return state.substr(0, 8) + ":";
}

std::vector<std::string> parse_return_path_cookie(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    std::istringstream cookie(find_cookie(header.value_or(""), return_path_cookie).value_or(""));
    std::vector<std::string> out;
    for (std::string entry; std::getline(cookie, entry, '.');)
        out.push_back(entry);
    return out;
}

bool is_lesson_link(std::string_view path)
{
    return path.starts_with("/go/");
}

// A product's page is "<shop>/<id>", and has more pages below it.
std::optional<base::uuid> product_id_from_path(std::string_view path)
{
    const auto shop = slices::find_page_by_role(slices::page_role::shop).path;
    if (shop.empty() || !path.starts_with(shop + "/"))
        return std::nullopt;
    path.remove_prefix(shop.size() + 1);
    const auto id = base::parse_uuid(path.substr(0, path.find('/')));
    return id.has_value() ? std::optional(*id) : std::nullopt;
}

// The total price. Empty if it is not certain: a promo code changes it, and of several currencies the buyer chooses
// one.
std::string format_unambiguous_price(
    const offer_on_sale& offer, const std::string& query, const std::string& language)
{
    const auto asked = http::query::parse(query);
    const auto typed = asked.get("quantity").value_or("1");
    std::uint8_t quantity = 0;
    std::from_chars(typed.data(), typed.data() + typed.size(), quantity);
    if (!asked.get("code").value_or("").empty() || quantity == 0)
        return {};
    const auto payment_method = asked.get("payment_method").value_or(""); // "stripe USD 1900"
    std::vector<std::string> possible;
    for (const auto& [currency, amount] : offer.prices)
        if (payment_method.empty() || payment_method.find(" " + currency + " ") != payment_method.npos)
            possible.push_back(
                base::format_money({amount * quantity, base::parse_currency(currency).value()}, language));
    return possible.size() == 1 ? possible.front() : std::string();
}

// Empty unless the buyer has chosen a subscription. Telegram's month has 30 days.
std::string_view subscription_prompt(const offer_on_sale& offer, const std::string& query, bool has_price)
{
    const auto asked = http::query::parse(query);
    if (asked.get("plan") != "subscription" || offer.renewal_terms.empty())
        return {};
    const auto payment_method = asked.get("payment_method").value_or("");
    for (const auto& [currency, term] : offer.renewal_terms)
        if (has_price && payment_method.find(" " + currency + " ") != payment_method.npos)
            return currency == "XTR" ? msg("Sign in to subscribe to “{title}” for {price} every 30 days.")
                   : term == renewal_term::year
                       ? msg("Sign in to subscribe to “{title}” for {price} a year.")
                       : msg("Sign in to subscribe to “{title}” for {price} a month.");
    return msg("Sign in to subscribe to “{title}”.");
}

} // namespace

std::string with_next_param(const std::string& path, const std::string& next)
{
    if (next.empty())
        return path;
    // Without again=1, /login would see the first account's session and redirect at once.
    if (path == "/login" && next.starts_with(self_merge_path))
        return with_next_param("/login?again=1", next);
    return path + (path.find('?') == path.npos ? "?next=" : "&next=") +
           base::percent_encode(safe_redirect_path(next));
}

base::secret token_with_next_param(const std::string& token, const std::string& next)
{
    return base::secret(
        next.empty() ? token : token + "&next=" + base::percent_encode(safe_redirect_path(next)));
}

void save_return_path(
    const http::request& request, http::response& response, const std::string& state, const std::string& next)
{
    auto value = state_fingerprint(state) + base::to_base64(next);
    auto earlier = parse_return_path_cookie(request);
    earlier.resize(std::min(earlier.size(), max_return_paths - 1));
    for (const auto& entry : earlier)
        if (value.size() + entry.size() < max_cookie_length)
            value += "." + entry;
    response.headers.add("Set-Cookie", format_set_cookie(return_path_cookie, value, return_path_ttl));
}

std::string saved_return_path(const http::request& request)
{
    const auto state = request.query.get("state");
    for (const auto& entry : parse_return_path_cookie(request)) {
        if (state && !entry.starts_with(state_fingerprint(*state)))
            continue;
        const auto next = base::from_base64(entry.substr(entry.find(':') + 1));
        return next.has_value() && !next->empty() ? safe_redirect_path(*next) : std::string();
    }
    return {};
}

void save_lesson_return_path(const http::request& request, http::response& response, const std::string& next)
{
    if (is_lesson_link(safe_redirect_path(next)) && saved_lesson_return_path(request) != next)
        save_return_path(request, response, "lesson", next);
}

std::string saved_lesson_return_path(const http::request& request)
{
    const auto next = saved_return_path(request);
    return is_lesson_link(next) ? next : std::string();
}

async::task<std::string> sign_in_prompt_for(gateway& app, const http::request& request, std::string next)
{
    const auto language = reader_of(request).language;
    const auto end = std::min(next.find_first_of("?#"), next.size());
    const auto path = next.substr(0, end);
    if (path == self_merge_path)
        co_return app.pages.text(language, msg("Now sign in to your other account."));
    if (path == "/help/ask")
        co_return app.pages.text(language, msg("Sign in to ask your question so we can reply."));
    if (is_lesson_link(path))
        co_return app.pages.text(language, msg("Sign in to watch this lesson."));
    if (is_invitation_page(path))
        co_return app.pages.text(language, msg("Sign in to accept the invitation."));
    const auto product_id = product_id_from_path(path);
    if (!product_id)
        co_return std::string();
    std::optional<offer_on_sale> offer;
    try {
        offer = co_await app.db.transact([&](db::transaction& tx) { return find_offer(tx, *product_id); });
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    if (!offer)
        co_return std::string();
    const auto query = next.substr(std::min(end + 1, next.size()));
    const auto price = format_unambiguous_price(*offer, query, language);
    const values args{{"title", offer->title}, {"price", price}};
    if (const auto prompt = subscription_prompt(*offer, query, !price.empty()); !prompt.empty())
        co_return app.pages.text(language, prompt, args);
    if (std::ranges::any_of(offer->prices, [](const auto& entry) { return entry.second == 0; }))
        co_return app.pages.text(language, msg("Sign in to get “{title}” for free."), args);
    co_return app.pages.text(language,
        price.empty() ? msg("Sign in to buy “{title}”.") : msg("Sign in to buy “{title}” for {price}."),
        args);
}

bool is_checkout_path(const std::string& next)
{
    return product_id_from_path(next.substr(0, next.find_first_of("?#"))).has_value();
}

bool needs_receipt_email(const std::string& next)
{
    const auto query = next.find('?');
    return query != next.npos && is_checkout_path(next) &&
           http::query::parse(next.substr(query + 1)).get("needs_email") == "1";
}

http::response sign_in_error_page(const gateway& app, const http::request& request, int status,
    std::string_view sentence, std::string_view method_title, const std::string& next)
{
    const auto page_reader = reader_of(request);
    nlohmann::json data;
    data["sentence"] =
        app.pages.text(page_reader.language, sentence, {{"method", std::string(method_title)}});
    data["sign_in"] = data["here"] = with_next_param("/login", next);
    auto out = app.pages.render("sign_in_error", data, page_reader, status);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

} // namespace coursegate::web_gateway
