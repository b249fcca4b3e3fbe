// Asks for the second factor: at the end of a sign-in, in the admin area, and to unlock the bot's staff
// commands.
#include "domain/sign_in/account_lockout.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/second_factor.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/totp.hpp"
#include "storage/accounts/second_factors.hpp"
#include "storage/accounts/security_alerts.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// Authors, support and ops need no second factor. Without one they need what the admin area wants: a sign-in that does
// not rely on Telegram alone.
void require_auth_for_bot_unlock(const visitor& viewer)
{
    if (viewer.auth.has_factor || viewer.has_role(role::admin))
        require_fresh_second_factor(viewer);
    else if (const auto challenge = challenge_for_admin_area(viewer.auth, /*is_admin=*/false);
        challenge != auth_challenge::none)
        throw reauth_required(challenge);
}

http::response render_challenge_page(
    const gateway& app, const visitor& viewer, std::string error, int status = 200)
{
    nlohmann::json data;
    data["error"] = std::move(error);
    return app.pages.render("two_factor_challenge", data, reader_of(viewer), status);
}

struct second_factor_attempt
{
    bool is_valid = false;
    bool is_secret_lost = false;
    std::optional<std::chrono::seconds> wait{};
};

bool verify_second_factor(db::transaction& tx, const gateway& app, const visitor& viewer, const actor& by,
    const std::optional<second_factor>& factor, const std::string& entered)
{
    if (!factor || !factor->since)
        return true; // disabled a moment ago
    if (const auto step =
            verify_totp_code(factor->secret, input::strip_digit_separators(entered), base::now()))
        return consume_totp_step(tx, viewer.user_id, *step);
    if (!consume_recovery_code(tx, by, viewer.user_id, recovery_code_hmac(app, viewer.user_id, entered)))
        return false;
    queue_security_alert(tx, viewer.user_id, security_change::changed, msg("Recovery code used"));
    return true;
}

// A lock serialises the attempts, so a hundred at once count like a hundred in a row. A caller who gets here has
// passed the first factor, so the last allowed failure notifies the owner.
second_factor_attempt attempt_second_factor(db::transaction& tx, const gateway& app, const visitor& viewer,
    const actor& by, const attempt_keys& keys, const std::string& entered)
{
    second_factor_attempt out;
    const auto state = load_sign_in_state(tx, keys, /*email=*/"");
    out.is_valid = just_passed_second_factor(tx, viewer.session_id); // the form was sent twice
    if (out.is_valid)
        return out;
    out.wait = lockout_remaining(state.failures, state.now);
    if (out.wait)
        return out;
    const auto factor = load_second_factor(tx, app.keys, viewer.user_id);
    out.is_secret_lost = factor && factor->secret.empty();
    if (out.is_secret_lost) // anybody could compute the codes of an empty secret
        return out;
    out.is_valid = verify_second_factor(tx, app, viewer, by, factor, entered);
    if (out.is_valid)
        record_second_factor_passed(tx, viewer.session_id);
    else
        record_sign_in_failure(tx, keys);
    if (!out.is_valid && state.failures.of_account + 1 == max_failures_per_account)
        queue_security_alert(tx, viewer.user_id, security_change::changed,
            msg("Someone passed the first sign-in step for your account and tried to guess the two-factor code"));
    return out;
}

} // namespace

async::task<http::response> two_factor_challenge_page(gateway& app, http::request&, const visitor& viewer)
{
    if (!viewer.auth.has_factor)
        co_return http::response::redirect(resume_path);
    co_return render_challenge_page(app, viewer, "");
}

// A crash before COMMIT changes nothing. After a crash between COMMIT and the response, the wanted page
// opens, because the session has recorded the factor.
async::task<http::response> two_factor_challenge_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto entered = submitted.text("code");
    submitted.reject_unread_fields();
    const auto keys =
        attempt_keys_of(app, request, base::to_string(viewer.user_id), attempt_purpose::second_factor);
    const auto by = viewer.as_actor(request);
    const auto attempt = co_await app.db.transact(
        [&](db::transaction& tx) { return attempt_second_factor(tx, app, viewer, by, keys, entered); });
    if (attempt.is_valid)
        co_return http::response::redirect(resume_path);
    if (attempt.is_secret_lost)
        co_return render_challenge_page(app, viewer,
            app.pages.text(viewer.language,
                msg("The site can no longer check your codes. Ask the site administrator to reset your two-factor authentication.")),
            422);
    log_failed_sign_in(app, request, "second_factor",
        attempt.wait ? sign_in_failure::must_wait : sign_in_failure::wrong, viewer.email);
    if (attempt.wait)
        co_return with_retry_after(*attempt.wait,
            render_challenge_page(app, viewer, too_many_attempts_message(app, request, *attempt.wait), 429));
    co_return render_challenge_page(app, viewer,
        app.pages.text(viewer.language,
            msg("This code is incorrect or has already been used. Wait for a new code in your "
                "authenticator app.")),
        422);
}

async::task<http::response> unlock_bot_commands_page(gateway& app, http::request&, const visitor& viewer)
{
    require_auth_for_bot_unlock(viewer);
    co_return app.pages.render("bot_staff_commands", nlohmann::json::object(), reader_of(viewer));
}

// A crash before COMMIT leaves the commands locked; sending the form again unlocks them.
async::task<http::response> unlock_bot_commands_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_auth_for_bot_unlock(viewer);
    auto submitted = submitted_form(request);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) { unlock_bot_staff_commands(tx, by, viewer.user_id); });
    nlohmann::json data;
    data["done"] = true;
    data["bot"] = app.urls.telegram_bot.empty() ? std::string() : app.urls.bot_link();
    co_return app.pages.render("bot_staff_commands", data, reader_of(viewer));
}

} // namespace coursegate::web_gateway
