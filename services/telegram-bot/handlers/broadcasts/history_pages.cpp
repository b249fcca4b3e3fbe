// The messages that were sent, and the outcome of each.
#include "handlers/broadcasts/audience_picker.hpp"
#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "handlers/broadcasts/site_routes.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"

namespace coursegate::telegram_bot {
namespace {

constexpr int history_rows = 50;

nlohmann::json history_row(const texts::localizer& localizer, const broadcast& broadcast)
{
    return {{"path", "/admin/messages/" + base::to_string(broadcast.id)},
        {"subject",
            !broadcast.subject.empty() ? broadcast.subject
            : !broadcast.text.empty()
                ? truncate_text(
                      render_broadcast_text(broadcast.text, {"", "…", broadcast.course_title}).plain, 60)
                : localizer.text(texts::msg("Message"))},
        {"when", localizer.format_time(broadcast.send_at.value_or(broadcast.created_at))},
        {"course_title", broadcast.course_title}, {"audience", audience_title(localizer, broadcast)},
        {"writer",
            broadcast.is_automatic ? localizer.text(texts::msg("sent automatically")) : broadcast.author},
        {"result", format_delivery_summary(localizer, broadcast)}};
}

async::task<http::response> broadcast_list_page(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    auto broadcasts = co_await ctx.bot_ctx.db.read_once([&](db::transaction& tx) {
        return list_recent_broadcasts(
            tx, rights_of(viewer).viewable_courses(), viewer.user_id, history_rows + 1, skipped);
    });
    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"none", broadcasts.empty()}, {"may_write", rights_of(viewer).can_edit_any()}};
    if (site::drop_extra_row(broadcasts, history_rows))
        data["next"] = std::to_string(skipped + history_rows);
    for (const auto& b : broadcasts)
        data["messages"].push_back(history_row(tr, b));
    co_return ctx.render("broadcasts", data, viewer);
}

async::task<http::response> broadcast_details_page(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    broadcast broadcast;
    std::optional<site::contact_links> links;
    auto recipients = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        broadcast = load_visible_broadcast(tx, viewer, id);
        auto outcomes = list_recipient_outcomes(tx, id, skipped, history_rows + 1);
        links.emplace(tx, viewer, outcomes, &recipient_outcome::user_id);
        return outcomes;
    });
    auto data = history_row(site::page_translator(ctx.pages, viewer), broadcast);
    data["text"] = site::render_message(site::parse_message(broadcast.text)).html;
    data["is_in_progress"] = broadcast.is_in_progress();
    data["may_stop"] = broadcast.is_in_progress() && broadcast.state != broadcast_state::stopping &&
                       can_stop_broadcast(rights_of(viewer), broadcast);
    data["may_cancel"] =
        broadcast.state == broadcast_state::scheduled && can_stop_broadcast(rights_of(viewer), broadcast);
    data["lacks_mail"] = !ctx.bot_ctx.has_mail &&
                         (broadcast.state == broadcast_state::scheduled || broadcast.opted_out_count > 0);
    if (site::drop_extra_row(recipients, history_rows))
        data["next"] = std::to_string(skipped + history_rows);
    for (const auto& recipient : recipients) {
        nlohmann::json row{{base::api_name_of(recipient.outcome), true}};
        // If the recipient is not a contact, staff see only the address that they typed.
        links->add_to(row, recipient.user_id, links->path(recipient.user_id).empty() ? recipient.email : "");
        data["recipients"].push_back(std::move(row));
    }
    co_return ctx.render("broadcast", data, viewer);
}

// One transaction, and idempotent: after a crash, a resent form does the same.
async::task<http::response> handle_stop_form(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await ctx.bot_ctx.db.transact([&](db::transaction& tx) { authorize_and_stop(tx, viewer, by, id); });
    co_return http::response::redirect("/admin/messages/" + base::to_string(id));
}

} // namespace

std::vector<site::inner_route> history_routes(const site_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/messages", by(broadcast_list_page)},
        {"GET", "/admin/messages/{id}", by(broadcast_details_page)},
        {"POST", "/admin/messages/{id}/stop", by(handle_stop_form)},
    };
}

} // namespace coursegate::telegram_bot
