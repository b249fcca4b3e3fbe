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

async::task<http::response> render_sign_out_page(
    gateway& app, const visitor& viewer, std::string error, int status = 200)
{
    std::vector<sign_in_method> methods;
    std::size_t sessions = 0;
    co_await app.db.transact([&](db::transaction& tx) {
        methods = list_sign_in_methods(tx, viewer.user_id);
        sessions = list_sessions(tx, viewer.user_id).size();
    });
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["current_methods"] = sign_in_method_checkboxes(tr, methods, viewer.auth.signed_in_by);
    data["error"] = std::move(error);
    data["sessions"] = tr.plural(msg("You will be signed out on {n} device, including this one."),
        msg("You will be signed out on {n} devices, including this one, and in Telegram."),
        static_cast<std::int64_t>(sessions));
    co_return app.pages.render("sign_out_everywhere", data, tr.page_reader, status);
}

// Prevents a lock-out: if no other method is kept, it keeps the method that the person has just signed in
// with. False: the person came by a link, and nothing would open the account any more.
bool ensure_one_method_kept(const std::vector<sign_in_method>& methods, std::set<std::string>& kept_methods,
    const visitor& viewer, bool can_sign_in_by_mail)
{
    const auto signs_in = [](const sign_in_method& w) { return !w.is_api_key(); };
    const auto is_kept = [&](const sign_in_method& w) {
        return signs_in(w) && kept_methods.contains(w.name);
    };
    const bool had_method = std::any_of(methods.begin(), methods.end(), signs_in);
    if (!had_method || (can_sign_in_by_mail && !is_placeholder_email(viewer.email)) ||
        std::any_of(methods.begin(), methods.end(), is_kept))
        return true;
    kept_methods.emplace(sign_in_method_name(viewer.auth.signed_in_by));
    return std::any_of(methods.begin(), methods.end(), is_kept);
}

} // namespace

nlohmann::json sign_in_method_checkboxes(const page_translator& tr,
    const std::vector<sign_in_method>& methods, std::optional<sign_in_kind> signed_in_by)
{
    nlohmann::json out;
    if (methods.empty())
        return out;
    out["methods"] = nlohmann::json::array();
    for (const auto& method : methods) {
        nlohmann::json item;
        item["name"] = method.name;
        item["title"] = method.is_api_key()    ? tr.text(msg("API key {name}"), {{"name", method.title}})
                        : method.title.empty() ? tr.text(msg("Password"))
                                               : method.title;
        item["shown"] = method.display_name;
        item["since"] = method.since ? tr.text(msg("added {when}"), {{"when", tr.format_time(*method.since)}})
                                     : std::string();
        item["used"] = method.last_used
                           ? tr.text(msg("last used {when}"), {{"when", tr.time_ago(*method.last_used)}})
                           : tr.text(msg("never used"));
        item["ticked"] = !method.is_new || method.name == sign_in_method_name(signed_in_by);
        item["is_new"] = method.is_new;
        out["methods"].push_back(std::move(item));
    }
    return out;
}

std::set<std::string> parse_kept_methods(form& submitted)
{
    const auto selected = submitted.checked_boxes("keep-");
    return {selected.begin(), selected.end()};
}

async::task<http::response> sign_out_everywhere_page(gateway& app, http::request&, const visitor& viewer)
{
    require_fresh_sign_in(viewer);
    co_return co_await render_sign_out_page(app, viewer, "");
}

// A crash before COMMIT changes nothing, and the person tries again. After COMMIT all sessions have ended,
// whatever cookie the browser still has.
async::task<http::response> end_all_sessions_form(gateway& app, http::request& request, const visitor& viewer)
{
    require_fresh_sign_in(viewer);
    auto submitted = submitted_form(request);
    const auto selected_methods = parse_kept_methods(submitted);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const bool succeeded = co_await app.db.transact([&](db::transaction& tx) {
        auto kept = selected_methods;
        const bool can_sign_in_by_mail = app.passwords.can_send_email() &&
                                         find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in;
        if (!ensure_one_method_kept(
                list_sign_in_methods(tx, viewer.user_id), kept, viewer, can_sign_in_by_mail))
            return false;
        remove_methods_except(tx, by, viewer.user_id, kept);
        end_all_sessions(tx, by, viewer.user_id);
        return true;
    });
    if (!succeeded) {
        auto message = app.pages.text(
            viewer.language, msg("Keep at least one sign-in method so you can still access your account."));
        co_return co_await render_sign_out_page(app, viewer, std::move(message), 422);
    }
    co_return signed_out_response();
}

} // namespace coursegate::web_gateway
