#include "domain/yookassa/shop.hpp"

#include "domain/yookassa/api_error.hpp"

#include "coursegate/base/encoding.hpp"

#include <utility>

namespace coursegate::sandbox::yookassa {

namespace {

using namespace std::chrono_literals;

// "2e5c1f07-000f-5000-8000-1a2b3c4d5e6f"
std::string new_id()
{
    return base::to_hex(base::random_bytes(4)) + "-000f-5000-8000-" + base::to_hex(base::random_bytes(6));
}

} // namespace

void yookassa_shop::reset()
{
    shops = {{first_shop, shop{first_shop, first_key, "", true}}};
    payments_.clear();
    refunds_.clear();
    receipts_.clear();
    payment_indexes_.clear();
    refund_indexes_.clear();
    calls_.clear();
    first_open_ = 0;
}

void yookassa_shop::emit_event(std::string_view event, std::string_view object) const
{
    if (on_event)
        on_event(event, object);
}

payment* yookassa_shop::find_payment(std::string_view id)
{
    const auto at = payment_indexes_.find(id);
    return at == payment_indexes_.end() ? nullptr : &payments_[at->second];
}

refund* yookassa_shop::find_refund(std::string_view id)
{
    const auto at = refund_indexes_.find(id);
    return at == refund_indexes_.end() ? nullptr : &refunds_[at->second];
}

payment& yookassa_shop::create_payment(const shop& merchant, payment_params params)
{
    if ((params.saves_method || !params.saved_method.empty()) && !merchant.allows_recurring)
        throw api_error(403, "forbidden", "This store can't make recurring payments. Contact your manager");
    const auto* const saved = find_payment(params.saved_method);
    if (!params.saved_method.empty() &&
        (saved == nullptr || saved->shop != merchant.id || !saved->params.saves_method || !saved->paid_at))
        throw invalid_parameter("payment_method_id", "There is no such saved payment method");
    payment payment;
    payment.id = new_id();
    payment.shop = merchant.id;
    payment.amount = params.amount;
    payment.params = std::move(params);
    payment.params.pay_url += payment.id;
    payment.created_at = clock_.now();
    payment.expires_at = payment.created_at + 1h;
    payment_indexes_.emplace(payment.id, payments_.size());
    auto& out = payments_.emplace_back(std::move(payment));
    if (saved != nullptr && saved->decline_reason.empty())
        pay(out);
    else if (saved != nullptr)
        decline_payment(out, "payment_network", saved->decline_reason);
    return out;
}

bool yookassa_shop::pay(payment& payment)
{
    if (payment.state != state::pending)
        return false;
    const auto now = clock_.now();
    payment.paid_at = now;
    if (payment.params.is_captured)
        mark_succeeded(payment);
    else {
        payment.state = state::waiting_for_capture;
        payment.expires_at = now + std::chrono::days(7);
        emit_event("payment.waiting_for_capture", payment.id);
    }
    return true;
}

bool yookassa_shop::decline_payment(payment& payment, std::string by, std::string reason)
{
    if (payment.state != state::pending && payment.state != state::waiting_for_capture)
        return false;
    payment.state = state::canceled;
    payment.paid_at.reset();
    payment.canceled_by = std::move(by);
    payment.cancel_reason = std::move(reason);
    emit_event("payment.canceled", payment.id);
    return true;
}

void yookassa_shop::capture_payment(payment& payment, std::int64_t amount, receipt_items items)
{
    if (payment.state != state::waiting_for_capture)
        throw invalid_parameter("payment_id", "Payment is not in waiting_for_capture status");
    if (amount < 1 || amount > payment.amount)
        throw invalid_parameter("amount", "Amount to capture is greater than the authorized one");
    payment.amount = amount;
    payment.params.items = std::move(items);
    mark_succeeded(payment);
}

void yookassa_shop::mark_succeeded(payment& payment)
{
    payment.state = state::succeeded;
    payment.captured_at = clock_.now();
    if (!payment.params.items.empty())
        add_receipt({"", payment.shop, payment.id, "", payment.params.items, {{"cashless", payment.amount}}});
    emit_event("payment.succeeded", payment.id);
}

const receipt& yookassa_shop::add_receipt(receipt receipt)
{
    receipt.id = "rt-" + new_id();
    return receipts_.emplace_back(std::move(receipt));
}

void yookassa_shop::cancel_payment(payment& payment)
{
    if (payment.state != state::waiting_for_capture)
        throw invalid_parameter("payment_id", "Payment is not in waiting_for_capture status");
    decline_payment(payment, "merchant", "canceled_by_merchant");
}

refund& yookassa_shop::create_refund(
    payment& payment, std::int64_t amount, std::string description, receipt_items items, std::string by)
{
    if (payment.state != state::succeeded)
        throw invalid_parameter("payment_id", "Only a succeeded payment can be refunded");
    if (payment.refunded == payment.amount)
        throw invalid_parameter("payment_id", "Payment is already refunded");
    if (amount < 1 || amount > payment.amount - payment.refunded)
        throw invalid_parameter("amount", "Refund amount is greater than what is left of the payment");
    refund refund;
    refund.id = new_id();
    refund.shop = payment.shop;
    refund.payment = payment.id;
    refund.amount = amount;
    refund.description = std::move(description);
    refund.items = std::move(items);
    refund.made_by = std::move(by);
    refund.created_at = clock_.now();
    refund.state = state::pending;
    payment.refunded += amount;
    refund_indexes_.emplace(refund.id, refunds_.size());
    auto& out = refunds_.emplace_back(std::move(refund));
    if (settings_.yookassa_refunds != yookassa_refund_result::pending)
        settle_refund(
            out, settings_.yookassa_refunds == yookassa_refund_result::canceled ? "insufficient_funds" : "");
    return out;
}

void yookassa_shop::settle_refund(refund& refund, std::string refused_for)
{
    if (refund.state != state::pending)
        return;
    if (refused_for.empty()) {
        refund.state = state::succeeded;
        if (!refund.items.empty())
            add_receipt(
                {"", refund.shop, refund.payment, refund.id, refund.items, {{"cashless", refund.amount}}});
        emit_event("refund.succeeded", refund.id);
        return;
    }
    refund.state = state::canceled;
    refund.cancel_reason = std::move(refused_for);
    find_payment(refund.payment)->refunded -= refund.amount;
}

void yookassa_shop::expire_overdue_payments()
{
    const auto now = clock_.now();
    const auto has_end = [](const payment& payment) {
        return payment.state == state::succeeded || payment.state == state::canceled;
    };
    while (first_open_ < payments_.size() && has_end(payments_[first_open_]))
        ++first_open_;
    for (auto i = first_open_; i < payments_.size(); ++i)
        if (auto& p = payments_[i]; !has_end(p) && p.expires_at <= now)
            decline_payment(
                p, "yoo_money", p.state == state::pending ? "expired_on_confirmation" : "expired_on_capture");
}

cached_response* yookassa_shop::find_cached_response(const std::string& shop, const std::string& key)
{
    const auto at = calls_.find({shop, key});
    if (at == calls_.end())
        return nullptr;
    if (at->second.at + 24h > clock_.now())
        return &at->second;
    calls_.erase(at);
    return nullptr;
}

void yookassa_shop::cache_response(const std::string& shop, const std::string& key, cached_response response)
{
    response.at = clock_.now();
    calls_[{shop, key}] = std::move(response);
}

} // namespace coursegate::sandbox::yookassa
