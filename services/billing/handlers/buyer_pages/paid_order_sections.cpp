#include "handlers/buyer_pages/paid_order_sections.hpp"

#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/buyer_pages/order_pages.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace coursegate::billing {

paid_order_view load_paid_order_view(db::transaction& tx, const order& order)
{
    paid_order_view out;
    out.sold_by = find_seller(tx, order.seller_id);
    out.terms = find_seller_terms(tx, order.seller_id);
    if (order.state != order_state::paid)
        return out;
    const auto now = base::now();
    const bool is_renewal =
        order.begins_at && order.paid_at && *order.begins_at > *order.paid_at + std::chrono::minutes(1);
    if (!is_renewal && (!order.ends_at || *order.ends_at > now))
        out.video = first_video_of(tx, order.order_id);
    out.is_fresh = order.paid_at && now - *order.paid_at < std::chrono::minutes(10);
    out.refund = load_refund_request(tx, order);
    return out;
}

void add_paid_order_data(nlohmann::json& data, const site::page_translator& tr, const paid_order_view& view)
{
    if (view.sold_by)
        data["legal_details"] = legal_details_json(tr, *view.sold_by, view.terms);
    const auto& refund_status = view.refund;
    if (view.video)
        data["first_video"] = {{"lesson_title", view.video->title},
            {"starts", view.is_fresh && !refund_status.state},
            {"lesson_path", "/lessons/" + std::to_string(view.video->lesson_id) +
                                "?course=" + std::to_string(view.video->course_id)}};
    const bool is_due = refund_status.due && refund_status.due->parts > 0;
    data["refund_status"] = {{"may_ask", refund_status.can_request}, {"is_asked", refund_status.is_pending},
        {"declined",
            refund_status.state == refund_request_state::declined ? refund_status.answer : std::string()},
        {"is_late", refund_status.due && !is_due},
        {"due", is_due ? format_money(*refund_status.due, tr.language()) : std::string()}};
    for (const auto& text : refund_status.consequences)
        data["consequences"].push_back(tr.text(text));
}

async::task<http::response> handle_refund_request(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto order_id = site::path_uuid(request, "order");
    auto form = site::submitted_form(request);
    const auto reason = form.text("reason");
    form.reject_unread_fields();
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            request_refund(tx, load_own_order(tx, viewer, order_id).order_id, reason);
        }));
    if (error.empty())
        co_return http::response::redirect(path_of_purchase(order_id));
    const auto heading = ctx.pages.text(viewer.language, texts::msg("The request was not sent"));
    co_return to_response(
        ctx.pages.message_page(heading, error, path_of_purchase(order_id), reader_of(viewer)), 422);
}

} // namespace coursegate::billing
