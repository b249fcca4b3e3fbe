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

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// Telegram allows 64 characters after start=.
constexpr std::size_t short_hmac_bytes = 16;

// Without the signature, a stranger could name a bot of their own, and read the return link there.
std::string sign_telegram_state(const gateway& g, const std::string& id_and_bot)
{
    return id_and_bot + "." +
           base::to_hex(g.keys.hmac("telegram_state", id_and_bot).substr(0, short_hmac_bytes));
}

} // namespace

std::string connect_telegram_path(
    const gateway& g, std::int64_t telegram_id, const std::string& bot, std::optional<std::int64_t> lesson_id)
{
    return "/connect/telegram?state=" +
           base::percent_encode(sign_telegram_state(g, std::to_string(telegram_id) + "." + bot)) +
           (lesson_id ? "&lesson=" + std::to_string(*lesson_id) : "");
}

std::string stepik_sign_in_url(const gateway& g, const std::string& path)
{
    return enabled_providers(g).contains(identity_provider::stepik)
               ? g.urls.site + provider_sign_in_path(identity_provider::stepik, path)
               : std::string();
}

// A session always gets the same link for one state, so a reload or a crash changes nothing.
async::task<http::response> connect_telegram_page(gateway& g, http::request& request, const visitor& who)
{
    const auto state = request.query.get("state").value_or("");
    const auto id_and_bot = state.substr(0, state.rfind('.'));
    if (!base::equal_in_constant_time(state, sign_telegram_state(g, id_and_bot)))
        co_return render_message_page(g, reader_of(who), 404, say("Invalid or expired link"),
            say("Send /link to the bot to get a new link."), "/dashboard");
    require_fresh_sign_in(who);

    opened_invitation link{.user_id = who.user_id,
        .telegram_id = std::stoll(id_and_bot),
        .session_id = who.session_id,
        .lesson_id = query_reader(request).id("lesson")};
    const auto token = base::to_hex(
        g.keys.hmac("telegram_return", base::to_string(who.session_id) + state).substr(0, short_hmac_bytes));
    co_await g.db.transact([&](db::transaction& tx) {
        link.allows_merge = can_offer_merge(tx, who);
        save_return_link(tx, base::sha256(token), link, who.auth.signed_in_at + fresh_sign_in_window);
    });

    const auto bot = id_and_bot.substr(id_and_bot.find('.') + 1);
    nlohmann::json data;
    data["account"] = display_email(who.email);
    data["start"] = "link_" + token;
    data["bot_url"] = bot.empty() ? bot : g.urls.telegram_links + "/" + base::percent_encode(bot);
    co_return g.pages.render("connect_telegram", data, reader_of(who));
}

} // namespace coursegate::web_gateway
