#include "handlers/link_routes.hpp"
#include "storage/links.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;

// The URL grants access, so it is omitted for read-only staff.
nlohmann::json link_json(
    const link_context& ctx, const site::staff_rights& permissions, const guest_link& link)
{
    auto out = site::json_of(link);
    out["url"] = nullptr;
    if (permissions.can_edit(link.course_id))
        out["url"] = ctx.urls.url_of({.is_personal = false, .id = link.link_id});
    return out;
}

base::time_point parse_future_time(std::string_view text, const std::string& field)
{
    const auto out = site::validate_time(text, field);
    if (out <= base::now())
        throw site::invalid(field, "Must be in the future.");
    return out;
}

async::task<http::response> list_links_route(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto permissions = rights_of(viewer);
    const auto found =
        co_await ctx.db.transact([&](db::transaction& tx) { return list_links(tx, permissions); });
    auto list = nlohmann::json::array();
    for (const auto& l : found)
        list.push_back(link_json(ctx, permissions, l));
    co_return http::response::json(200, {{"links", list}});
}

async::task<http::response> get_link_route(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto permissions = rights_of(viewer);
    const auto found = co_await ctx.db.transact([&](db::transaction& tx) {
        auto out = link_json(ctx, permissions, require_visible_link(tx, permissions, id));
        out["guests"] = site::json_of(list_link_guests(tx, id));
        return out;
    });
    co_return http::response::json(200, found);
}

async::task<http::response> create_link_route(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    guest_link params;
    params.course_id = site::validate_id(body.integer("course_id"), "course_id");
    params.name = site::validate_line(body.optional_text("name").value_or(""), "name", max_name_length);
    params.usage_limit =
        static_cast<int>(site::validate_range(body.integer("usage_limit"), "usage_limit", 1, max_uses));
    params.expires_at = body.optional_text("expires_at", parse_future_time);
    params.until = body.optional_text("until", parse_future_time);
    body.reject_unread_fields();
    const auto permissions = rights_of(viewer);
    site::require_can_edit(permissions, params.course_id, "course_id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.urls.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(
            201, link_json(ctx, permissions, create_link(tx, by, viewer.user_id, params)));
    });
}

async::task<http::response> disable_link_route(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.urls.keys, request, by, [&](db::transaction& tx) {
        disable_link(tx, by, rights_of(viewer), id);
        return site::stored_response{204, ""};
    });
}

async::task<http::response> remove_link_guest_route(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto guest_id = site::path_uuid(request, "guest");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.urls.keys, request, by, [&](db::transaction& tx) {
        remove_link_guest(tx, by, rights_of(viewer), id, guest_id);
        return site::stored_response{204, ""};
    });
}

} // namespace

std::vector<site::inner_route> links_api(const link_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/guest-links", by(list_links_route)},
        {"POST", "/v1/guest-links", by(create_link_route)},
        {"GET", "/v1/guest-links/{id}", by(get_link_route)},
        {"DELETE", "/v1/guest-links/{id}", by(disable_link_route)},
        {"DELETE", "/v1/guest-links/{id}/guests/{guest}", by(remove_link_guest_route)},
    };
}

} // namespace coursegate::guest_list
