#include "handlers/buyer_pages/paid_order_sections.hpp"

#include "handlers/buyer_pages/landing_page.hpp"
#include "handlers/buyer_pages/order_pages.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace coursegate::billing {

paid_order_view load_paid_order_view(db::transaction& tx, const order& o)
{
    paid_order_view out;
    out.sold_by = find_seller(tx, o.seller_id);
    out.terms = find_seller_terms(tx, o.seller_id);
    if (o.state != order_state::paid)
        return out;
    const auto now = base::now();
    const bool is_renewal = o.begins_at && o.paid_at && *o.begins_at > *o.paid_at + std::chrono::minutes(1);
    if (!is_renewal && (!o.ends_at || *o.ends_at > now))
        out.video = first_video_of(tx, o.order_id);
    out.is_fresh = o.paid_at && now - *o.paid_at < std::chrono::minutes(10);
    out.refund = load_refund_request(tx, o);
    return out;
}

void add_paid_order_data(nlohmann::json& data, const site::page_translator& tr, const paid_order_view& a)
{
    if (a.sold_by)
        data["law"] = legal_details_json(tr, *a.sold_by, a.terms);
    const auto& r = a.refund;
    if (a.video)
        data["first_video"] = {{"lesson_title", a.video->title}, {"starts", a.is_fresh && !r.state},
            {"lesson_path", "/lessons/" + std::to_string(a.video->lesson_id) +
                                "?course=" + std::to_string(a.video->course_id)}};
    const bool is_due = r.due && r.due->parts > 0;
    data["money_back_request"] = {{"may_ask", r.can_request}, {"is_asked", r.is_pending},
        {"declined", r.state == refund_request_state::declined ? r.answer : std::string()},
        {"is_late", r.due && !is_due}, {"due", is_due ? format_money(*r.due, tr.language()) : std::string()}};
    for (const auto& text : r.consequences)
        data["consequences"].push_back(tr.text(text));
}

async::task<http::response> handle_refund_request(
    const context& ctx, http::request& request, const visitor& who)
{
    const auto order_id = site::path_uuid(request, "order");
    auto f = site::submitted_form(request);
    const auto reason = f.text("reason");
    f.reject_unread_fields();
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            request_refund(tx, load_own_order(tx, who, order_id).order_id, reason);
        }));
    if (error.empty())
        co_return http::response::redirect(path_of_purchase(order_id));
    const auto heading = ctx.pages.text(who.language, texts::say("The request was not sent"));
    co_return to_response(
        ctx.pages.message_page(heading, error, path_of_purchase(order_id), reader_of(who)), 422);
}

} // namespace coursegate::billing
