#include "storage/receipts/missing_receipts.hpp"

#include "storage/sellers/provider_account_rows.hpp"

namespace coursegate::billing {
namespace {

constexpr db::statement insert_missing_receipt{"billing.insert_missing_receipt", R"(
    insert into billing.missing_receipts (receipt_id, payment_id, provider_object_id, amount, status)
    values ($1, $2, $3, $4, $5) on conflict do nothing)"};

constexpr db::statement claim_pending_receipts{"billing.claim_pending_receipts", R"(
    with taken as (update billing.missing_receipts
        set check_at = now() + least(greatest(now() - since, interval '5 seconds'), interval '1 hour')
        where receipt_id = any (array(select receipt_id from billing.missing_receipts
          where status = 'pending' and check_at <= now() order by check_at limit $1 for no key update skip locked))
        returning *)
    select t.*, p.currency, a.*
    from taken t join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id))"};

constexpr db::statement delete_missing_receipt{
    "billing.delete_missing_receipt", "delete from billing.missing_receipts where receipt_id = $1"};

// $2: the provider has rejected the receipt. Without that, only a receipt that has been pending for three days is
// canceled.
constexpr db::statement cancel_missing_receipt{"billing.cancel_missing_receipt", R"(
    update billing.missing_receipts set status = 'canceled', since = now()
    where receipt_id = $1 and status = 'pending' and ($2 or since < now() - interval '3 days'))"};

constexpr db::statement select_missing_receipts{"billing.select_missing_receipts", R"(
    select m.*, p.currency from billing.payments p join billing.missing_receipts m using (payment_id)
    where p.order_id = $1 and m.status <> 'pending' order by m.since)"};

fiscal_receipt read_fiscal_receipt(const pqxx::row& row)
{
    return {db::get<base::uuid>(row, "receipt_id"), db::get<base::uuid>(row, "payment_id"),
        db::get<std::string>(row, "provider_object_id"), read_money(row, "amount", "currency").value(),
        db::get<receipt_status>(row, "status")};
}

} // namespace

const db::due_condition receipt_check_is_due{std::chrono::seconds(2),
    "(select min(check_at) from billing.missing_receipts where status = 'pending') <= now()"};

void track_missing_receipt(db::transaction& tx, const fiscal_receipt& receipt)
{
    if (receipt.status != receipt_status::fine && !receipt.provider_object_id.empty())
        tx.exec(insert_missing_receipt, receipt.receipt_id, receipt.payment_id, receipt.provider_object_id,
            receipt.amount.parts, receipt.status);
}

std::vector<receipt_check> claim_receipt_checks(db::transaction& tx, const base::keyring& keys, int max_count)
{
    std::vector<receipt_check> out;
    for (const auto& r : tx.exec(claim_pending_receipts, max_count))
        out.push_back({read_provider_account(r, keys), read_fiscal_receipt(r)});
    return out;
}

void save_receipt_status(db::transaction& tx, const base::uuid& receipt_id, receipt_status status)
{
    if (status == receipt_status::fine)
        tx.exec(delete_missing_receipt, receipt_id);
    else
        tx.exec(cancel_missing_receipt, receipt_id, status != receipt_status::pending);
}

std::vector<fiscal_receipt> missing_receipts_of(db::transaction& tx, const base::uuid& order_id)
{
    std::vector<fiscal_receipt> out;
    for (const auto& r : tx.exec(select_missing_receipts, order_id))
        out.push_back(read_fiscal_receipt(r));
    return out;
}

} // namespace coursegate::billing
