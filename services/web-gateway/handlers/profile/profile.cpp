#include "handlers/profile/profile.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/middleware/browser_time_zone.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/duplicate_account_prompt.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/email.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/notification_topics.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

std::string_view sign_in_method_label(sign_in_kind signed_in_by)
{
    switch (signed_in_by) {
    case sign_in_kind::code:
        return msg("Signed in with email and access code");
    case sign_in_kind::password:
        return msg("Signed in with email and password");
    case sign_in_kind::google:
        return msg("Signed in with Google");
    case sign_in_kind::stepik:
        return msg("Signed in with Stepik");
    case sign_in_kind::bot_link:
    case sign_in_kind::mail_link:
    case sign_in_kind::staff_link:
        return msg("Signed in with a one-time link");
    case sign_in_kind::telegram:
    case sign_in_kind::mini_app:
        break;
    }
    return msg("Signed in with Telegram");
}

nlohmann::json select_option_json(std::string value, std::string label, bool is_chosen)
{
    return {{"value", std::move(value)}, {"shown", std::move(label)}, {"chosen", is_chosen}};
}

struct profile_details
{
    notification_settings notifications;
    std::vector<listed_session> sessions;
    std::optional<std::string> phone{};
    bool email_can_sign_in = true;
    bool has_stepik = false;
    bool has_telegram = false;
    std::vector<std::string> sellers{}; // whose offers the person has agreed to in an order
};

// What the page says about the form that was sent last.
struct form_feedback
{
    std::string saved{};                           // the card: "me", "notifications"
    std::string field{};                           // the invalid field, or the card if the error has no field
    std::string_view error{};                      // a catalogue key
    std::optional<user_profile> entered_profile{}; // as typed
    std::optional<notification_settings> notifications{}; // as typed
};

nlohmann::json profile_json(
    const gateway& app, const visitor& viewer, const page_translator& tr, const profile_details& details)
{
    nlohmann::json out;
    out["has_stepik"] = details.has_stepik;
    out["has_telegram"] = details.has_telegram;
    out["has_bot"] = !app.urls.telegram_bot.empty();
    out["site"] = app.urls.site + "/profile";
    out["email"] = display_email(viewer.email);
    out["phone"] = details.phone ? "+" + *details.phone : std::string();
    out["can_send_email"] = app.passwords.can_send_email();
    out["is_unconfirmed"] = !details.email_can_sign_in && app.passwords.can_send_email_to(viewer.email);
    out["first_name"] = viewer.first_name;
    out["last_name"] = viewer.last_name;
    out["own_languages"] = {select_option_json("ru", "Русский", viewer.language == "ru"),
        select_option_json("uk", "Українська", viewer.language == "uk"),
        select_option_json("en", "English", viewer.language == "en")};
    // Most people find their zone among the cities. Any other zone is selected in the list below the cities.
    const auto own_zone = canonical_zone_name(viewer.time_zone);
    out["cities"] = nlohmann::json::array();
    for (const auto& c : cities())
        out["cities"].push_back(
            select_option_json(std::string(c.time_zone), tr.text(c.name), c.time_zone == own_zone));
    const bool is_city = std::ranges::find(cities(), own_zone, &city::time_zone) != cities().end();
    auto& zones = out["zones"] = nlohmann::json::array();
    if (!std::binary_search(time_zones().begin(), time_zones().end(), own_zone)) // Etc/GMT+3
        zones.push_back(select_option_json(own_zone, own_zone, true));
    for (const auto& zone : time_zones())
        zones.push_back(select_option_json(zone, zone, zone == own_zone && !is_city));
    for (const auto& topic : slices::notification_topics())
        out["topics"].push_back({{"value", topic.name}, {"label", tr.text(topic.title)},
            {"is_enabled", !details.notifications.muted_topics.contains(topic.name)}});
    out["by_email"] = details.notifications.by_email;
    out["wants_offers"] = details.notifications.wants_offers;
    std::string sellers;
    for (const auto& name : details.sellers)
        sellers += (sellers.empty() ? "" : ", ") + name;
    out["sellers"] = sellers;
    out["by_telegram"] = details.notifications.by_telegram;
    out["quiet_from"] = details.notifications.quiet_from.value_or("");
    out["quiet_to"] = details.notifications.quiet_to.value_or("");
    out["sessions"] = nlohmann::json::array();
    for (const auto& session : details.sessions) {
        nlohmann::json item;
        item["session_id"] = base::to_string(session.session_id);
        item["device"] = browser_display_name(session.user_agent);
        item["is_current"] = session.session_id == viewer.session_id;
        item["method"] = tr.text(sign_in_method_label(session.signed_in_by));
        item["seen"] = tr.text(msg("last active {when}"), {{"when", tr.time_ago(session.last_seen_at)}});
        item["address"] = session.address;
        out["sessions"].push_back(std::move(item));
    }
    return out;
}

async::task<nlohmann::json> load_profile_page_data(
    gateway& app, const visitor& viewer, const form_feedback& feedback)
{
    const auto found = co_await app.db.transact([&](db::transaction& tx) {
        profile_details out;
        out.notifications =
            feedback.notifications ? *feedback.notifications : load_notification_settings(tx, viewer.user_id);
        out.sellers = list_sellers_with_consent(tx, viewer.user_id);
        out.sessions = list_sessions(tx, viewer.user_id);
        if (auto account = find_user(tx, viewer.user_id)) {
            out.phone = std::move(account->phone);
            out.has_stepik = account->stepik_user_id.has_value();
            out.has_telegram = account->telegram_id.has_value();
        }
        if (app.passwords.can_send_email_to(viewer.email))
            out.email_can_sign_in = find_email_recipient(tx, viewer.email, viewer.user_id).can_sign_in;
        return out;
    });
    const page_translator tr(app.pages, viewer);
    auto data = profile_json(app, viewer, tr, found);
    data["no_password"] = !is_sign_in_method_enabled(app, sign_in_option::password);
    data["wrong"] = data["saved"] = nlohmann::json::object();
    if (!feedback.error.empty())
        data["wrong"][feedback.field] = tr.text(feedback.error);
    if (!feedback.saved.empty())
        data["saved"][feedback.saved] = true;
    if (feedback.entered_profile) {
        data["first_name"] = feedback.entered_profile->first_name;
        data["last_name"] = feedback.entered_profile->last_name;
    }
    co_return data;
}

async::task<http::response> render_profile_page(
    gateway& app, const visitor& viewer, const form_feedback& feedback)
{
    const auto data = co_await load_profile_page_data(app, viewer, feedback);
    co_return app.pages.render("profile", data, reader_of(viewer), feedback.error.empty() ? 200 : 422);
}

async::task<http::response> render_mini_app_profile(
    gateway& app, const visitor& viewer, const form_feedback& feedback)
{
    auto data = co_await load_profile_page_data(app, viewer, feedback);
    const auto page_reader = reader_of(viewer);
    data["name"] = page_reader.name.value_or("");
    co_return http::response::html(
        feedback.error.empty() ? 200 : 422, app.pages.render_partial("app_profile", data, page_reader));
}

form_feedback feedback_from_query(const http::request& request)
{
    form_feedback out;
    if (const auto card = request.query.get("saved"))
        out.saved = *card == "notifications" ? "notifications" : "me";
    return out;
}

async::task<http::response> render_deletion_error(
    gateway& app, const visitor& viewer, std::string_view message)
{
    form_feedback feedback;
    feedback.field = "delete";
    feedback.error = message;
    co_return co_await render_profile_page(app, viewer, feedback);
}

bool is_time_of_day(std::string_view text)
{
    const auto digit = [&](std::size_t position) { return text[position] >= '0' && text[position] <= '9'; };
    return text.size() == 5 && digit(0) && digit(1) && text[2] == ':' && digit(3) && digit(4) &&
           text.substr(0, 2) < "24" && text.substr(3) < "60";
}

user_profile parse_profile_form(const http::request& request)
{
    auto submitted = submitted_form(request);
    user_profile out;
    out.first_name = submitted.text("first_name");
    out.last_name = submitted.text("last_name");
    out.language = submitted.text("language");
    out.time_zone = submitted.text("time_zone");
    submitted.reject_unread_fields();
    return out;
}

// A box that is not selected is not sent.
notification_settings parse_notification_form(const http::request& request)
{
    auto submitted = submitted_form(request);
    notification_settings out;
    out.by_email = submitted.text_or("by_email", "") == "on";
    out.by_telegram = submitted.text_or("by_telegram", "") == "on";
    out.wants_offers = submitted.text_or("wants_offers", "") == "on";
    for (const auto& topic : slices::notification_topics())
        if (submitted.text_or(("topic_" + topic.name).c_str(), "") != "on")
            out.muted_topics.insert(topic.name);
    const auto from = submitted.text("quiet_from");
    const auto to = submitted.text("quiet_to");
    submitted.reject_unread_fields();
    if (!from.empty())
        out.quiet_from = from;
    if (!to.empty())
        out.quiet_to = to;
    return out;
}

// Saves the form of notifications. The outcome has no `error` if that worked.
async::task<form_feedback> save_notification_form(gateway& app, http::request& request, const visitor& viewer)
{
    form_feedback out;
    auto work = [&]() -> async::task<void> {
        out.notifications = parse_notification_form(request);
        const auto params = validate_settings(*out.notifications);
        const auto by = viewer.as_actor(request);
        const auto zone = browser_time_zone(request); // the zone in which the person means these hours
        co_await app.db.transact([&](db::transaction& tx) {
            set_time_zone_if_missing(tx, viewer.session_id, zone);
            save_notification_settings(tx, by, viewer.user_id, params,
                app.pages.text(viewer.language,
                    msg("I agree to receive offers and discounts by email from the authors of my courses")));
        });
    };
    const auto error = co_await catch_form_error_text(app.pages, viewer, work());
    if (error.empty())
        co_return out;
    const bool has_both = out.notifications && out.notifications->quiet_from && out.notifications->quiet_to;
    out.field = "quiet";
    out.error = has_both ? msg("Enter two different times, such as 22:00 and 07:30.")
                         : msg("Enter both a start time and an end time.");
    co_return out;
}

// An account without an email needs no typed confirmation.
bool confirmation_email_matches(const std::string& entered, const std::string& account_email)
{
    return is_placeholder_email(account_email) || base::to_lower(input::parse_email(entered).value.value_or(
                                                      entered)) == base::to_lower(account_email);
}

} // namespace

user_profile validate_settings(user_profile params, const std::string& current_time_zone)
{
    params.first_name = validate_line(params.first_name, "first_name", 100);
    params.last_name = validate_line(params.last_name, "last_name", 100);
    params.language = validate_locale(params.language, "locale");
    if (params.time_zone != current_time_zone && !is_time_zone(params.time_zone))
        throw invalid("time_zone", "Invalid time zone.");
    params.time_zone = canonical_zone_name(params.time_zone); // the database server may lack the old names
    return params;
}

notification_settings validate_settings(notification_settings params)
{
    if (!params.quiet_from && !params.quiet_to)
        return params;
    if (!params.quiet_from || !params.quiet_to || !is_time_of_day(*params.quiet_from) ||
        !is_time_of_day(*params.quiet_to) || *params.quiet_from == *params.quiet_to)
        throw invalid(
            "quiet_from", "Quiet hours must have different start and end times, such as 22:00 and 07:30.");
    return params;
}

async::task<http::response> profile_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto feedback = feedback_from_query(request);
    co_return co_await render_profile_page(app, viewer, feedback);
}

async::task<http::response> mini_app_profile_fragment(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto feedback = feedback_from_query(request);
    co_return co_await render_mini_app_profile(app, viewer, feedback);
}

// Here and below: a crash before COMMIT changes nothing. After COMMIT the change is stored, and sending the
// form again changes nothing more.
async::task<http::response> profile_form(gateway& app, http::request& request, const visitor& viewer)
{
    form_feedback feedback;
    auto work = [&]() -> async::task<void> {
        feedback.entered_profile = parse_profile_form(request);
        const auto params = validate_settings(*feedback.entered_profile, viewer.time_zone);
        const auto by = viewer.as_actor(request);
        co_await app.db.transact([&](db::transaction& tx) { save_profile(tx, by, viewer.user_id, params); });
    };
    const auto error = co_await site::catch_form_error(app.pages, viewer, work());
    if (error.empty())
        co_return http::response::redirect("/profile?saved=1");
    const bool is_name = error.field == "first_name" || error.field == "last_name";
    feedback.field = is_name || error.field == "time_zone" ? error.field : "language";
    feedback.error = is_name ? msg("Use 100 characters or fewer.") : msg("Select an option from the list.");
    co_return co_await render_profile_page(app, viewer, feedback);
}

async::task<http::response> notification_settings_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto feedback = co_await save_notification_form(app, request, viewer);
    if (feedback.error.empty())
        co_return http::response::redirect("/profile?saved=notifications#notifications");
    co_return co_await render_profile_page(app, viewer, feedback);
}

async::task<http::response> app_notifications_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto feedback = co_await save_notification_form(app, request, viewer);
    if (!feedback.error.empty())
        co_return co_await render_mini_app_profile(app, viewer, feedback);
    http::response out;
    out.status = 204;
    out.headers.set("Location", "/profile?saved=notifications");
    co_return out;
}

async::task<http::response> export_my_data_route(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    auto out = http::response::text(200, co_await app.db.transact([&](db::transaction& tx) {
        auto result = export_personal_data(tx, viewer.user_id, viewer.session_id);
        audit_download(
            tx, by, "user.download", audit_user_name(viewer.user_id), {{"file", "coursegate-about-me.json"}});
        return result;
    }),
        "application/json; charset=utf-8");
    out.headers.set("Content-Disposition", "attachment; filename=\"coursegate-about-me.json\"");
    co_return out;
}

async::task<http::response> delete_account_form(gateway& app, http::request& request, const visitor& viewer)
{
    require_fresh_sign_in(viewer);
    auto submitted = submitted_form(request);
    const bool is_confirmed = confirmation_email_matches(submitted.text_or("email", ""), viewer.email);
    submitted.reject_unread_fields();
    if (!is_confirmed)
        co_return co_await render_deletion_error(
            app, viewer, msg("Your account was not deleted: the email address does not match."));
    const auto by = viewer.as_actor(request);
    const bool done = co_await app.db.transact([&](db::transaction& tx) {
        if (is_only_admin(tx, viewer.user_id))
            return false;
        queue_security_alert(tx, viewer.user_id, security_change::changed, msg("Your account was deleted"));
        delete_account(tx, by, viewer.user_id);
        return true;
    });
    if (!done)
        co_return co_await render_deletion_error(app, viewer,
            msg("Your account was not deleted: you are the only admin. Add another admin first."));
    auto anonymous = reader_of(request);
    anonymous.language = viewer.language;
    auto out = app.pages.render("account_deleted", nlohmann::json::object(), anonymous);
    out.headers.add("Set-Cookie", format_expired_cookie(session_cookie));
    clear_last_method_cookie(out);
    out.headers.set("Clear-Site-Data", "\"storage\""); // such as the offline copy of the person's tickets
    co_return out;
}

} // namespace coursegate::web_gateway
