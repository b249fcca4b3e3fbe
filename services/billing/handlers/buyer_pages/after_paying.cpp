#include "handlers/buyer_pages/after_paying.hpp"

#include "handlers/buyer_pages/purchase.hpp"
#include "handlers/buyer_pages/story.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

#include <chrono>

namespace coursegate::billing {

after_paying read_after_paying(db::transaction& tx, const order& o)
{
    after_paying out;
    out.sold_by = find_seller(tx, o.seller_id);
    out.terms = terms_of(tx, o.seller_id);
    if (o.state != order_state::paid)
        return out;
    const auto now = base::now();
    const bool is_renewal = o.begins_at && o.paid_at && *o.begins_at > *o.paid_at + std::chrono::minutes(1);
    if (!is_renewal && (!o.ends_at || *o.ends_at > now))
        out.video = first_video_of(tx, o.order_id);
    out.is_fresh = o.paid_at && now - *o.paid_at < std::chrono::minutes(10);
    out.refund = refund_standing_of(tx, o);
    return out;
}

void add_after_paying(nlohmann::json& data, const site::page_words& words, const after_paying& a)
{
    if (a.sold_by)
        data["law"] = law_data(words, *a.sold_by, a.terms);
    const auto& r = a.refund;
    if (a.video)
        data["first_video"] = {{"lesson_title", a.video->title}, {"starts", a.is_fresh && r.state.empty()},
            {"lesson_path", "/lessons/" + std::to_string(a.video->lesson_id) +
                                "?course=" + std::to_string(a.video->course_id)}};
    const bool is_due = r.due && r.due->parts > 0;
    data["money_back_request"] = {{"may_ask", r.may_ask}, {"is_asked", r.waits},
        {"declined", r.state == "declined" ? r.answer : std::string()}, {"is_late", r.due && !is_due},
        {"due", is_due ? shown(*r.due, words.language()) : std::string()}};
    for (const auto& text : r.consequences)
        data["consequences"].push_back(words.text(text));
}

async::task<http::response> refund_request_form(const context& d, http::request& request, const visitor& who)
{
    const auto order_id = site::path_uuid(request, "order");
    auto f = site::sent_form(request);
    const auto reason = f.text("reason");
    f.finish();
    auto body = [&](db::transaction& tx) {
        ask_for_refund(tx, own_order(tx, who, order_id).order_id, reason);
    };
    const auto error = co_await site::fault_in(d.pages, who, d.db.transact(body));
    if (error.empty())
        co_return http::response::redirect(path_of_purchase(order_id));
    const auto heading = d.pages.text(who.language, texts::say("The request was not sent"));
    co_return answer_of(d.pages.short_page(heading, error, path_of_purchase(order_id), reader_of(who)), 422);
}

} // namespace coursegate::billing
