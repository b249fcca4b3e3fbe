#include "handlers/student/mini_app.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/sign_in/telegram_init_data.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/sign_in/connect_telegram.hpp"
#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_up.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"
#include "handlers/student/dashboard.hpp"
#include "handlers/student/dashboard_html.hpp"
#include "handlers/student/lesson.hpp"
#include "handlers/student/posters_and_covers.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/provisional_accounts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/sign_in/mini_app_sessions.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/http/content_security_policy.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/site/etag.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/student_tabs.hpp"
#include "coursegate/site/time_zones.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {
namespace {

// The text does not advise reopening the app, because some Telegram clients then resend the same expired initData.
constexpr auto sign_in_expired_text = msg("Your Telegram sign-in has expired. Please sign in again.");

struct action_link
{
    std::string_view title;
    std::string url;
};

// A heading, a sentence and links onward, in place of a view.
struct app_message
{
    std::string_view heading;
    std::string_view sentence;
    std::vector<action_link> links{};
};

// The bot gives a sign-in link to any user that it knows; the site has all other sign-in methods.
std::vector<action_link> sign_in_links(const gateway& app)
{
    std::vector<action_link> out;
    if (!app.urls.telegram_bot.empty())
        out.push_back({msg("Sign in with the bot"), app.urls.bot_link() + "?start=site"});
    out.push_back({msg("Open website"), app.urls.site + "/login"});
    return out;
}

http::response render_app_message(
    const gateway& app, int status, const app_message& message, const reader& page_reader)
{
    const auto text = [&](std::string_view msgid) {
        return app.pages.text(
            page_reader.language, msgid, {{"method", std::string(title_of(identity_provider::telegram))}});
    };
    nlohmann::json data;
    data["heading"] = text(message.heading);
    data["sentence"] = text(message.sentence);
    data["next_actions"] = nlohmann::json::array();
    for (const auto& link : message.links) {
        nlohmann::json item;
        item["address"] = link.url;
        item["name"] = text(link.title);
        item["is_first"] = data["next_actions"].empty();
        data["next_actions"].push_back(std::move(item));
    }
    auto out = http::response::html(status, app.pages.render_partial("app_message", data, page_reader));
    out.headers.set("Content-Language", page_reader.language);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

// ---- The Telegram user who launched the app ----

// Empty if the name is missing, or fails the validation of the profile form.
std::string parse_name_field(const nlohmann::json& user, const char* field)
{
    const auto name = user.find(field);
    try {
        return name != user.end() && name->is_string() ? validate_line(name->get<std::string>(), field, 100)
                                                       : "";
    }
    catch (const request_error&) {
        return {};
    }
}

// Parses the `user` field of initData, whose signature the caller has verified. `id` stays 0 if the JSON names no user.
telegram_user parse_telegram_user(const std::string& json)
{
    const auto j = nlohmann::json::parse(json, nullptr, false);
    telegram_user out;
    if (!j.is_object())
        return out;
    const auto id = j.find("id");
    if (id != j.end() && id->is_number_integer() && id->get<std::int64_t>() > 0)
        out.id = id->get<std::int64_t>();
    const auto username = j.find("username");
    if (username != j.end() && username->is_string())
        out.username = username->get<std::string>();
    const auto language = j.find("language_code");
    if (language != j.end() && language->is_string())
        out.language = preferred_language(language->get<std::string>()).value_or("");
    out.first_name = parse_name_field(j, "first_name");
    out.last_name = parse_name_field(j, "last_name");
    return out;
}

// The path of the lesson that a link's parameter, such as "lesson_501", leads to.
std::string start_param_path(const std::string& start_param)
{
    constexpr std::string_view lesson = "lesson_";
    if (!start_param.starts_with(lesson))
        return {};
    const auto id = start_param.substr(lesson.size());
    const bool is_number = !id.empty() && id.size() <= 18 &&
                           std::all_of(id.begin(), id.end(), [](char c) { return c >= '0' && c <= '9'; });
    return is_number ? "/lessons/" + id : std::string();
}

struct launch_input
{
    std::string init_data;
    std::string time_zone; // the device's, or empty
};

launch_input parse_launch_input(const http::request& request)
{
    if (!is_form_type(request.headers.get("Content-Type").value_or("")))
        throw invalid({}, "Invalid form data.");
    constexpr form::limits launch_limits{2 * form::anonymous_limits.bytes, 2}; // initData is escaped twice
    auto submitted = form::parse(request.body, launch_limits);
    launch_input out;
    out.init_data = submitted.text("init_data");
    out.time_zone = submitted.text_or("time_zone", "");
    submitted.reject_unread_fields();
    const bool is_known = out.time_zone != "UTC" && is_time_zone(out.time_zone);
    out.time_zone = is_known ? canonical_zone_name(out.time_zone) : std::string();
    return out;
}

struct app_session_result
{
    app_session_outcome outcome = app_session_outcome::ended;
    std::string language;
    bool is_provisional = false;
};

base::uuid sign_up_by_launch(
    db::transaction& tx, const gateway& app, const http::request& request, telegram_user user)
{
    if (user.language.empty())
        user.language = reader_of(request).language;
    return create_provisional_account(
        tx, app.keys, visitor().as_actor(request), user, boomstream::placeholder_email_domain(app.urls.site));
}

app_session_result begin_app_sign_in(db::transaction& tx, const gateway& app, const http::request& request,
    const telegram_user& user, const init_data& launch, new_session session)
{
    app_session_result out;
    const auto proof_hash = base::sha256(launch.hash);
    const auto known = find_user_by_telegram_id(tx, user.id);
    // An app that was left open resends its old initData. That must not create a new account for a person who has since
    // unlinked Telegram or deleted their account.
    if (!known &&
        (is_launch_known(tx, proof_hash) || was_account_deleted_since(tx, user.id, launch.signed_at)))
        return out;
    visitor viewer;
    viewer.user_id = known ? *known : sign_up_by_launch(tx, app, request, user);
    session.user_id = viewer.user_id;
    out.outcome = start_app_session(tx, viewer.as_actor(request), session, proof_hash);
    if (out.outcome == app_session_outcome::ended)
        return out;
    if (const auto found = find_session(tx, session.token_hash))
        out.language = found->locale;
    out.is_provisional = is_provisional_account(tx, viewer.user_id);
    return out;
}

// In the response, `been_here` is the URL at which the owner of a provisional account links an older account, and is
// empty for all others. `connect_stepik` replaces the links to /connect/stepik, which would open in a browser that has
// no session.
http::response session_response(const gateway& app, const telegram_user& user, const init_data& launch,
    const std::string& token, const std::string& language, bool is_provisional = false)
{
    const auto path = connect_telegram_path(app, user.id, app.urls.telegram_bot.get());
    nlohmann::json payload;
    payload["token"] = token;
    payload["language"] = language;
    payload["start"] = start_param_path(launch.start_param);
    payload["been_here"] = !is_provisional ? ""
                           : has_bot(app)  ? app.urls.bot_link() + "?start=link"
                                           : app.urls.site + path;
    payload["connect_stepik"] = stepik_sign_in_url(app, path);
    auto out = http::response::json(200, payload);
    out.headers.set("Cache-Control", "no-store");
    return out;
}

// A launch that is too old to start a session may continue the session that it started, but only on the same
// device and network: somebody who stole the launch data comes from elsewhere.
async::task<std::optional<app_device>> find_resumable_device(
    gateway& app, const http::request& request, const std::string& token_hash)
{
    auto first_device =
        co_await app.db.transact([&](db::transaction& tx) { return find_session_device(tx, token_hash); });
    const auto agent = truncate_user_agent(request.headers.get("User-Agent").value_or(""));
    if (first_device && (first_device->user_agent != agent ||
                            network_of(first_device->address) != network_of(request.remote_address)))
        first_device.reset();
    co_return first_device;
}

// The lesson may be in a course whose enrollment we have not read yet. The status is then 200, not 404, so that the app
// keeps refreshing the message.
async::task<http::response> unknown_lesson_response(gateway& app, const visitor& viewer)
{
    const auto view = co_await courses::load_student_snapshot(app.db, viewer.user_id);
    const auto& student = view.student;
    app_message message{msg("Lesson video"), msg("Checking your progress on Stepik…")};
    const bool must_connect =
        student.stepik_user_id ? !student.courses_to_connect.empty() : student.unchecked_courses.empty();
    if (app.urls.has_stepik_sign_in && must_connect) {
        message.sentence = msg("Connect Stepik once so we can see which lessons you have passed.");
        message.links = {{msg("Connect Stepik"), app.urls.link_stepik_url()}};
    }
    else if (student.unchecked_courses.empty()) {
        message.sentence = msg(
            "This lesson is not in any of your courses. Enroll in its course on Stepik, and make sure that the same Stepik account is linked here.");
        co_return render_app_message(app, 404, message, reader_of(viewer));
    }
    co_return render_app_message(app, 200, message, reader_of(viewer));
}

http::response no_content_response()
{
    http::response out;
    out.status = 204;
    return out;
}

// The caller reads its fields from the result. The csrf field is ignored: it is present because the site uses
// the same forms.
form parse_app_form(const http::request& request)
{
    auto f = form::parse(request.body);
    f.text_or("csrf", "");
    return f;
}

} // namespace

http::response app_error_response(const gateway& app, int status, const reader& page_reader)
{
    app_message message{msg("Request not allowed"), sign_in_expired_text, sign_in_links(app)};
    const std::vector<action_link> back_links{{msg("Go to my courses"), "/dashboard"}};
    if (status == 404)
        message = {msg("Page not found"),
            msg("The URL may be incorrect, or the page may have been removed. If you followed a link in "
                "your course, let the author know."),
            back_links};
    if (status == 503)
        message = {msg("Page temporarily unavailable"),
            msg("We are working on it. Please try again in a few seconds."), back_links};
    return render_app_message(app, status, message, page_reader);
}

// The shell is sent before the sign-in, so app.js picks the labels in the account's language.
nlohmann::json app_tabs_json(const gateway& app)
{
    nlohmann::json out;
    for (const auto& tab : site::student_tabs()) {
        nlohmann::json details{{"sections", tab.sections}};
        for (const auto language : texts::languages)
            details["labels"][std::string(language)] = app.pages.text(language, tab.title);
        out.push_back({{"path", tab.path}, {"icon", tab.icon}, {"details", details.dump()}});
    }
    return out;
}

async::task<http::response> app_shell(gateway& app, http::request& request)
{
    const auto page_reader = reader_of(request);
    if (!app.urls.has_mini_app)
        co_return app.pages.error_page(404, page_reader);
    nlohmann::json data;
    data["lang"] = page_reader.language;
    data["pages"] = app.pages_in_app;
    data["main_tabs"] = app_tabs_json(app);
    data["shop_path"] = slices::find_page_by_role(slices::page_role::shop).path;
    data["purchases_path"] = slices::find_page_by_role(slices::page_role::purchases).path;
    for (const auto* name : {"site.css", "app.css", "app.js", "controls.js", "live_updates.js", "player.js",
             "telegram.js", "icon.svg"})
    {
        std::string key = name;
        std::replace(key.begin(), key.end(), '.', '_');
        data["asset"][key] = app.pages.asset_path(name);
    }
    data["site"] = app.urls.site + "/dashboard";
    data["has_stepik_sign_in"] = app.urls.has_stepik_sign_in;
    data["bot"] = app.urls.telegram_bot.empty() ? "" : app.urls.bot_link();
    auto out = http::response::html(200, app.pages.render_partial("app", data, page_reader));
    out.headers.set("Content-Language", page_reader.language);
    out.headers.set("Cache-Control", "no-cache");
    out.headers.set("Vary", "Accept-Language, Cookie");
    http::set_csp_directive(out, "frame-ancestors", "'self' " + app.urls.telegram_web);
    app.urls.allow_player(out);
    app.urls.allow_live_streams(out);
    co_return out;
}

// The token is an HMAC of Telegram's signature under our key, so a retry with the same initData gets the same token. A
// crash before COMMIT stores nothing, and the app asks again. After a crash between COMMIT and the response, asking
// again continues the session that was started. An anonymous visitor's account is made in the same transaction.
async::task<http::response> app_session_route(gateway& app, http::request& request)
{
    auto page_reader = reader_of(request);
    if (!app.urls.has_mini_app)
        co_return app.pages.error_page(404, page_reader);
    launch_input submitted;
    init_data launch;
    telegram_user user;
    try {
        submitted = parse_launch_input(request);
        launch = verify_init_data(submitted.init_data, app.providers.app_bot_tokens, base::now());
        user = parse_telegram_user(launch.user);
        if (user.id == 0)
            throw invalid("init_data", "The launch data does not identify a user.");
    }
    catch (const request_error& error) {
        log_failed_sign_in(app, request, "mini_app", sign_in_failure::not_verified, {}, error.message());
        const app_message not_signed_in{
            msg("You are not signed in"), sign_in_expired_text, sign_in_links(app)};
        co_return render_app_message(app, 403, not_signed_in, page_reader);
    }
    if (!user.language.empty())
        page_reader.language = user.language;

    const auto token = base::to_hex(app.keys.hmac("mini_app_session", launch.hash));
    auto session = prepare_session(request, token, sign_in_kind::mini_app);
    session.replaces.reset(); // keep the site's session in the same browser
    session.stepik_proof.reset();
    session.ttl = app_session_ttl;
    session.language = user.language;
    session.time_zone = submitted.time_zone;
    const app_message signed_out{msg("You are signed out"), sign_in_expired_text, sign_in_links(app)};
    try {
        if (launch.is_expired) {
            const auto device = co_await find_resumable_device(app, request, session.token_hash);
            if (device)
                co_return session_response(app, user, launch, token, device->language);
            log_failed_sign_in(
                app, request, "mini_app", sign_in_failure::refused, "telegram/" + std::to_string(user.id));
            co_return render_app_message(app, 403, signed_out, page_reader);
        }
        const auto result = co_await app.db.transact(
            [&](db::transaction& tx) { return begin_app_sign_in(tx, app, request, user, launch, session); });
        if (result.outcome == app_session_outcome::ended) {
            log_failed_sign_in(
                app, request, "mini_app", sign_in_failure::refused, "telegram/" + std::to_string(user.id));
            co_return render_app_message(app, 403, signed_out, page_reader);
        }
        if (result.outcome == app_session_outcome::started)
            count_sign_in();
        co_return session_response(app, user, launch, token, result.language, result.is_provisional);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    auto retry_later = app_error_response(app, 503, page_reader);
    retry_later.headers.set("Retry-After", "5");
    co_return retry_later;
}

async::task<http::response> app_courses_fragment(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    const auto dashboard = co_await load_home(app, request, viewer);
    auto html =
        sign_poster_urls(app, viewer.user_id, courses_html(app.pages, "app_courses", dashboard, page_reader));
    co_return gzip_if_accepted(request, with_etag(request, http::response::html(200, std::move(html))));
}

async::task<http::response> app_lesson_fragment(gateway& app, http::request& request, const visitor& viewer)
{
    const auto page_reader = reader_of(viewer);
    nlohmann::json data;
    try {
        data = co_await lesson_data(app, request, viewer, page_reader);
    }
    catch (const request_error& error) {
        if (error.kind() != error_kind::not_found)
            throw;
    }
    if (data.is_null())
        co_return co_await unknown_lesson_response(app, viewer);
    data["choose"] = data.contains("courses");
    auto html =
        sign_poster_urls(app, viewer.user_id, app.pages.render_partial("app_lesson", data, page_reader));
    co_return http::response::html(200, std::move(html));
}

async::task<http::response> app_refresh_progress_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    co_await refresh_progress_form(app, request, viewer);
    co_return no_content_response();
}

// Here and below: a crash before COMMIT changes nothing. After COMMIT the change is stored, and repeating the
// request changes nothing more.
async::task<http::response> app_language_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto f = parse_app_form(request);
    const auto language = validate_locale(f.text("language"), "language");
    f.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        save_language(tx, by, viewer.user_id, language);
        return true;
    });
    co_return no_content_response();
}

async::task<http::response> app_sign_out_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto by = viewer.as_actor(request);
    co_await app.db.transact(
        [&](db::transaction& tx) { return end_session(tx, by, viewer.user_id, viewer.session_id); });
    const app_message farewell{msg("You are signed out"), msg("To sign in again:"), sign_in_links(app)};
    co_return render_app_message(app, 200, farewell, reader_of(viewer));
}

} // namespace coursegate::web_gateway
