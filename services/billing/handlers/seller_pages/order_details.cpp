#include "handlers/seller_pages/order_details.hpp"

#include "domain/provider_reasons.hpp"
#include "domain/quantity_proration.hpp"
#include "handlers/buyer_pages/product_display.hpp"
#include "handlers/buyer_pages/subscriptions.hpp"
#include "handlers/seller_pages/page_handlers.hpp"
#include "handlers/seller_pages/page_helpers.hpp"
#include "handlers/seller_pages/sales_report.hpp"
#include "handlers/seller_pages/subscription_list.hpp"
#include "storage/catalog/unlock_modes.hpp"
#include "storage/orders/duplicate_purchases.hpp"
#include "storage/payments.hpp"
#include "storage/receipts/missing_receipts.hpp"
#include "storage/receipts/prepayment_final_receipts.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/refund_requests.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/provider_accounts.hpp"
#include "storage/sellers/seller_terms.hpp"
#include "storage/subscription_alerts.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/dependent_videos.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::billing {
namespace {

using texts::msg;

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
    std::optional<subscription> subscribed; // the order's subscription
    int dependent_videos = 0;
    bool is_refund_offered = false;
    bool is_buyer_deleted = false;
    std::optional<missing_enrollment> to_enrol;
    bool is_self_employed = false; // describes the seller
    bool may_refund = false;       // the visitor may issue refunds
    bool may_give = false;         // the visitor may grant free access
    site::contact_links links;

    // What is neither refunded nor disputed; 0 for a payment that has not succeeded.
    money remaining_amount(const payment& payment) const
    {
        auto parts = payment.state == payment_state::succeeded ? payment.amount.parts : 0;
        for (const auto& r : refunds)
            parts -= r.payment_id == payment.payment_id ? r.amount.parts : 0;
        for (const auto& d : disputes)
            parts -= d.payment_id == payment.payment_id && d.state != dispute_state::won ? d.amount.parts : 0;
        return {std::max<std::int64_t>(0, parts), payment.amount.currency};
    }
};

order_details load_order_details(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    order_details out;
    out.order = load_managed_order(tx, viewer, order_id);
    const auto shop = find_seller(tx, out.order.seller_id).value();
    out.may_refund = has_shop_permission(viewer, shop, right::refunds);
    const auto sold_product = find_product(tx, out.order.product_id).value();
    out.may_give = can_grant_free_access(viewer, sold_product);
    out.links = {tx, viewer, {out.order.user_id}, right::sales};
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
    if (!has_shop_permission(viewer, shop, right::owner)) // taxes are the owner's matter
        return out;
    out.prepayments = final_receipts_of(tx, order_id);
    out.missing_receipts = missing_receipts_of(tx, order_id);
    const auto terms = find_seller_terms(tx, out.order.seller_id);
    out.is_self_employed = (terms && terms->kind == business_type::self_employed) ||
                           is_self_employed(list_provider_accounts(tx, out.order.seller_id));
    return out;
}

struct order_presenter : shop_translator
{
    using shop_translator::shop_translator;

    // What happened, the oldest first.
    nlohmann::json timeline_json(const order_details& details) const
    {
        std::vector<std::pair<base::time_point, std::string>> all;
        const auto add = [&](const std::optional<base::time_point>& time, std::string description) {
            if (time)
                all.emplace_back(*time, std::move(description));
        };
        const auto& order = details.order;
        add(order.created_at, order.is_complimentary ? text(msg("Granted for free"))
                                                     : text(msg("Order placed for {total}"),
                                                           {{"total", money_text(order.total)}}));
        for (const auto& payment : details.payments) {
            const auto method = with_test_suffix(*this, provider_label(payment.provider), payment.is_test);
            add(payment.created_at,
                text(msg("Checkout started: {payment_method}"), {{"payment_method", method}}));
            add(payment.succeeded_at,
                text(msg("Paid {total}: {payment_method}"),
                    {{"total", money_text(payment.amount)}, {"payment_method", method}}));
        }
        add(order.begins_at, text(requires_passed_lessons(order.unlock_mode) ? msg("Access started")
                                                                             : msg("Content unlocked")));
        for (const auto& refund : details.refunds) {
            const auto reason = refund.is_external    ? text(msg("refunded in {provider}"),
                                                            {{"provider", provider_label(refund.provider)}})
                                : refund.is_automatic ? text(refund.reason)
                                                      : refund.reason;
            add(refund.decided_at, text(reason.empty() ? msg("Refund of {total} started")
                                                       : msg("Refund of {total} started: {why}"),
                                       {{"total", money_text(refund.amount)}, {"why", reason}}));
            add(refund.returned_at,
                text(refund.detail == never_arrived ? msg("{total} was recorded by mistake and never arrived")
                                                    : msg("{total} refunded to the buyer"),
                    {{"total", money_text(refund.amount)}}));
        }
        for (const auto& dispute : details.disputes) {
            add(dispute.opened_at,
                text(msg("Dispute opened for {total}"), {{"total", money_text(dispute.amount)}}));
            add(dispute.closed_at,
                dispute.state == dispute_state::won ? text(msg("Dispute won")) : text(msg("Dispute lost")));
        }
        if (order.state == order_state::expired)
            add(order.expires_at, text(msg("Order expired unpaid")));
        if (order.ends_at && *order.ends_at <= now())
            add(order.ends_at, text(msg("Access period ended")));
        std::ranges::stable_sort(all, {}, &std::pair<base::time_point, std::string>::first);
        auto out = nlohmann::json::array();
        for (const auto& [time, description] : all)
            out.push_back({{"when", format_time(time)}, {"description", description}});
        return out;
    }

    // The buyer's refund request, while it is pending.
    nlohmann::json refund_request_json(const refund_request_status& status) const
    {
        if (!status.is_pending)
            return {};
        const bool is_due = status.due && status.due->parts > 0;
        const auto amount = is_due ? *status.due : status.left;
        return {{"reason", status.reason}, {"is_due", is_due}, {"is_late", status.due && !is_due},
            {"sum", amount.parts > 0 ? money_text(amount) : std::string()},
            {"parts", std::to_string(amount.parts)}};
    }

    // The bank transfers for the seller to confirm: the open ones, or else the remainder after one that was too small.
    nlohmann::json pending_transfers_json(const order_details& details) const
    {
        auto out = nlohmann::json::array();
        const auto add = [&](std::string payment_id, const money& amount) {
            out.push_back({{"payment_id", std::move(payment_id)}, {"amount", format_plain_amount(amount)},
                {"in", currency_name(amount.currency)}, {"total", money_text(amount)}});
        };
        bool has_arrived = false;
        for (const auto& payment : details.payments) {
            if (payment.provider == provider_kind::transfer && payment.state == payment_state::open)
                add(base::to_string(payment.payment_id), payment.amount);
            has_arrived = has_arrived || (payment.provider == provider_kind::transfer &&
                                             payment.state == payment_state::succeeded);
        }
        if (out.empty() && has_arrived && details.order.state == order_state::open &&
            details.missing.parts > 0)
            add(/*payment_id=*/"", details.missing);
        return out;
    }

    nlohmann::json stuck_refunds_json(const order_details& details) const
    {
        auto out = nlohmann::json::array();
        for (const auto& refund : details.refunds)
            if (refund.state == refund_state::stuck)
                out.push_back({{"refund_id", base::to_string(refund.refund_id)},
                    {"total", money_text(refund.amount)}, {"payment_method", provider_label(refund.provider)},
                    {"is_transfer", refund.provider == provider_kind::transfer},
                    {"cause", refund.detail == manual_refund_detail
                                  ? std::string()
                                  : text(refund_failure_text(refund.detail))},
                    {"detail", refund.detail == manual_refund_detail ? std::string() : refund.detail}});
        return out;
    }

    nlohmann::json disputes_json(const order_details& details) const
    {
        auto out = nlohmann::json::array();
        for (const auto& dispute : details.disputes)
            if (dispute.state == dispute_state::opened)
                out.push_back({{"dispute_id", base::to_string(dispute.dispute_id)},
                    {"total", money_text(dispute.amount)},
                    {"note", dispute.is_reported ? text(dispute_reason_text(dispute.note)) : dispute.note},
                    {"detail", dispute.is_reported ? dispute.note : std::string()},
                    {"is_reported", dispute.is_reported}});
        return out;
    }

    std::string prepayment_text(const final_receipt& receipt) const
    {
        const texts::values values{{"total", money_text(receipt.amount)},
            {"day", receipt.event_starts_at ? format_day(*receipt.event_starts_at) : ""}};
        switch (receipt.state) {
        case final_receipt_state::issued:
            return text(msg("YooKassa issued the final receipt for {total}."), values);
        case final_receipt_state::manual:
            return text(msg("Issue the final receipt for the prepayment of {total}."), values);
        case final_receipt_state::waiting:
        case final_receipt_state::due:
        case final_receipt_state::not_needed:
            break;
        }
        if (!receipt.event_starts_at)
            return text(
                msg("{total} was prepaid for an event that was cancelled. Refund the payment."), values);
        return text(
            receipt.is_automatic
                ? msg("{total} is a prepayment. YooKassa will issue the final receipt on {day}.")
                : msg("Issue a receipt for a prepayment of {total}. The final receipt is due on {day}."),
            values);
    }

    std::string missing_receipt_text(const fiscal_receipt& receipt) const
    {
        const auto reason = receipt.status == receipt_status::canceled
                                ? msg("YooKassa could not register the receipt.")
                                : msg("Receipts are turned off in your YooKassa shop.");
        const auto remedy = receipt.is_for_refund() ? msg("Issue the {total} refund receipt manually.")
                                                    : msg("Issue the {total} payment receipt manually.");
        return text(reason) + " " + text(remedy, {{"total", money_text(receipt.amount)}});
    }

    // No provider sends a self-employed seller's receipts to the tax office. The reminders also appear for a test
    // order, which is a rehearsal; its page says that no receipt is due.
    nlohmann::json receipt_reminders_json(const order_details& details) const
    {
        auto out = nlohmann::json::array();
        for (const auto& r : details.prepayments)
            out.push_back(prepayment_text(r));
        for (const auto& r : details.missing_receipts)
            if (r.status == receipt_status::canceled || !details.is_self_employed)
                out.push_back(missing_receipt_text(r));
        if (!details.is_self_employed)
            return out;
        for (const auto& payment : details.payments)
            if (payment.state == payment_state::succeeded)
                out.push_back(
                    text(msg("Issue a receipt for {total} in the “My Tax” app and send it to the buyer."),
                        {{"total", money_text(payment.amount)}}));
        for (const auto& refund : details.refunds)
            if (refund.state == refund_state::returned)
                out.push_back(text(msg("{total} was refunded. Correct the receipt in the “My Tax” app."),
                    {{"total", money_text(refund.amount)}}));
        return out;
    }

    // The forms for a refund and for a dispute, filled in with what is left. A rejected form keeps what was entered.
    void add_refund_and_dispute_forms(
        nlohmann::json& data, const order_details& details, const refund_fields& form_values) const
    {
        const auto amount_for = [&](order_form form, const money& remaining) {
            return nlohmann::json{
                {"amount", form_values.form == form ? form_values.amount : format_plain_amount(remaining)},
                {"in", currency_name(remaining.currency)}};
        };
        money all{0, details.order.total.currency};
        for (const auto& payment : details.payments) {
            const auto remaining = details.remaining_amount(payment);
            all.parts += remaining.parts;
            if (remaining.parts == 0 || data.contains("disputable"))
                continue;
            data["disputable"] = amount_for(order_form::dispute, remaining);
            data["disputable"]["payment_id"] = base::to_string(payment.payment_id);
            data["disputable"]["note"] =
                form_values.form == order_form::dispute ? form_values.reason : std::string();
        }
        if (all.parts > 0)
            data["left"] = amount_for(order_form::refund, all);
        // A partial refund may have revoked access, and the seller can still refund the rest.
        const bool is_paid = details.order.state == order_state::paid;
        data["is_refundable"] = is_paid || (details.order.state == order_state::refunded && all.parts > 0);
        all.parts -= details.order.withheld_amount;
        const bool is_in_stars = all.currency == currency::stars && details.order.total.parts > 0;
        data["is_in_stars"] = is_in_stars;
        if (const int quantity = details.order.quantity - details.order.returned;
            is_paid && quantity > 1 && !is_in_stars)
            data["item_refund"] = {{"returned_count", details.order.returned}, {"of", quantity},
                {"share", all.parts > 0 ? money_text(prorate_amount(all, 1, quantity)) : std::string()},
                {"was_sent", form_values.form == order_form::item_refund},
                {"reason", form_values.form == order_form::item_refund ? form_values.reason : std::string()}};
        if (all.parts > 0 && !details.duplicates.empty())
            data["duplicate_purchase"] = {{"first", std::to_string(details.duplicates.front().first_number)},
                {"amount", format_plain_amount(all)}, {"total", money_text(all)}};
        data["reason"] = form_values.form == order_form::refund ? form_values.reason : std::string();
        data["refund_was_sent"] = form_values.form == order_form::refund;
        data["dispute_was_sent"] = form_values.form == order_form::dispute;
    }
};

} // namespace

std::string_view order_state_label(const order& order)
{
    switch (order.state) {
    case order_state::open:
        return msg("awaiting payment");
    case order_state::paid:
        return order.is_complimentary ? msg("gifted") : order.is_free() ? msg("free order") : msg("paid");
    case order_state::expired:
        return msg("expired unpaid");
    case order_state::cancelled:
        return msg("cancelled");
    case order_state::refunded:
        return msg("refunded");
    }
    return {};
}

order load_managed_order(db::transaction& tx, const visitor& viewer, const base::uuid& order_id)
{
    auto found = find_order(tx, order_id);
    if (!found)
        throw site::not_found("Order not found.", "id");
    hide_large_discount_code(viewer, load_authorized_shop(tx, viewer, found->seller_id), *found);
    return std::move(*found);
}

async::task<http::response> render_order_page(const context& ctx, const visitor& viewer, base::uuid order_id,
    std::string error, refund_fields form_values)
{
    const auto details = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_order_details(tx, viewer, order_id); });
    const auto& order = details.order;
    const order_presenter presenter(ctx.pages, viewer);
    const auto seller = "?seller=" + base::to_string(order.seller_id);

    nlohmann::json data{{"error", error}, {"path", path_of_order(order_id)},
        {"number", std::to_string(order.number)},
        {"state_label", with_test_suffix(presenter, presenter.text(order_state_label(order)), order.is_test)},
        {"is_pending", order.state == order_state::open}, {"is_buyer_deleted", details.is_buyer_deleted},
        {"order_title", title_with_quantity(order.title, order.quantity)},
        {"source", order.tracking_tag.empty() ? nullptr : order_source_json(presenter, details.source)},
        {"is_test", order.is_test}, {"returned", format_refunded_items(presenter, order)},
        {"product_path", path_of_product_editor(order.product_id)}, {"code", order.code},
        {"orders_path", std::string(sales_path) + "/orders" + seller}, {"may_refund", details.may_refund},
        {"may_give", details.may_give}, {"nonce", base::to_string(base::new_uuid())}};
    details.links.add_to(data, order.user_id, details.subscribed ? details.subscribed->email : order.email);
    if (!details.is_buyer_deleted && !order.is_complimentary &&
        rights_of(viewer, site::right::students).can_edit_any())
        data["write_path"] = "/admin/new-message?student=" + base::to_string(order.user_id);
    data["total"] = order.is_complimentary ? std::string() : format_price(presenter, order.total);
    if (order.full_price.parts != order.total.parts && !order.is_complimentary)
        data["full_price"] = presenter.money_text(order.full_price);
    if (const auto& subscription = details.subscribed)
        data["subscription"] = {
            {"price", format_recurring_price(presenter, subscription->amount, subscription->term)},
            {"status", subscription_label(presenter, *subscription)},
            {"offers_refund", details.may_refund && details.is_refund_offered},
            {"may_end", details.may_refund && !subscription->is_cancelled()}};
    if (order.ends_at && order.state == order_state::paid)
        data["ends"] = presenter.format_expiry(*order.ends_at);
    if (order.state != order_state::refunded)
        data["unlock_description"] = unlock_mode_text(presenter, order.unlock_mode);
    if (details.to_enrol)
        data["missing_enrollment"] = presenter.text(
            details.to_enrol->has_stepik
                ? msg("The buyer is not enrolled on Stepik yet. Videos stay locked until they enroll.")
                : msg("The buyer has not linked a Stepik account or enrolled yet. Videos stay locked until they "
                      "do."));
    data["request"] = presenter.refund_request_json(details.request);
    data["is_used"] = details.request.is_used;
    if (details.dependent_videos > 0)
        data["consequences"].push_back(
            presenter.plural(msg("If access is revoked, the buyer will lose {n} video."),
                msg("If access is revoked, the buyer will lose {n} videos."), details.dependent_videos));
    for (const auto& text : details.request.consequences)
        data["consequences"].push_back(presenter.text(text));
    if (details.request.state == refund_request_state::declined)
        data["declined"] = details.request.answer;
    data["timeline"] = presenter.timeline_json(details);
    data["pending_transfers"] = presenter.pending_transfers_json(details);
    data["stuck"] = presenter.stuck_refunds_json(details);
    data["disputes"] = presenter.disputes_json(details);
    data["may_cancel"] = order.state == order_state::open && !order.is_renewal() &&
                         (details.may_refund || details.missing == order.total);
    data["waits"] = std::ranges::any_of(details.refunds, // the page waits for the provider's response
        [](const refund& refund) {
            return refund.state == refund_state::decided || refund.state == refund_state::sent;
        });
    if (order.state == order_state::open && details.missing.parts > 0 &&
        details.missing.parts < order.total.parts)
        data["missing"] = presenter.money_text(details.missing);
    data["is_paid"] = order.state == order_state::paid;
    data["is_cancelled"] = order.state == order_state::cancelled;
    data["receipt_reminders"] = presenter.receipt_reminders_json(details);
    presenter.add_refund_and_dispute_forms(data, details, form_values);
    co_return render_sales_page(ctx, viewer, "sales_order", data);
}

async::task<http::response> order_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const refund_fields empty_form;
    co_return co_await render_order_page(ctx, viewer, id, /*error=*/"", empty_form);
}

} // namespace coursegate::billing
