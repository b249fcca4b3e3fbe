#include "domain/ledger.hpp"

namespace coursegate::billing {
namespace {

// A booking that moves `amount` from one account to another.
booking moved(const char* what, const base::uuid& id, const char* how, const money& amount,
    std::string_view to, std::string_view from)
{
    booking out;
    out.key = std::string(what) + "/" + base::to_string(id) + "/" + how;
    out.currency = amount.currency;
    if (amount.parts != 0)
        out.entries = {{to, amount.parts}, {from, -amount.parts}};
    return out;
}

} // namespace

booking received(const base::uuid& payment_id, const money& amount)
{
    return moved("payment", payment_id, "received", amount, "provider", "buyer");
}

booking charged(const base::uuid& payment_id, const money& fee)
{
    return moved("payment", payment_id, "charged", fee, "fees", "provider");
}

booking earned(const base::uuid& order_id, const money& total)
{
    return moved("order", order_id, "earned", total, "buyer", "sales");
}

booking owed_again(const base::uuid& refund_id, const money& amount)
{
    return moved("refund", refund_id, "decided", amount, "sales", "buyer");
}

booking returned(const base::uuid& refund_id, const money& amount)
{
    return moved("refund", refund_id, "returned", amount, "buyer", "provider");
}

booking lost(const base::uuid& dispute_id, const money& amount)
{
    return moved("dispute", dispute_id, "lost", amount, "disputes", "provider");
}

} // namespace coursegate::billing
