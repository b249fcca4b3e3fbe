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

nlohmann::json history_row(const texts::localizer& localizer, const broadcast& b)
{
    return {{"path", "/admin/messages/" + base::to_string(b.id)},
        {"subject", !b.subject.empty() ? b.subject
                    : !b.text.empty()
                        ? truncate_text(render_broadcast_text(b.text, {"", "…", b.course_title}).plain, 60)
                        : localizer.text(texts::say("Message"))},
        {"when", localizer.format_time(b.send_at.value_or(b.created_at))}, {"course_title", b.course_title},
        {"audience", audience_title(localizer, b)},
        {"writer", b.is_automatic ? localizer.text(texts::say("sent automatically")) : b.author},
        {"result", format_delivery_summary(localizer, b)}};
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
    const site::page_translator v(ctx.pages, who);
    nlohmann::json data{{"none", all.empty()}, {"may_write", rights_of(who).can_edit_any()}};
    if (site::drop_extra_row(all, history_rows))
        data["next"] = std::to_string(skipped + history_rows);
    for (const auto& b : all)
        data["messages"].push_back(history_row(v, b));
    co_return ctx.render("broadcasts", data, who);
}

async::task<http::response> broadcast_details_page(
    const site_context& ctx, http::request& request, const site::visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    broadcast b;
    std::optional<site::contact_links> links;
    auto readers = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        b = load_visible_broadcast(tx, who, id);
        auto found = list_recipient_outcomes(tx, id, skipped, history_rows + 1);
        links.emplace(tx, who, found, &recipient_outcome::user_id);
        return found;
    });
    auto data = history_row(site::page_translator(ctx.pages, who), b);
    data["text"] = site::render_message(site::parse_message(b.text)).html;
    data["is_in_progress"] = b.is_in_progress();
    data["may_stop"] =
        b.is_in_progress() && b.state != broadcast_state::stopping && can_stop_broadcast(rights_of(who), b);
    data["may_cancel"] = b.state == broadcast_state::scheduled && can_stop_broadcast(rights_of(who), b);
    data["lacks_mail"] =
        !ctx.bot_ctx.has_mail && (b.state == broadcast_state::scheduled || b.opted_out_count > 0);
    if (site::drop_extra_row(readers, history_rows))
        data["next"] = std::to_string(skipped + history_rows);
    for (const auto& r : readers) {
        nlohmann::json row{{base::api_name_of(r.outcome), true}};
        // Of somebody who is no contact, staff know only the address that they typed.
        links->add_to(row, r.user_id, links->path(r.user_id).empty() ? r.email : "");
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
