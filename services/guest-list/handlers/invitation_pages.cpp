#include "handlers/invitation_pages.hpp"

#include "storage/guests.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;

constexpr const char* own_path = "/invitations";

async::task<http::response> render_my_invitations(
    db::pool& db, const site::pages& pages, const visitor& viewer)
{
    const auto found =
        co_await db.transact([&](db::transaction& tx) { return list_user_invitations(tx, viewer.user_id); });
    const site::page_translator tr(pages, viewer);
    nlohmann::json data{{"none", found.empty()}, {"invitations", nlohmann::json::array()}};
    for (const auto& invitation : found)
        data["invitations"].push_back(
            {{"course_title", invitation.course}, {"is_pending", invitation.is_pending},
                {"until", invitation.until ? tr.format_last_day(*invitation.until) : std::string()},
                {"path", own_path + ("/" + base::to_string(invitation.guest_id))}});
    co_return to_response(pages.render_content("invitations", data, reader_of(viewer)));
}

// A crash before COMMIT changes nothing. After COMMIT, a resent form finds the invitation accepted, or gone.
async::task<http::response> accept_or_decline_form(
    db::pool& db, http::request& request, const visitor& viewer, bool accepts)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await db.transact([&](db::transaction& tx) {
        (accepts ? accept_invitation : decline_invitation)(tx, by, viewer.user_id, id);
    });
    co_return http::response::redirect(own_path);
}

} // namespace

std::vector<site::inner_route> invitation_pages(db::pool& db, const site::pages& pages)
{
    return {
        {"GET", own_path,
            [&](http::request&, const visitor& viewer) { return render_my_invitations(db, pages, viewer); }},
        {"POST", "/invitations/{id}/decline",
            [&](http::request& request, const visitor& viewer) {
                return accept_or_decline_form(db, request, viewer, /*accepts=*/false);
            }},
        {"POST", "/invitations/{id}/accept",
            [&](http::request& request, const visitor& viewer) {
                return accept_or_decline_form(db, request, viewer, /*accepts=*/true);
            }},
    };
}

} // namespace coursegate::guest_list
