#include "domain/ledger_entries.hpp"

namespace coursegate::billing {
namespace {

// A ledger transaction that moves `amount` from one account to another.
ledger_transaction transfer_entries(const char* subject, const base::uuid& id, const char* action,
    const money& amount, ledger_account to, ledger_account from)
{
    ledger_transaction out;
    out.key = std::string(subject) + "/" + base::to_string(id) + "/" + action;
    out.currency = amount.currency;
    if (amount.parts != 0)
        out.entries = {{to, amount.parts}, {from, -amount.parts}};
    return out;
}

} // namespace

ledger_transaction payment_entries(const base::uuid& payment_id, const money& amount)
{
    return transfer_entries(
        "payment", payment_id, "received", amount, ledger_account::provider, ledger_account::buyer);
}

ledger_transaction fee_entries(const base::uuid& payment_id, const money& fee)
{
    return transfer_entries(
        "payment", payment_id, "charged", fee, ledger_account::fees, ledger_account::provider);
}

ledger_transaction revenue_entries(const base::uuid& order_id, const money& total)
{
    return transfer_entries("order", order_id, "earned", total, ledger_account::buyer, ledger_account::sales);
}

ledger_transaction refund_owed_entries(const base::uuid& refund_id, const money& amount)
{
    return transfer_entries(
        "refund", refund_id, "decided", amount, ledger_account::sales, ledger_account::buyer);
}

ledger_transaction refund_sent_entries(const base::uuid& refund_id, const money& amount)
{
    return transfer_entries(
        "refund", refund_id, "returned", amount, ledger_account::buyer, ledger_account::provider);
}

ledger_transaction chargeback_entries(const base::uuid& dispute_id, const money& amount)
{
    return transfer_entries(
        "dispute", dispute_id, "lost", amount, ledger_account::disputes, ledger_account::provider);
}

} // namespace coursegate::billing
