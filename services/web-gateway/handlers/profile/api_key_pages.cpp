#include "handlers/profile/api_key_pages.hpp"

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/api_key_scopes.hpp"
#include "storage/accounts/api_keys.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view api_keys_path = "/profile/api-keys";
constexpr std::size_t max_key_name_length = 100;
constexpr std::array expiry_day_options{30, 90, 365};

std::vector<slices::api_scope> available_scopes(const visitor& viewer)
{
    return allowed_api_scopes(rights_of(viewer, right::owner).is_staff(), viewer.teams);
}

struct api_key_feedback
{
    std::string error;
    std::string done;
};

nlohmann::json api_key_row_json(const page_translator& tr, const listed_api_key& key)
{
    nlohmann::json out;
    out["key_id"] = base::to_string(key.key_id);
    out["name"] = key.name;
    out["hint"] = key.hint;
    out["revoke"] = tr.text(msg("Revoke {name}"), {{"name", key.name}});
    out["scope_titles"] = nlohmann::json::array();
    for (const auto& s : all_api_scopes())
        if (key.scopes.contains(s.name))
            out["scope_titles"].push_back({{"text", tr.text(s.title)}});
    out["used"] = key.last_used_at
                      ? tr.text(msg("last used {when}"), {{"when", tr.time_ago(*key.last_used_at)}})
                      : tr.text(msg("never used"));
    if (key.expires_at)
        out["until"] = tr.text(key.expired ? msg("expired on {day}") : msg("expires on {day}"),
            {{"day", tr.format_day(*key.expires_at)}});
    else
        out["until"] = tr.text(msg("never expires"));
    return out;
}

nlohmann::json key_form_options(const page_translator& tr, const visitor& viewer)
{
    nlohmann::json out;
    out["scopes"] = nlohmann::json::array();
    for (const auto& s : available_scopes(viewer))
        out["scopes"].push_back({{"scope", s.name}, {"text", tr.text(s.title)}});
    out["days"] = nlohmann::json::array();
    for (const auto days : expiry_day_options)
        out["days"].push_back({{"value", days}, {"text", tr.plural(msg("{n} day"), msg("{n} days"), days)}});
    return out;
}

async::task<http::response> render_api_keys_page(
    gateway& app, const visitor& viewer, api_key_feedback feedback)
{
    const auto keys =
        co_await app.db.transact([&](db::transaction& tx) { return list_api_keys(tx, viewer.user_id); });
    const page_translator tr(app.pages, viewer);
    auto data = key_form_options(tr, viewer);
    data["keys"] = nlohmann::json::array();
    for (const auto& k : keys)
        data["keys"].push_back(api_key_row_json(tr, k));
    data["none"] = keys.empty();
    data["nonce"] = base::to_string(base::new_uuid());
    data["error"] = feedback.error;
    data["done"] = feedback.done;
    co_return app.pages.render("api_keys", data, tr.page_reader, feedback.error.empty() ? 200 : 422);
}

new_api_key parse_new_api_key(form& submitted, const visitor& viewer)
{
    new_api_key out;
    out.user_id = viewer.user_id;
    out.key_id = base::new_uuid();
    out.name = validate_line(submitted.text("name"), "name", max_key_name_length, 1);
    const auto on_offer = available_scopes(viewer);
    for (const auto& name : submitted.checked_boxes("scope-")) {
        const auto has_name = [&name](const slices::api_scope& s) { return s.name == name; };
        if (std::none_of(on_offer.begin(), on_offer.end(), has_name))
            throw invalid("scope", "Unknown scope.");
        out.scopes.emplace(name);
    }
    if (out.scopes.empty())
        throw request_error(error_kind::invalid, slug::missing_field, "Select at least one scope.", "scope");
    if (const auto days = submitted.text("days"); !days.empty())
        out.days = static_cast<int>(validate_number(days, "days", 1, 3650));
    return out;
}

} // namespace

async::task<http::response> api_keys_page(gateway& app, http::request& request, const visitor& viewer)
{
    api_key_feedback feedback;
    if (request.query.get("revoked"))
        feedback.done = app.pages.text(viewer.language, msg("The API key was revoked and no longer works."));
    co_return co_await render_api_keys_page(app, viewer, feedback);
}

// One transaction stores the key, its audit row and the encrypted response. A crash before COMMIT leaves no
// key. After COMMIT, sending the form again shows the same key.
async::task<http::response> create_api_key_form(gateway& app, http::request& request, const visitor& viewer)
{
    require_fresh_sign_in(viewer);
    auto redirect = co_await redirect_if_delegated_session(app, viewer, "/profile/api-keys");
    if (redirect)
        co_return std::move(*redirect);
    stored_response response;
    auto work = [&]() -> async::task<void> {
        auto submitted = submitted_form(request);
        const auto idempotency = form_idempotency_key(viewer, request, submitted);
        auto params = parse_new_api_key(submitted, viewer);
        submitted.reject_unread_fields();
        const auto key = std::string(api_key_prefix) + generate_token();
        params.hint = api_key_hint(key);
        params.key_hash = base::sha256(key);
        const auto by = viewer.as_actor(request);
        response = co_await app.db.transact([&](db::transaction& tx) {
            return run_idempotent(tx, app.keys, idempotency, [&] {
                create_api_key(tx, by, params);
                return json_response(201, {{"key", key}, {"purpose", params.name}});
            });
        });
    };
    api_key_feedback feedback;
    feedback.error = co_await catch_form_error_text(app.pages, viewer, work());
    if (!feedback.error.empty())
        co_return co_await render_api_keys_page(app, viewer, feedback);
    co_return app.pages.render("new_api_key", nlohmann::json::parse(response.body), reader_of(viewer));
}

// A crash before COMMIT leaves the key valid; sending the form again revokes it.
async::task<http::response> revoke_api_key_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto key_id = validate_uuid(submitted.text("key"), "key");
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) { revoke_api_key(tx, by, viewer.user_id, key_id); });
    co_return http::response::redirect(std::string(api_keys_path) + "?revoked=1");
}

} // namespace coursegate::web_gateway
