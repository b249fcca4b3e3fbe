#include "handlers/sign_in/connect_telegram.hpp"

#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/merge_offer.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/telegram_links.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// HMACs are truncated, because Telegram allows only 64 characters after start=.
constexpr std::size_t short_hmac_bytes = 16;
constexpr std::chrono::hours telegram_state_ttl{1};

struct telegram_state
{
    std::int64_t telegram_id = 0;
    base::time_point expires_at{};
    std::string bot{};
};

// Without the signature, a stranger could name a bot of their own, and read the return link there.
std::string sign_telegram_state(const gateway& app, const std::string& fields)
{
    return fields + "." +
           base::to_hex(app.keys.hmac("expiring_telegram_state", fields).substr(0, short_hmac_bytes));
}

// "<Telegram ID>.<expiry in Unix seconds>.<bot>.<signature>". Nullopt unless we have signed it.
std::optional<telegram_state> read_telegram_state(const gateway& app, const std::string& text)
{
    const auto fields = text.substr(0, text.rfind('.'));
    if (!base::equal_in_constant_time(text, sign_telegram_state(app, fields)))
        return std::nullopt;
    const auto after_id = fields.substr(fields.find('.') + 1);
    return telegram_state{.telegram_id = std::stoll(fields),
        .expires_at = base::time_point(std::chrono::seconds(std::stoll(after_id))),
        .bot = after_id.substr(after_id.find('.') + 1)};
}

} // namespace

std::string connect_telegram_path(const gateway& app, std::int64_t telegram_id, const std::string& bot,
    std::optional<std::int64_t> lesson_id, base::time_point now)
{
    const auto expiry =
        std::chrono::floor<std::chrono::seconds>((now + telegram_state_ttl).time_since_epoch());
    const auto state = sign_telegram_state(app, fmt::format("{}.{}.{}", telegram_id, expiry.count(), bot));
    return "/connect/telegram?state=" + base::percent_encode(state) +
           (lesson_id ? "&lesson=" + std::to_string(*lesson_id) : "");
}

std::string stepik_sign_in_url(const gateway& app, const std::string& path)
{
    return enabled_providers(app).contains(identity_provider::stepik)
               ? app.urls.site + provider_sign_in_path(identity_provider::stepik, path)
               : std::string();
}

// A session always gets the same link for one state, so a reload or a crash changes nothing.
async::task<http::response> connect_telegram_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto signed_state = request.query.get("state").value_or("");
    const auto state = read_telegram_state(app, signed_state);
    if (!state || state->expires_at <= base::now())
        co_return render_message_page(app, reader_of(viewer), 404, msg("Invalid or expired link"),
            msg("To get a new link, return to Telegram, and reopen the app or send /link to the bot."),
            "/dashboard");
    require_fresh_sign_in(viewer);

    opened_invitation link{.user_id = viewer.user_id,
        .telegram_id = state->telegram_id,
        .session_id = viewer.session_id,
        .lesson_id = query_reader(request).id("lesson")};
    const auto token =
        base::to_hex(app.keys.hmac("telegram_return", base::to_string(viewer.session_id) + signed_state)
                .substr(0, short_hmac_bytes));
    co_await app.db.transact([&](db::transaction& tx) {
        link.allows_merge = can_offer_merge(tx, viewer);
        save_return_link(tx, base::sha256(token), link, viewer.auth.signed_in_at + fresh_sign_in_window);
    });

    nlohmann::json data;
    data["account"] = display_email(viewer.email);
    data["start"] = "link_" + token;
    data["bot_url"] =
        state->bot.empty() ? "" : app.urls.telegram_links + "/" + base::percent_encode(state->bot);
    co_return app.pages.render("connect_telegram", data, reader_of(viewer));
}

} // namespace coursegate::web_gateway
