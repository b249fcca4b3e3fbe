#include "handlers/profile/account_api.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/profile/profile.hpp"
#include "storage/accounts/api_keys.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/notification_topics.hpp"

#include <map>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(notification_settings, (), (by_email, by_telegram, quiet_from, quiet_to))

namespace {

// What a PATCH names; the rest stays.
struct account_changes
{
    std::optional<std::string> first_name{};
    std::optional<std::string> last_name{};
    std::optional<std::string> locale{};
    std::optional<std::string> time_zone{};
    std::optional<bool> by_email{};
    std::optional<bool> by_telegram{};
    std::optional<std::optional<std::string>> quiet_from{};
    std::optional<std::optional<std::string>> quiet_to{};
    std::map<std::string, bool> topics{};
};

account_changes parse_account_changes(const http::request& request)
{
    body_reader body(request);
    account_changes out;
    out.first_name = body.optional_text("first_name");
    out.last_name = body.optional_text("last_name");
    out.locale = body.optional_text("locale");
    out.time_zone = body.optional_text("time_zone");
    if (auto notifications = body.optional_object("notifications")) {
        out.by_email = notifications->optional_flag("by_email");
        out.by_telegram = notifications->optional_flag("by_telegram");
        out.quiet_from = notifications->nullable_text("quiet_from");
        out.quiet_to = notifications->nullable_text("quiet_to");
        if (auto topics = notifications->optional_object("topics")) {
            for (const auto& topic : slices::notification_topics())
                if (const auto is_enabled = topics->optional_flag(topic.name.c_str()))
                    out.topics[topic.name] = *is_enabled;
            topics->reject_unread_fields();
        }
        notifications->reject_unread_fields();
    }
    body.reject_unread_fields();
    return out;
}

nlohmann::json key_json(const listed_api_key& key)
{
    nlohmann::json out;
    out["key_id"] = base::to_string(key.key_id);
    out["name"] = key.name;
    out["hint"] = key.hint;
    out["scopes"] = key.scopes;
    out["created_at"] = base::to_iso8601(key.created_at);
    out["expires_at"] = json_of(key.expires_at);
    out["last_used_at"] = json_of(key.last_used_at);
    return out;
}

nlohmann::json session_json(const listed_session& session)
{
    return {{"session_id", base::to_string(session.session_id)},
        {"signed_in_by", base::name_of(session.signed_in_by)},
        {"created_at", base::to_iso8601(session.created_at)},
        {"last_seen_at", base::to_iso8601(session.last_seen_at)},
        {"expires_at", base::to_iso8601(session.expires_at)}, {"device", session.user_agent},
        {"address", session.address}};
}

request_error account_deleted_error()
{
    return request_error(error_kind::unauthorized, slug::unauthorized, "This account has just been deleted.");
}

nlohmann::json load_account_json(db::transaction& tx, const base::uuid& user_id)
{
    const auto account = find_user(tx, user_id);
    const auto profile = load_profile(tx, user_id);
    if (!account || !profile)
        throw account_deleted_error();
    auto out = json_of(*account);
    out["time_zone"] = profile->time_zone;
    const auto notifications = load_notification_settings(tx, user_id);
    out["notifications"] = json_of(notifications);
    for (const auto& topic : slices::notification_topics())
        out["notifications"]["topics"][topic.name] = !notifications.muted_topics.contains(topic.name);
    out["roles"] = json_of(roles_of(tx, user_id));
    out["identities"] = nlohmann::json::array();
    for (const auto& [provider, shown] : list_identities(tx, user_id)) {
        nlohmann::json item;
        item["method"] = name_of(provider);
        item["account"] = shown;
        out["identities"].push_back(std::move(item));
    }
    out["api_keys"] = nlohmann::json::array();
    for (const auto& k : list_api_keys(tx, user_id))
        out["api_keys"].push_back(key_json(k));
    return out;
}

stored_response success_or_not_found(bool was_found)
{
    if (!was_found)
        throw request_error(
            error_kind::not_found, slug::not_found, "Nothing with this ID was found in your account.", "id");
    stored_response out;
    out.status = 204;
    return out;
}

} // namespace

async::task<http::response> my_account_route(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader(request).reject_unread_fields();
    const auto out =
        co_await app.db.snapshot([&](db::transaction& tx) { return load_account_json(tx, viewer.user_id); });
    co_return http::response::json(200, out);
}

// Here and below: a crash before COMMIT changes nothing. After COMMIT the change is stored, and repeating the
// request changes nothing more.
async::task<http::response> update_my_account_route(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto changes = parse_account_changes(request);
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(app, request, by, [&](db::transaction& tx) {
        lock_user_row(tx, viewer.user_id);
        const auto stored = load_profile(tx, viewer.user_id);
        if (!stored)
            throw account_deleted_error();
        auto profile = *stored;
        profile.first_name = changes.first_name.value_or(profile.first_name);
        profile.last_name = changes.last_name.value_or(profile.last_name);
        profile.language = changes.locale.value_or(profile.language);
        profile.time_zone = changes.time_zone.value_or(profile.time_zone);
        auto notifications = load_notification_settings(tx, viewer.user_id);
        notifications.by_email = changes.by_email.value_or(notifications.by_email);
        notifications.by_telegram = changes.by_telegram.value_or(notifications.by_telegram);
        notifications.quiet_from = changes.quiet_from.value_or(notifications.quiet_from);
        notifications.quiet_to = changes.quiet_to.value_or(notifications.quiet_to);
        for (const auto& [topic, is_enabled] : changes.topics)
            if (is_enabled)
                notifications.muted_topics.erase(topic);
            else
                notifications.muted_topics.insert(topic);
        save_profile(tx, by, viewer.user_id, validate_settings(std::move(profile), stored->time_zone));
        save_notification_settings(tx, by, viewer.user_id, validate_settings(std::move(notifications)));
        return json_response(200, load_account_json(tx, viewer.user_id));
    });
}

async::task<http::response> my_sessions_route(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto before = query.cursor();
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await app.db.transact(
        [&](db::transaction& tx) { return list_sessions(tx, viewer.user_id, before, limit + 1); });
    const auto shape = [&](const listed_session& session) {
        auto out = session_json(session);
        out["is_current"] = session.session_id == viewer.session_id;
        return out;
    };
    const auto cursor = [](const listed_session& session) { return cursor_after(session.session_id); };
    co_return http::response::json(200, list_response("sessions", found, limit, shape, cursor));
}

async::task<http::response> end_my_sessions_route(gateway& app, http::request& request, const visitor& viewer)
{
    body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(app, request, by, [&](db::transaction& tx) {
        return json_response(200, {{"ended", end_all_sessions(tx, by, viewer.user_id)}});
    });
}

async::task<http::response> end_my_session_route(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(app, request, by,
        [&](db::transaction& tx) { return success_or_not_found(end_session(tx, by, viewer.user_id, id)); });
}

async::task<http::response> revoke_my_api_key_route(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await write_idempotently(app, request, by, [&](db::transaction& tx) {
        return success_or_not_found(revoke_api_key(tx, by, viewer.user_id, id));
    });
}

} // namespace coursegate::web_gateway
