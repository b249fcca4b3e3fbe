#include "handlers/delivery/webhooks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/log/log.hpp"

#include <stdexcept>

namespace coursegate::telegram_bot {
namespace {

constexpr std::size_t calls_per_transaction = 100;
constexpr std::size_t max_update_bytes = 256 * 1024; // two texts of 4096 characters with all their markup

bool has_valid_secret(const http::request& request, const std::string& secret)
{
    return base::equal_in_constant_time(
        request.headers.get("X-Telegram-Bot-Api-Secret-Token").value_or(""), secret);
}

// Runs before a large body is read, so that an unauthenticated request cannot make the server buffer it.
async::task<http::admission> authenticate_telegram(const http::request& request, const std::string& secret)
{
    http::admission out;
    if (!has_valid_secret(request, secret))
        out.refusal = http::body_too_large(http::unchecked_body);
    co_return out;
}

} // namespace

std::string webhook_secret(const base::keyring& keys, const std::string& bot)
{
    return base::to_hex(keys.hmac("telegram_webhook", bot));
}

webhooks::webhooks(
    async::executor ex, db::pool& db, update_intake& intake, std::map<std::string, std::string> secrets)
    : db_(db), intake_(intake), secrets_(std::move(secrets)),
      calls_(ex, calls_per_transaction,
          [this](std::vector<call> calls) { return store_update_batch(std::move(calls)); })
{}

std::vector<http::route> webhooks::routes()
{
    std::vector<http::route> out;
    for (const auto& [bot, secret] : secrets_) {
        out.push_back({"POST", "/telegram/" + bot,
            [this, &name = bot](http::request& request) { return handle_request(name, request); },
            max_update_bytes});
        out.back().admit = [&expected_secret = secret](http::request& request, std::size_t) {
            return authenticate_telegram(request, expected_secret);
        };
    }
    return out;
}

async::task<http::response> webhooks::handle_request(const std::string& bot, const http::request& request)
{
    if (!has_valid_secret(request, secrets_.at(bot)))
        co_return http::response::error(
            401, "not_authenticated", "This endpoint accepts requests from Telegram only.");
    std::vector<received_update> updates;
    try {
        updates.push_back({parse_update(request.body), request.body});
    }
    catch (const std::invalid_argument& error) {
        // Answer 200 anyway: otherwise Telegram repeats the update for a day and holds back the chat's other
        // updates.
        log::error("could not parse update", {{"bot", bot}, {"error", error.what()}});
        co_return http::response::text(200, "");
    }
    intake_.answer_urgent_queries(bot, updates);
    call this_call{bot, update_intake::updates_to_store(bot, updates)};
    if (this_call.updates.empty())
        co_return http::response::text(200, "");
    bool is_stored = true;
    try {
        co_await calls_.add(std::move(this_call));
    }
    catch (const base::dependency_down&) {
        is_stored = false;
    }
    if (!is_stored)
        co_return http::response::error(503, "unavailable", "Please try again in a moment.");
    intake_.wake();
    co_return http::response::text(200, "");
}

async::task<void> webhooks::store_update_batch(std::vector<call> calls)
{
    std::map<std::string, std::vector<new_update>> by_bot;
    for (auto& c : calls)
        for (auto& u : c.updates)
            by_bot[c.bot].push_back(std::move(u));
    co_await db_.transact([&by_bot](db::transaction& tx) {
        for (const auto& [bot, updates] : by_bot)
            store_updates(tx, bot, updates);
    });
}

} // namespace coursegate::telegram_bot
