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

async::task<http::response> render_my_invitations(db::pool& db, const site::pages& pages, const visitor& who)
{
    const auto found =
        co_await db.transact([&](db::transaction& tx) { return list_user_invitations(tx, who.user_id); });
    const site::page_translator tr(pages, who);
    nlohmann::json data{{"none", found.empty()}, {"invitations", nlohmann::json::array()}};
    for (const auto& one : found)
        data["invitations"].push_back({{"course_title", one.course}, {"waits", one.is_pending},
            {"until", one.until ? tr.format_last_day(*one.until) : std::string()},
            {"path", own_path + ("/" + base::to_string(one.guest_id))}});
    co_return to_response(pages.render_content("invitations", data, reader_of(who)));
}

// A crash before COMMIT changes nothing. After COMMIT, a resent form finds the invitation accepted, or gone.
async::task<http::response> accept_or_decline_form(
    db::pool& db, http::request& request, const visitor& who, bool accepts)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = who.as_actor(request);
    co_await db.transact([&](db::transaction& tx) {
        (accepts ? accept_invitation : decline_invitation)(tx, by, who.user_id, id);
    });
    co_return http::response::redirect(own_path);
}

} // namespace

std::vector<site::inner_route> invitation_pages(db::pool& db, const site::pages& pages)
{
    return {
        {"GET", own_path,
            [&](http::request&, const visitor& who) { return render_my_invitations(db, pages, who); }},
        {"POST", "/invitations/{id}/decline",
            [&](http::request& request, const visitor& who) {
                return accept_or_decline_form(db, request, who, false);
            }},
        {"POST", "/invitations/{id}/accept",
            [&](http::request& request, const visitor& who) {
                return accept_or_decline_form(db, request, who, true);
            }},
    };
}

} // namespace coursegate::guest_list
