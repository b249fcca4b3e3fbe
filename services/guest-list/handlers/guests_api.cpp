#include "handlers/guests_api.hpp"

#include "storage/guests.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::json_of;
using site::visitor;

async::task<http::response> list_guests_route(db::pool& db, const visitor& viewer)
{
    const auto found =
        co_await db.transact([&](db::transaction& tx) { return list_guests(tx, rights_of(viewer)); });
    co_return http::response::json(200, {{"guests", json_of(found)}});
}

async::task<http::response> invite_guest_route(
    db::pool& db, const invite_urls& urls, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    invitation invitation;
    invitation.course_id = site::validate_id(body.integer("course_id"), "course_id");
    invitation.email = site::validate_email(body.text("email"), "email");
    invitation.until = body.optional_text("until", site::validate_time);
    body.reject_unread_fields();
    site::require_can_edit(rights_of(viewer), invitation.course_id, "course_id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(db, urls.keys, request, by, [&](db::transaction& tx) {
        const auto invited = invite_guest(tx, by, invitation);
        auto out = json_of(invited);
        if (!invited.has_account)
            out["url"] = urls.url_of({.is_personal = true, .id = invited.guest_id});
        return site::json_response(201, out);
    });
}

async::task<http::response> remove_guest_route(
    db::pool& db, const base::keyring& keys, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(db, keys, request, by, [&](db::transaction& tx) {
        remove_guest(tx, by, rights_of(viewer), id);
        return site::stored_response{204, ""};
    });
}

} // namespace

std::vector<site::inner_route> guests_api(db::pool& db, const invite_urls& urls)
{
    return {
        {"GET", "/v1/guests",
            [&](http::request&, const visitor& viewer) { return list_guests_route(db, viewer); }},
        {"POST", "/v1/guests",
            [&](http::request& request, const visitor& viewer) {
                return invite_guest_route(db, urls, request, viewer);
            }},
        {"DELETE", "/v1/guests/{id}",
            [&](http::request& request, const visitor& viewer) {
                return remove_guest_route(db, urls.keys, request, viewer);
            }},
    };
}

} // namespace coursegate::guest_list
