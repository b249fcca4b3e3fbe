// The page and API with which the seller approves or declines ticket refund requests.
#include "handlers/tickets/routes.hpp"
#include "storage/shows/show_editing.hpp"
#include "storage/shows/show_queries.hpp"
#include "storage/tickets/returns.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

// The routes require the `refunds` permission. As in billing, it counts only together with `sales`.
show load_show_for_refunds(db::transaction& tx, const http::request& request, const visitor& viewer)
{
    auto found = load_viewable_show(tx, viewer, site::path_uuid(request, "id"));
    site::require_can_view(site::rights_of(viewer, site::right::sales), found.course_id, "id");
    return found;
}

void apply_refund_decision(db::transaction& tx, const context& ctx, const http::request& request,
    const visitor& viewer, bool is_granted)
{
    const auto show = load_show_for_refunds(tx, request, viewer);
    site::require_can_edit(viewer, show.course_id);
    require_own_sales(tx, viewer, show);
    decide_refund_request(tx, ctx.keys, viewer.as_actor(request), show.show_id,
        site::path_uuid(request, "ticket_id"), is_granted);
}

async::task<http::response> render_refund_requests(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto show = load_show_for_refunds(tx, request, viewer);
        nlohmann::json out{{"show_title", show.title}, {"show_path", show.staff_path()}, {"error", error},
            {"may_answer", site::rights_of(viewer).can_edit(show.course_id)}};
        for (const auto& refund_request : list_refund_requests(tx, show.show_id))
            out["requests"].push_back(
                {{"ticket_id", base::to_string(refund_request.requested_ticket.ticket_id)},
                    {"order_id", base::to_string(refund_request.requested_ticket.order_id)},
                    {"number", std::to_string(refund_request.requested_ticket.number)},
                    {"ticket_type_title", refund_request.requested_ticket.ticket_type_title},
                    {"requested_time", tr.format_time(refund_request.requested_at)},
                    {"money", base::format_money(refund_request.amount, tr.language())}});
        out["any"] = out.contains("requests");
        return out;
    });
    auto part = ctx.pages.render_content("ticket_refund_requests", data, tr.page_reader);
    part.is_wide = true;
    co_return site::to_response(part, error.empty() ? 200 : 409);
}

async::task<http::response> refund_requests_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    return render_refund_requests(ctx, request, viewer, "");
}

async::task<http::response> handle_refund_decision(
    const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto answer = form.text("answer");
    form.reject_unread_fields();
    site::validate_one_of(answer, "answer", {"grant", "decline"});
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            apply_refund_decision(tx, ctx, request, viewer, answer == "grant");
        }));
    if (!error.empty())
        co_return co_await render_refund_requests(ctx, request, viewer, error);
    co_return http::response::redirect(
        "/admin/events/" + base::to_string(site::path_uuid(request, "id")) + "/refund-requests");
}

async::task<http::response> list_refund_requests_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return list_refund_requests(tx, load_show_for_refunds(tx, request, viewer).show_id);
    });
    nlohmann::json out{{"requests", nlohmann::json::array()}};
    for (const auto& refund_request : found)
        out["requests"].push_back({{"ticket_id", site::json_of(refund_request.requested_ticket.ticket_id)},
            {"number", refund_request.requested_ticket.number},
            {"order_id", site::json_of(refund_request.requested_ticket.order_id)},
            {"requested_at", site::json_of(refund_request.requested_at)},
            {"currency", base::to_string(refund_request.amount.currency)},
            {"amount", base::to_decimal_string(refund_request.amount)}});
    co_return http::response::json(200, out);
}

async::task<http::response> decide_refund_request_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const bool is_granted = body.flag("is_granted");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        apply_refund_decision(tx, ctx, request, viewer, is_granted);
        return site::stored_response{204, ""};
    });
}

} // namespace

std::vector<site::inner_route> refund_request_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/events/{id}/refund-requests", by(refund_requests_page)},
        {"POST", "/admin/events/{id}/refund-requests/{ticket_id}", by(handle_refund_decision)},
        {"GET", "/v1/shows/{id}/refund-requests", by(list_refund_requests_route)},
        {"POST", "/v1/shows/{id}/refund-requests/{ticket_id}", by(decide_refund_request_route)},
    };
}

} // namespace coursegate::box_office
