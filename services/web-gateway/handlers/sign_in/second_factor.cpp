#include "handlers/sign_in/second_factor.hpp"

#include "domain/errors.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "handlers/sign_in/totp.hpp"
#include "storage/accounts/second_factors.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/role.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr const char* second_factor_settings_path = "/profile/second-factor";

async::task<http::response> render_two_factor_settings(
    gateway& app, const visitor& viewer, std::string error, int status = 200)
{
    const bool is_enabled = viewer.auth.has_factor;
    second_factor factor;
    co_await app.db.transact([&](db::transaction& tx) {
        if (!is_enabled)
            factor.secret = pending_totp_secret(tx, app.keys, viewer.user_id, generate_totp_secret());
        else if (auto found = load_second_factor(tx, app.keys, viewer.user_id))
            factor = std::move(*found);
    });
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["error"] = std::move(error);
    data["nonce"] = base::to_string(base::new_uuid());
    data["is_required"] = viewer.has_role(role::admin);
    if (is_enabled) {
        data["enabled"]["since"] =
            tr.text(msg("Enabled on {day}."), {{"day", tr.format_day(factor.since.value_or(base::now()))}});
        data["enabled"]["codes"] =
            tr.plural(msg("{n} recovery code left."), msg("{n} recovery codes left."), factor.recovery_codes);
    }
    else {
        const auto qr_code = make_totp_qr_code(factor.secret,
            is_placeholder_email(viewer.email) ? tr.page_reader.name.value_or("") : viewer.email);
        data["setup"]["size"] = qr_code.size;
        data["setup"]["path"] = qr_code.path;
        data["setup"]["otpauth_uri"] = qr_code.uri;
        data["setup"]["secret"] = format_totp_secret(factor.secret);
    }
    co_return app.pages.render("second_factor", data, tr.page_reader, status);
}

std::vector<std::string> recovery_code_hmacs(
    const gateway& app, const base::uuid& user_id, const std::vector<std::string>& codes)
{
    std::vector<std::string> out;
    for (const auto& code : codes)
        out.push_back(recovery_code_hmac(app, user_id, code));
    return out;
}

// The codes appear only in this response.
stored_response issue_recovery_codes(
    db::transaction& tx, const gateway& app, const actor& by, const base::uuid& user_id)
{
    const auto codes = generate_recovery_codes();
    set_recovery_codes(tx, by, user_id, recovery_code_hmacs(app, user_id, codes));
    return json_response(201, {{"codes", codes}});
}

http::response render_recovery_codes(
    const gateway& app, const http::request& request, const visitor& viewer, const stored_response& stored)
{
    nlohmann::json data;
    data["codes"] = nlohmann::json::array();
    const auto response = nlohmann::json::parse(stored.body);
    for (const auto& code : response.at("codes"))
        data["codes"].push_back({{"code", code}});
    data["next_action"] = pending_resume_path(request).empty() ? std::string(second_factor_settings_path)
                                                               : pending_resume_path(request);
    return app.pages.render("recovery_codes", data, reader_of(viewer));
}

} // namespace

std::string recovery_code_hmac(const gateway& app, const base::uuid& user_id, std::string_view entered)
{
    return app.keys.hmac("recovery_code", base::to_string(user_id) + "/" + normalize_recovery_code(entered));
}

async::task<http::response> two_factor_settings_page(gateway& app, http::request&, const visitor& viewer)
{
    if (!viewer.auth.has_factor) // the page shows the secret
        require_fresh_sign_in(viewer);
    co_return co_await render_two_factor_settings(app, viewer, "");
}

// One transaction stores the factor, the recovery codes and the encrypted response. A crash before COMMIT leaves the
// setup unconfirmed. After COMMIT, sending the form again shows the same codes.
async::task<http::response> enable_two_factor_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_fresh_sign_in(viewer, second_factor_settings_path);
    auto redirect = co_await redirect_if_delegated_session(app, viewer, second_factor_settings_path);
    if (redirect)
        co_return std::move(*redirect);
    auto submitted = submitted_form(request);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    const auto entered = input::strip_digit_separators(submitted.text("code"));
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    bool is_correct = true;
    const auto stored = co_await app.db.transact([&](db::transaction& tx) {
        return run_idempotent(tx, app.keys, idempotency, [&] {
            const auto offered = load_second_factor(tx, app.keys, viewer.user_id);
            const auto step = offered && !offered->since
                                  ? verify_totp_code(offered->secret, entered, base::now())
                                  : std::nullopt;
            is_correct = step.has_value();
            if (!is_correct)
                return json_response(422, {});
            queue_security_alert(
                tx, viewer.user_id, security_change::changed, msg("Two-factor authentication enabled"));
            enable_second_factor(tx, by, viewer.user_id, *step);
            record_second_factor_passed(tx, viewer.session_id);
            return issue_recovery_codes(tx, app, by, viewer.user_id);
        });
    });
    if (is_correct)
        co_return render_recovery_codes(app, request, viewer, stored);
    if (viewer.auth.has_factor)
        co_return http::response::redirect(second_factor_settings_path);
    auto wrong = app.pages.text(viewer.language,
        msg("Incorrect code. Enter the current code from your authenticator app, and check that the "
            "time on your phone is correct."));
    co_return co_await render_two_factor_settings(app, viewer, std::move(wrong), 422);
}

async::task<http::response> regenerate_recovery_codes_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_fresh_sign_in(viewer);
    auto submitted = submitted_form(request);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    submitted.reject_unread_fields();
    if (!viewer.auth.has_factor)
        co_return http::response::redirect(second_factor_settings_path);
    const auto by = viewer.as_actor(request);
    const auto stored = co_await app.db.transact([&](db::transaction& tx) {
        return run_idempotent(tx, app.keys, idempotency, [&] {
            queue_security_alert(
                tx, viewer.user_id, security_change::changed, msg("Recovery codes generated"));
            return issue_recovery_codes(tx, app, by, viewer.user_id);
        });
    });
    co_return render_recovery_codes(app, request, viewer, stored);
}

// A crash before COMMIT leaves the factor on. After COMMIT, sending the form again finds it off.
async::task<http::response> disable_two_factor_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_fresh_sign_in(viewer);
    auto submitted = submitted_form(request);
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        if (remove_second_factor(tx, by, viewer.user_id, "second_factor.disable"))
            queue_security_alert(
                tx, viewer.user_id, security_change::changed, msg("Two-factor authentication disabled"));
    });
    co_return http::response::redirect("/profile?saved=1");
}

// Ends all sessions, an intruder's as well as the person's. The person signs in again, and an admin must then
// set up a new factor.
async::task<http::response> reset_two_factor_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        require_user_by_id_or_email(tx, base::to_string(id), "id");
        if (!remove_second_factor(tx, call.by, id, "second_factor.reset"))
            throw request_error(error_kind::not_found, slug::not_found,
                "This user has not enabled two-factor authentication.", "id");
        queue_security_alert(tx, id, security_change::changed, msg("Two-factor authentication reset"));
        end_all_sessions(tx, call.by, id);
        stored_response out;
        out.status = 204;
        return out;
    });
}

} // namespace coursegate::web_gateway
