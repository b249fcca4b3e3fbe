#include "handlers/invitation_format.hpp"
#include "handlers/link_routes.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;

std::optional<invitation_ref> invitation_from_path(const link_context& ctx, const http::request& request)
{
    return ctx.urls.parse_token(request.path_parameters.at("secret_token"));
}

http::response invitation_not_found_page(const link_context& ctx, const visitor& viewer)
{
    return to_response(
        ctx.pages.render_content("invitation_not_found", nlohmann::json::object(), reader_of(viewer)), 404);
}

// Opening the page consumes no use: messengers open links for their previews, and another site could redirect a
// signed-in visitor here to reveal their name to the inviter.
async::task<http::response> show_invitation(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const auto invitation = invitation_from_path(ctx, request);
    if (!invitation)
        co_return invitation_not_found_page(ctx, viewer);
    const auto card = co_await ctx.db.transact([&](db::transaction& tx) {
        // The visitor may have verified the address a moment ago, and its event may not have arrived yet.
        if (invitation->is_personal && !viewer.user_id.is_nil())
            match_user_invitations(tx, viewer.user_id);
        return load_invitation_card(tx, *invitation, viewer.user_id);
    });
    if (!card)
        co_return invitation_not_found_page(ctx, viewer);

    const site::page_translator tr(ctx.pages, viewer);
    const auto path = ctx.urls.path_of(*invitation);
    nlohmann::json data{{"headline", invitation_headline(tr, *card)},
        {"until", format_end_date(tr, card->until)},
        {"cover", card->cover_id ? "/covers/" + base::to_string(*card->cover_id) : std::string()},
        {"path", path}, {"is_" + std::string(base::name_of(card->state)), true},
        {"sign_in", viewer.user_id.is_nil() ? "/login?next=" + base::percent_encode(path) : std::string()}};
    co_return to_response(ctx.pages.render_content("invite", data, reader_of(viewer)));
}

// A crash before COMMIT consumes no use. After COMMIT, a resubmitted form finds the user already a guest.
async::task<http::response> accept_invitation_form(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    site::submitted_form(request).reject_unread_fields();
    const auto invitation = invitation_from_path(ctx, request);
    if (!invitation)
        co_return invitation_not_found_page(ctx, viewer);
    const auto by = viewer.as_actor(request);
    const bool has_joined = co_await ctx.db.transact([&](db::transaction& tx) {
        (invitation->is_personal ? accept_by_link : redeem_link)(tx, by, viewer.user_id, invitation->id);
        const auto card = load_invitation_card(tx, *invitation, viewer.user_id);
        return card && card->state == invitation_state::in;
    });
    // The invitation page explains why access was denied.
    co_return http::response::redirect(has_joined ? "/dashboard" : ctx.urls.path_of(*invitation));
}

} // namespace

std::vector<site::inner_route> invite_page_routes(const link_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/invite/{secret_token}", by(show_invitation)},
        {"POST", "/invite/{secret_token}", by(accept_invitation_form)},
    };
}

} // namespace coursegate::guest_list
