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

payment& yookassa_shop::create_payment(const shop& s, payment_params params)
{
    if ((params.saves_method || !params.saved_method.empty()) && !s.allows_recurring)
        throw api_error(403, "forbidden", "This store can't make recurring payments. Contact your manager");
    const auto* const saved = find_payment(params.saved_method);
    if (!params.saved_method.empty() &&
        (saved == nullptr || saved->shop != s.id || !saved->params.saves_method || !saved->paid_at))
        throw invalid_parameter("payment_method_id", "There is no such saved payment method");
    payment p;
    p.id = new_id();
    p.shop = s.id;
    p.amount = params.amount;
    p.params = std::move(params);
    p.params.pay_url += p.id;
    p.created_at = clock_.now();
    p.expires_at = p.created_at + 1h;
    payment_indexes_.emplace(p.id, payments_.size());
    auto& out = payments_.emplace_back(std::move(p));
    if (saved != nullptr && saved->decline_reason.empty())
        pay(out);
    else if (saved != nullptr)
        decline_payment(out, "payment_network", saved->decline_reason);
    return out;
}

bool yookassa_shop::pay(payment& p)
{
    if (p.state != state::pending)
        return false;
    const auto now = clock_.now();
    p.paid_at = now;
    if (p.params.is_captured)
        mark_succeeded(p);
    else {
        p.state = state::waiting_for_capture;
        p.expires_at = now + std::chrono::days(7);
        emit_event("payment.waiting_for_capture", p.id);
    }
    return true;
}

bool yookassa_shop::decline_payment(payment& p, std::string by, std::string reason)
{
    if (p.state != state::pending && p.state != state::waiting_for_capture)
        return false;
    p.state = state::canceled;
    p.paid_at.reset();
    p.canceled_by = std::move(by);
    p.cancel_reason = std::move(reason);
    emit_event("payment.canceled", p.id);
    return true;
}

void yookassa_shop::capture_payment(payment& p, std::int64_t amount, receipt_items items)
{
    if (p.state != state::waiting_for_capture)
        throw invalid_parameter("payment_id", "Payment is not in waiting_for_capture status");
    if (amount < 1 || amount > p.amount)
        throw invalid_parameter("amount", "Amount to capture is greater than the authorized one");
    p.amount = amount;
    p.params.items = std::move(items);
    mark_succeeded(p);
}

void yookassa_shop::mark_succeeded(payment& p)
{
    p.state = state::succeeded;
    p.captured_at = clock_.now();
    if (!p.params.items.empty())
        add_receipt({"", p.shop, p.id, "", p.params.items, {{"cashless", p.amount}}});
    emit_event("payment.succeeded", p.id);
}

const receipt& yookassa_shop::add_receipt(receipt r)
{
    r.id = "rt-" + new_id();
    return receipts_.emplace_back(std::move(r));
}

void yookassa_shop::cancel_payment(payment& p)
{
    if (p.state != state::waiting_for_capture)
        throw invalid_parameter("payment_id", "Payment is not in waiting_for_capture status");
    decline_payment(p, "merchant", "canceled_by_merchant");
}

refund& yookassa_shop::create_refund(
    payment& p, std::int64_t amount, std::string description, receipt_items items, std::string by)
{
    if (p.state != state::succeeded)
        throw invalid_parameter("payment_id", "Only a succeeded payment can be refunded");
    if (p.refunded == p.amount)
        throw invalid_parameter("payment_id", "Payment is already refunded");
    if (amount < 1 || amount > p.amount - p.refunded)
        throw invalid_parameter("amount", "Refund amount is greater than what is left of the payment");
    refund r;
    r.id = new_id();
    r.shop = p.shop;
    r.payment = p.id;
    r.amount = amount;
    r.description = std::move(description);
    r.items = std::move(items);
    r.made_by = std::move(by);
    r.created_at = clock_.now();
    r.state = state::pending;
    p.refunded += amount;
    refund_indexes_.emplace(r.id, refunds_.size());
    auto& out = refunds_.emplace_back(std::move(r));
    if (settings_.yookassa_refunds != "pending")
        settle_refund(out, settings_.yookassa_refunds == "canceled" ? "insufficient_funds" : "");
    return out;
}

void yookassa_shop::settle_refund(refund& r, std::string refused_for)
{
    if (r.state != state::pending)
        return;
    if (refused_for.empty()) {
        r.state = state::succeeded;
        if (!r.items.empty())
            add_receipt({"", r.shop, r.payment, r.id, r.items, {{"cashless", r.amount}}});
        emit_event("refund.succeeded", r.id);
        return;
    }
    r.state = state::canceled;
    r.cancel_reason = std::move(refused_for);
    find_payment(r.payment)->refunded -= r.amount;
}

void yookassa_shop::expire_overdue_payments()
{
    const auto now = clock_.now();
    const auto has_end = [](const payment& p) {
        return p.state == state::succeeded || p.state == state::canceled;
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

void yookassa_shop::cache_response(const std::string& shop, const std::string& key, cached_response c)
{
    c.at = clock_.now();
    calls_[{shop, key}] = std::move(c);
}

} // namespace coursegate::sandbox::yookassa
