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
                : localizer.text(texts::say("Message"))},
        {"when", localizer.format_time(broadcast.send_at.value_or(broadcast.created_at))},
        {"course_title", broadcast.course_title}, {"audience", audience_title(localizer, broadcast)},
        {"writer",
            broadcast.is_automatic ? localizer.text(texts::say("sent automatically")) : broadcast.author},
        {"result", format_delivery_summary(localizer, broadcast)}};
}

async::task<http::response> broadcast_list_page(
    const site_context& ctx, http::request& request, const site::visitor& who)
{
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    auto all = co_await ctx.bot_ctx.db.read_once([&](db::transaction& tx) {
        return list_recent_broadcasts(
            tx, rights_of(who).viewable_courses(), who.user_id, history_rows + 1, skipped);
    });
    const site::page_translator tr(ctx.pages, who);
    nlohmann::json data{{"none", all.empty()}, {"may_write", rights_of(who).can_edit_any()}};
    if (site::drop_extra_row(all, history_rows))
        data["next"] = std::to_string(skipped + history_rows);
    for (const auto& b : all)
        data["messages"].push_back(history_row(tr, b));
    co_return ctx.render("broadcasts", data, who);
}

async::task<http::response> broadcast_details_page(
    const site_context& ctx, http::request& request, const site::visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    broadcast broadcast;
    std::optional<site::contact_links> links;
    auto readers = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        broadcast = load_visible_broadcast(tx, who, id);
        auto found = list_recipient_outcomes(tx, id, skipped, history_rows + 1);
        links.emplace(tx, who, found, &recipient_outcome::user_id);
        return found;
    });
    auto data = history_row(site::page_translator(ctx.pages, who), broadcast);
    data["text"] = site::render_message(site::parse_message(broadcast.text)).html;
    data["is_in_progress"] = broadcast.is_in_progress();
    data["may_stop"] = broadcast.is_in_progress() && broadcast.state != broadcast_state::stopping &&
                       can_stop_broadcast(rights_of(who), broadcast);
    data["may_cancel"] =
        broadcast.state == broadcast_state::scheduled && can_stop_broadcast(rights_of(who), broadcast);
    data["lacks_mail"] = !ctx.bot_ctx.has_mail &&
                         (broadcast.state == broadcast_state::scheduled || broadcast.opted_out_count > 0);
    if (site::drop_extra_row(readers, history_rows))
        data["next"] = std::to_string(skipped + history_rows);
    for (const auto& reader : readers) {
        nlohmann::json row{{base::api_name_of(reader.outcome), true}};
        // Of somebody who is no contact, staff know only the address that they typed.
        links->add_to(row, reader.user_id, links->path(reader.user_id).empty() ? reader.email : "");
        data["readers"].push_back(std::move(row));
    }
    co_return ctx.render("broadcast", data, who);
}

// One transaction, and idempotent: after a crash, a resent form does the same.
async::task<http::response> handle_stop_form(
    const site_context& ctx, http::request& request, const site::visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = who.as_actor(request);
    co_await ctx.bot_ctx.db.transact([&](db::transaction& tx) { authorize_and_stop(tx, who, by, id); });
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
