#include "handlers/seller_pages/order_details.hpp"

#include "domain/provider_reasons.hpp"
#include "domain/quantity_proration.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/sales_report.hpp"
#include "handlers/seller_pages/subscription_list.hpp"
#include "storage/disputes.hpp"
#include "storage/duplicate_purchases.hpp"
#include "storage/missing_receipts.hpp"
#include "storage/payments.hpp"
#include "storage/prepayment_final_receipts.hpp"
#include "storage/provider_accounts.hpp"
#include "storage/refund_requests.hpp"
#include "storage/refunds.hpp"
#include "storage/seller_terms.hpp"
#include "storage/subscription_alerts.hpp"
#include "storage/unlock_modes.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/dependent_videos.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

using texts::say;

struct order_details
{
    billing::order order;
    order_source source;
    refund_request_status request;
    std::vector<payment> payments;
    std::vector<refund> refunds;
    std::vector<dispute> disputes;
    money missing;
    std::vector<duplicate_purchase> duplicates;
    std::vector<final_receipt> prepayments;
    std::vector<fiscal_receipt> missing_receipts;
    std::optional<subscription> subscribed; // that the order belongs to
    int dependent_videos = 0;
    bool is_refund_offered = false;
    bool is_buyer_deleted = false;
    std::optional<missing_enrollment> to_enrol;
    bool is_self_employed = false; // the seller
    bool may_refund = false;       // this and the next: the visitor's permissions
    bool may_give = false;
    site::contact_links links;

    // What is neither refunded nor disputed; 0 for a payment that has not succeeded.
    money remaining_amount(const payment& p) const
    {
        auto parts = p.state == payment_state::succeeded ? p.amount.parts : 0;
        for (const auto& r : refunds)
            parts -= r.payment_id == p.payment_id ? r.amount.parts : 0;
        for (const auto& d : disputes)
            parts -= d.payment_id == p.payment_id && d.state != dispute_state::won ? d.amount.parts : 0;
        return {std::max<std::int64_t>(0, parts), p.amount.currency};
    }
};

order_details load_order_details(db::transaction& tx, const visitor& who, const base::uuid& order_id)
{
    order_details out;
    out.order = load_managed_order(tx, who, order_id);
    const auto shop = find_seller(tx, out.order.seller_id).value();
    out.may_refund = has_shop_permission(who, shop, right::refunds);
    const auto sold = find_product(tx, out.order.product_id).value();
    out.may_give = can_grant_free_access(who, sold);
    out.links = {tx, who, {out.order.user_id}, right::sales};
    out.source = find_order_source(tx, out.order.seller_id, out.order.tracking_tag);
    out.request = load_refund_request(tx, out.order);
    out.payments = list_order_payments(tx, order_id);
    out.refunds = list_order_refunds(tx, order_id);
    out.disputes = list_order_disputes(tx, order_id);
    out.duplicates = find_duplicate_purchases(tx, out.order.seller_id, order_id);
    if (out.order.subscription_id)
        out.subscribed = find_subscription(tx, *out.order.subscription_id);
    out.is_refund_offered = out.subscribed && is_refund_offered(tx, order_id);
    out.dependent_videos = site::count_dependent_videos(tx, {out.order.user_id})[base::to_string(order_id)];
    out.missing = amount_due(tx, out.order);
    out.to_enrol = find_missing_enrollment(tx, order_id);
    out.is_buyer_deleted = is_buyer_deleted(tx, out.order.user_id);
    if (!has_shop_permission(who, shop, right::owner)) // taxes are the owner's matter
        return out;
    out.prepayments = final_receipts_of(tx, order_id);
    out.missing_receipts = missing_receipts_of(tx, order_id);
    const auto terms = find_seller_terms(tx, out.order.seller_id);
    out.is_self_employed = (terms && terms->kind == "self_employed") ||
                           is_self_employed(list_provider_accounts(tx, out.order.seller_id));
    return out;
}

struct order_presenter : shop_translator
{
    using shop_translator::shop_translator;

    // What happened, the oldest first.
    nlohmann::json timeline_json(const order_details& w) const
    {
        std::vector<std::pair<base::time_point, std::string>> all;
        const auto add = [&](const std::optional<base::time_point>& at, std::string what) {
            if (at)
                all.emplace_back(*at, std::move(what));
        };
        const auto& o = w.order;
        add(o.created_at, o.is_complimentary
                              ? text(say("Granted for free"))
                              : text(say("Order placed for {total}"), {{"total", money_text(o.total)}}));
        for (const auto& p : w.payments) {
            const auto method = with_test_suffix(*this, provider_label(p.provider), p.is_test);
            add(p.created_at, text(say("Checkout started: {payment_method}"), {{"payment_method", method}}));
            add(p.succeeded_at, text(say("Paid {total}: {payment_method}"),
                                    {{"total", money_text(p.amount)}, {"payment_method", method}}));
        }
        add(o.begins_at,
            text(requires_passed_lessons(o.opens) ? say("Access started") : say("Content unlocked")));
        for (const auto& r : w.refunds) {
            const auto why = r.is_external    ? text(say("refunded in {provider}"),
                                                    {{"provider", provider_label(r.provider)}})
                             : r.is_automatic ? text(r.reason)
                                              : r.reason;
            add(r.decided_at,
                text(why.empty() ? say("Refund of {total} started") : say("Refund of {total} started: {why}"),
                    {{"total", money_text(r.amount)}, {"why", why}}));
            add(r.returned_at,
                text(r.detail == never_arrived ? say("{total} was recorded by mistake and never arrived")
                                               : say("{total} refunded to the buyer"),
                    {{"total", money_text(r.amount)}}));
        }
        for (const auto& one : w.disputes) {
            add(one.opened_at, text(say("Dispute opened for {total}"), {{"total", money_text(one.amount)}}));
            add(one.closed_at,
                one.state == dispute_state::won ? text(say("Dispute won")) : text(say("Dispute lost")));
        }
        if (o.state == order_state::expired)
            add(o.expires_at, text(say("Order expired unpaid")));
        if (o.ends_at && *o.ends_at <= now())
            add(o.ends_at, text(say("Access period ended")));
        std::ranges::stable_sort(all, {}, &std::pair<base::time_point, std::string>::first);
        auto out = nlohmann::json::array();
        for (const auto& [at, what] : all)
            out.push_back({{"when", format_time(at)}, {"what", what}});
        return out;
    }

    // The buyer's refund request, while it is pending.
    nlohmann::json refund_request_json(const refund_request_status& r) const
    {
        if (!r.is_pending)
            return {};
        const bool is_due = r.due && r.due->parts > 0;
        const auto amount = is_due ? *r.due : r.left;
        return {{"why", r.reason}, {"is_due", is_due}, {"is_late", r.due && !is_due},
            {"sum", amount.parts > 0 ? money_text(amount) : std::string()},
            {"parts", std::to_string(amount.parts)}};
    }

    // Open bank transfers, or else the rest of a short one: only the seller can see their money arrive.
    nlohmann::json pending_transfers_json(const order_details& w) const
    {
        auto out = nlohmann::json::array();
        const auto add = [&](std::string payment_id, const money& amount) {
            out.push_back({{"payment_id", std::move(payment_id)}, {"amount", format_plain_amount(amount)},
                {"in", currency_name(amount.currency)}, {"total", money_text(amount)}});
        };
        bool has_arrived = false;
        for (const auto& p : w.payments) {
            if (p.provider == "transfer" && p.state == payment_state::open)
                add(base::to_string(p.payment_id), p.amount);
            has_arrived = has_arrived || (p.provider == "transfer" && p.state == payment_state::succeeded);
        }
        if (out.empty() && has_arrived && w.order.state == order_state::open && w.missing.parts > 0)
            add("", w.missing);
        return out;
    }

    nlohmann::json stuck_refunds_json(const order_details& w) const
    {
        auto out = nlohmann::json::array();
        for (const auto& r : w.refunds)
            if (r.state == refund_state::stuck)
                out.push_back({{"refund_id", base::to_string(r.refund_id)}, {"total", money_text(r.amount)},
                    {"payment_method", provider_label(r.provider)}, {"is_transfer", r.provider == "transfer"},
                    {"cause", r.detail == "manual" ? std::string() : text(refund_failure_text(r.detail))},
                    {"detail", r.detail == "manual" ? std::string() : r.detail}});
        return out;
    }

    nlohmann::json disputes_json(const order_details& w) const
    {
        auto out = nlohmann::json::array();
        for (const auto& one : w.disputes)
            if (one.state == dispute_state::opened)
                out.push_back(
                    {{"dispute_id", base::to_string(one.dispute_id)}, {"total", money_text(one.amount)},
                        {"note", one.is_reported ? text(dispute_reason_text(one.note)) : one.note},
                        {"detail", one.is_reported ? one.note : std::string()},
                        {"is_reported", one.is_reported}});
        return out;
    }

    std::string prepayment_text(const final_receipt& r) const
    {
        const texts::values values{{"total", money_text(r.amount)},
            {"day", r.event_starts_at ? format_day(*r.event_starts_at) : ""}};
        switch (r.state) {
        case final_receipt_state::issued:
            return text(say("YooKassa issued the final receipt for {total}."), values);
        case final_receipt_state::manual:
            return text(say("Issue the final receipt for the prepayment of {total}."), values);
        case final_receipt_state::waiting:
        case final_receipt_state::due:
        case final_receipt_state::not_needed:
            break;
        }
        if (!r.event_starts_at)
            return text(
                say("{total} was prepaid for an event that was cancelled. Refund the payment."), values);
        return text(
            r.is_automatic
                ? say("{total} is a prepayment. YooKassa will issue the final receipt on {day}.")
                : say("Issue a receipt for a prepayment of {total}. The final receipt is due on {day}."),
            values);
    }

    std::string missing_receipt_text(const fiscal_receipt& r) const
    {
        const auto reason = r.status == receipt_status::canceled
                                ? say("YooKassa could not register the receipt.")
                                : say("Receipts are turned off in your YooKassa shop.");
        const auto remedy = r.is_for_refund() ? say("Issue the {total} refund receipt manually.")
                                              : say("Issue the {total} payment receipt manually.");
        return text(reason) + " " + text(remedy, {{"total", money_text(r.amount)}});
    }

    // No provider sends a self-employed seller's receipts to the tax office. The reminders also appear for a test
    // order, which is a rehearsal; its page says that no receipt is due.
    nlohmann::json receipt_reminders_json(const order_details& w) const
    {
        auto out = nlohmann::json::array();
        for (const auto& r : w.prepayments)
            out.push_back(prepayment_text(r));
        for (const auto& r : w.missing_receipts)
            if (r.status == receipt_status::canceled || !w.is_self_employed)
                out.push_back(missing_receipt_text(r));
        if (!w.is_self_employed)
            return out;
        for (const auto& p : w.payments)
            if (p.state == payment_state::succeeded)
                out.push_back(
                    text(say("Issue a receipt for {total} in the “My Tax” app and send it to the buyer."),
                        {{"total", money_text(p.amount)}}));
        for (const auto& r : w.refunds)
            if (r.state == refund_state::returned)
                out.push_back(text(say("{total} was refunded. Correct the receipt in the “My Tax” app."),
                    {{"total", money_text(r.amount)}}));
        return out;
    }

    // The forms for a refund and for a dispute, filled in with what is left. A rejected form keeps what was entered.
    void add_refund_and_dispute_forms(
        nlohmann::json& data, const order_details& w, const refund_fields& sent) const
    {
        const auto amount_for = [&](std::string_view form, const money& left) {
            return nlohmann::json{{"amount", sent.form == form ? sent.amount : format_plain_amount(left)},
                {"in", currency_name(left.currency)}};
        };
        money all{0, w.order.total.currency};
        for (const auto& p : w.payments) {
            const auto left = w.remaining_amount(p);
            all.parts += left.parts;
            if (left.parts == 0 || data.contains("disputable"))
                continue;
            data["disputable"] = amount_for("dispute", left);
            data["disputable"]["payment_id"] = base::to_string(p.payment_id);
            data["disputable"]["note"] = sent.form == "dispute" ? sent.reason : std::string();
        }
        if (all.parts > 0)
            data["left"] = amount_for("refund", all);
        // A partial refund may have revoked access, and the seller can still refund the rest.
        const bool is_paid = w.order.state == order_state::paid;
        data["is_refundable"] = is_paid || (w.order.state == order_state::refunded && all.parts > 0);
        all.parts -= w.order.withheld_amount;
        const bool is_in_stars = all.currency == currency::stars && w.order.total.parts > 0;
        data["is_in_stars"] = is_in_stars;
        if (const int quantity = w.order.quantity - w.order.returned; is_paid && quantity > 1 && !is_in_stars)
            data["piece"] = {{"seen", w.order.returned}, {"of", quantity},
                {"share", all.parts > 0 ? money_text(prorate_amount(all, 1, quantity)) : std::string()},
                {"was_sent", sent.form == "piece"},
                {"why", sent.form == "piece" ? sent.reason : std::string()}};
        if (all.parts > 0 && !w.duplicates.empty())
            data["twice"] = {{"first", std::to_string(w.duplicates.front().first_number)},
                {"amount", format_plain_amount(all)}, {"total", money_text(all)}};
        data["reason"] = sent.form == "refund" ? sent.reason : std::string();
        data["refund_was_sent"] = sent.form == "refund";
        data["dispute_was_sent"] = sent.form == "dispute";
    }
};

} // namespace

std::string_view order_state_label(const order& o)
{
    switch (o.state) {
    case order_state::open:
        return say("awaiting payment");
    case order_state::paid:
        return o.is_complimentary ? say("gifted") : o.is_free() ? say("free order") : say("paid");
    case order_state::expired:
        return say("expired unpaid");
    case order_state::cancelled:
        return say("cancelled");
    case order_state::refunded:
        return say("refunded");
    }
    return {};
}

order load_managed_order(db::transaction& tx, const visitor& who, const base::uuid& order_id)
{
    auto found = find_order(tx, order_id);
    if (!found)
        throw site::not_found("Order not found.", "id");
    hide_large_discount_code(who, load_authorized_shop(tx, who, found->seller_id), *found);
    return std::move(*found);
}

async::task<http::response> render_order_page(
    const context& ctx, const visitor& who, base::uuid order_id, std::string error, refund_fields entered)
{
    const auto w =
        co_await ctx.db.snapshot([&](db::transaction& tx) { return load_order_details(tx, who, order_id); });
    const auto& o = w.order;
    const order_presenter presenter(ctx.pages, who);
    const auto seller = "?seller=" + base::to_string(o.seller_id);

    nlohmann::json data{{"error", error}, {"path", path_of_order(order_id)},
        {"number", std::to_string(o.number)},
        {"state_label", with_test_suffix(presenter, presenter.text(order_state_label(o)), o.is_test)},
        {"is_pending", o.state == order_state::open}, {"has_left", w.is_buyer_deleted},
        {"order_title", title_with_quantity(o.title, o.quantity)},
        {"source", o.tracking_tag.empty() ? nullptr : order_source_json(presenter, w.source)},
        {"is_test", o.is_test}, {"returned", format_refunded_items(presenter, o)},
        {"product_path", path_of_product_editor(o.product_id)}, {"code", o.code},
        {"orders_path", std::string(sales_path) + "/orders" + seller}, {"may_refund", w.may_refund},
        {"may_give", w.may_give}, {"once", base::to_string(base::new_uuid())}};
    w.links.add_to(data, o.user_id, w.subscribed ? w.subscribed->email : o.email);
    if (!w.is_buyer_deleted && !o.is_complimentary && rights_of(who, site::right::students).can_edit_any())
        data["write_path"] = "/admin/new-message?student=" + base::to_string(o.user_id);
    data["total"] = o.is_complimentary ? std::string() : format_price(presenter, o.total);
    if (o.full_price.parts != o.total.parts && !o.is_complimentary)
        data["full_price"] = presenter.money_text(o.full_price);
    if (const auto& s = w.subscribed)
        data["subscription"] = {{"price", format_recurring_price(presenter, s->amount, s->term)},
            {"status", subscription_label(presenter, *s)},
            {"offers_refund", w.may_refund && w.is_refund_offered},
            {"may_end", w.may_refund && !s->is_cancelled()}};
    if (o.ends_at && o.state == order_state::paid)
        data["ends"] = presenter.format_expiry(*o.ends_at);
    if (o.state != order_state::refunded)
        data["unlock_description"] = unlock_mode_text(presenter, o.opens);
    if (w.to_enrol)
        data["to_enrol"] = presenter.text(
            w.to_enrol->has_stepik
                ? say("The buyer is not enrolled on Stepik yet. Videos stay locked until they enroll.")
                : say("The buyer has not linked a Stepik account or enrolled yet. Videos stay locked until they "
                      "do."));
    data["request"] = presenter.refund_request_json(w.request);
    data["is_used"] = w.request.is_used;
    if (w.dependent_videos > 0)
        data["consequences"].push_back(
            presenter.plural(say("If access is revoked, the buyer will lose {n} video."),
                say("If access is revoked, the buyer will lose {n} videos."), w.dependent_videos));
    for (const auto& text : w.request.consequences)
        data["consequences"].push_back(presenter.text(text));
    if (w.request.state == refund_request_state::declined)
        data["declined"] = w.request.answer;
    data["timeline"] = presenter.timeline_json(w);
    data["awaited"] = presenter.pending_transfers_json(w);
    data["stuck"] = presenter.stuck_refunds_json(w);
    data["disputes"] = presenter.disputes_json(w);
    data["may_cancel"] =
        o.state == order_state::open && !o.is_renewal() && (w.may_refund || w.missing == o.total);
    data["waits"] = std::ranges::any_of(w.refunds, // the page waits for the provider's response
        [](const refund& r) { return r.state == refund_state::decided || r.state == refund_state::sent; });
    if (o.state == order_state::open && w.missing.parts > 0 && w.missing.parts < o.total.parts)
        data["missing"] = presenter.money_text(w.missing);
    data["is_paid"] = o.state == order_state::paid;
    data["is_cancelled"] = o.state == order_state::cancelled;
    data["receipt_reminders"] = presenter.receipt_reminders_json(w);
    presenter.add_refund_and_dispute_forms(data, w, entered);
    co_return render_sales_page(ctx, who, "sales_order", data);
}

async::task<http::response> order_page(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const refund_fields nothing;
    co_return co_await render_order_page(ctx, who, id, "", nothing);
}

} // namespace coursegate::billing
