#include "handlers/sign_in/sign_out_everywhere.hpp"

#include "domain/sign_in/step_up_policy.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/sign_in.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/sessions.hpp"

#include "coursegate/site/page_form.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Maps every sign-in through Telegram to "telegram".
std::string canonical_method_name(std::string_view signed_in_by)
{
    return std::string(is_telegram_sign_in(signed_in_by) ? "telegram" : signed_in_by);
}

async::task<http::response> render_sign_out_page(
    gateway& app, const visitor& who, std::string error, int status = 200)
{
    std::vector<sign_in_method> methods;
    std::size_t sessions = 0;
    co_await app.db.transact([&](db::transaction& tx) {
        methods = list_sign_in_methods(tx, who.user_id);
        sessions = list_sessions(tx, who.user_id).size();
    });
    const page_translator tr(app.pages, who);
    nlohmann::json data;
    data["held"] = sign_in_method_checkboxes(tr, methods, who.auth.signed_in_by);
    data["error"] = std::move(error);
    data["sessions"] = tr.plural(say("You will be signed out on {n} device, including this one."),
        say("You will be signed out on {n} devices, including this one, and in Telegram."),
        static_cast<std::int64_t>(sessions));
    co_return app.pages.render("sign_out_everywhere", data, tr.seen_by, status);
}

// Prevents a lock-out: if no other method is kept, it keeps the method that the person has just signed in
// with. False: the person came by a link, and nothing would open the account any more.
bool ensure_one_method_kept(
    const std::vector<sign_in_method>& methods, std::set<std::string>& kept, const visitor& who, bool mails)
{
    const auto opens = [](const sign_in_method& w) { return !w.is_api_key(); };
    const auto is_kept = [&](const sign_in_method& w) { return opens(w) && kept.contains(w.name); };
    const bool had_one = std::any_of(methods.begin(), methods.end(), opens);
    if (!had_one || (mails && !is_placeholder_email(who.email)) ||
        std::any_of(methods.begin(), methods.end(), is_kept))
        return true;
    kept.insert(canonical_method_name(who.auth.signed_in_by));
    return std::any_of(methods.begin(), methods.end(), is_kept);
}

} // namespace

nlohmann::json sign_in_method_checkboxes(
    const page_translator& tr, const std::vector<sign_in_method>& methods, std::string_view signed_in_by)
{
    nlohmann::json out;
    if (methods.empty())
        return out;
    out["methods"] = nlohmann::json::array();
    for (const auto& method : methods) {
        nlohmann::json one;
        one["name"] = method.name;
        one["title"] = method.is_api_key()    ? tr.text(say("API key {name}"), {{"name", method.title}})
                       : method.title.empty() ? tr.text(say("Password"))
                                              : method.title;
        one["shown"] = method.display_name;
        one["since"] = method.since ? tr.text(say("added {when}"), {{"when", tr.format_time(*method.since)}})
                                    : std::string();
        one["used"] = method.last_used
                          ? tr.text(say("last used {when}"), {{"when", tr.time_ago(*method.last_used)}})
                          : tr.text(say("never used"));
        one["ticked"] = !method.is_new || method.name == canonical_method_name(signed_in_by);
        one["is_new"] = method.is_new;
        out["methods"].push_back(std::move(one));
    }
    return out;
}

std::set<std::string> parse_kept_methods(form& submitted)
{
    const auto selected = submitted.checked_boxes("keep-");
    return {selected.begin(), selected.end()};
}

async::task<http::response> sign_out_everywhere_page(gateway& app, http::request&, const visitor& who)
{
    require_fresh_sign_in(who);
    co_return co_await render_sign_out_page(app, who, "");
}

// A crash before COMMIT changes nothing, and the person tries again. After COMMIT all sessions have ended,
// whatever cookie the browser still has.
async::task<http::response> end_all_sessions_form(gateway& app, http::request& request, const visitor& who)
{
    require_fresh_sign_in(who);
    auto f = submitted_form(request);
    const auto params = parse_kept_methods(f);
    f.reject_unread_fields();
    const auto by = who.as_actor(request);
    const bool done = co_await app.db.transact([&](db::transaction& tx) {
        auto kept = params;
        const bool mails =
            app.passwords.can_send_email() && find_email_recipient(tx, who.email, who.user_id).can_sign_in;
        if (!ensure_one_method_kept(list_sign_in_methods(tx, who.user_id), kept, who, mails))
            return false;
        remove_methods_except(tx, by, who.user_id, kept);
        end_all_sessions(tx, by, who.user_id);
        return true;
    });
    if (!done) {
        auto why = app.pages.text(
            who.language, say("Keep at least one sign-in method so you can still access your account."));
        co_return co_await render_sign_out_page(app, who, std::move(why), 422);
    }
    co_return signed_out_response();
}

} // namespace coursegate::web_gateway
