#include "storage/refunds/discrepancies.hpp"
#include "storage/stars/star_charges.hpp"

#include "storage/ledger.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/payments.hpp"
#include "storage/refunds/provider_refunds_and_disputes.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(discrepancy, (), (discrepancy_id, provider, provider_object_id, order_id, found_at))

namespace {

constexpr db::statement insert_discrepancy{"billing.insert_discrepancy", R"(
    insert into billing.discrepancies (discrepancy_id, kind, account_id, provider_object_id, payment_id, order_id,
      our_amount, our_currency, provider_amount, provider_currency)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) on conflict (account_id, provider_object_id, kind) do nothing)"};

constexpr db::statement select_discrepancies{"billing.select_discrepancies", R"(
    select d.*, a.seller_id, a.provider, o.number from billing.discrepancies d
    join billing.provider_accounts a using (account_id) left join billing.orders o using (order_id)
    where a.seller_id = $1 and d.settled_at is null order by d.found_at, d.discrepancy_id)"};

constexpr db::statement lock_discrepancy{"billing.lock_discrepancy", R"(
    select d.*, a.seller_id, a.provider, o.number,
      (select p.provider_object_id from billing.payments p where p.payment_id = d.payment_id) as payment_object_id
    from billing.discrepancies d
    join billing.provider_accounts a using (account_id) left join billing.orders o using (order_id)
    where d.discrepancy_id = $1 and d.settled_at is null for update of d)"};

constexpr db::statement update_settled{"billing.update_settled",
    "update billing.discrepancies set settled_at = now(), settled_by = $2, remedy = $3 where discrepancy_id = $1"};

// Marks the payment as succeeded, with the provider's amount and currency.
constexpr db::statement update_corrected{"billing.update_corrected",
    "update billing.payments set state = $6, amount = $2, currency = $3, provider_object_id = $4, detail = '',"
    " succeeded_at = now(), next_check_at = null where payment_id = $1 and state = any ($5) returning payment_id"};

// `can_be_booked` is false for money in another currency, because the ledger keeps each order in one
// currency.
std::vector<resolution> resolutions_for(discrepancy_kind kind, bool can_be_booked)
{
    if (!can_be_booked || kind == discrepancy_kind::not_paid)
        return {resolution::fine};
    if (kind == discrepancy_kind::amount_mismatch || kind == discrepancy_kind::order_mismatch)
        return {resolution::credit, resolution::refund, resolution::fine};
    return {resolution::credit, resolution::fine};
}

discrepancy read_discrepancy(const pqxx::row& row)
{
    auto out = db::read<discrepancy>(row);
    out.kind = db::get<discrepancy_kind>(row, "kind");
    out.order_number = db::get_optional<std::int64_t>(row, "number");
    out.our_amount = read_money(row, "our_amount", "our_currency");
    out.provider_amount = read_money(row, "provider_amount", "provider_currency");
    out.resolutions = resolutions_for(
        out.kind, out.provider_amount && out.provider_amount->parts > 0 &&
                      (!out.our_amount || out.our_amount->currency == out.provider_amount->currency));
    if (out.kind == discrepancy_kind::unknown && !out.order_id)
        out.resolutions = {resolution::refund, resolution::fine};
    return out;
}

// Credits the buyer with the amount that the provider reports.
void credit_provider_amount(db::transaction& tx, const pqxx::row& row, const discrepancy& mismatch)
{
    const auto payment_id = db::get<base::uuid>(row, "payment_id");
    const auto& provider_amount = mismatch.provider_amount.value();
    const auto [from, to] = transition_for(payment_trigger::succeeded);
    const auto changed = tx.exec(update_corrected, payment_id, provider_amount.parts,
        to_string(provider_amount.currency), mismatch.provider_object_id, from, to);
    if (changed.empty())
        throw site::request_error(site::error_kind::conflict, site::slug::outdated,
            "This payment has already been credited. To return it, refund the order.", "remedy");
    post_to_ledger(tx, {mismatch.order_id.value(), db::get<base::uuid>(row, "seller_id")}, mismatch.provider,
        payment_entries(payment_id, provider_amount));
}

// Counts a refund that an earlier version left for staff to decide.
void accept_external_refund(
    db::transaction& tx, const site::actor& by, const pqxx::row& row, const discrepancy& mismatch)
{
    const auto account_id = db::get<base::uuid>(row, "account_id");
    const provider_refund reported{mismatch.provider_object_id,
        db::get<std::string>(row, "payment_object_id"), mismatch.provider_amount};
    if (!record_external_refund(tx, account_id, reported, site::cause_of(by)))
        schedule_reversals_poll(tx, account_id, reported.payment_object_id);
}

void apply_resolution(db::transaction& tx, const site::actor& by, const pqxx::row& row,
    const discrepancy& mismatch, resolution action)
{
    if (action == resolution::fine)
        return;
    if (mismatch.kind == discrepancy_kind::refunded_at_provider)
        return accept_external_refund(tx, by, row, mismatch);
    if (mismatch.kind == discrepancy_kind::unknown && !mismatch.order_id)
        return refund_unknown_star_charge(tx, mismatch.provider_object_id);
    if (mismatch.kind == discrepancy_kind::unknown)
        return credit_untracked_payment(tx,
            {mismatch.order_id.value(), db::get<base::uuid>(row, "account_id"), mismatch.provider_object_id,
                mismatch.provider_amount.value()},
            site::cause_of(by));
    credit_provider_amount(tx, row, mismatch);
    if (action == resolution::refund)
        refund_surplus(tx, mismatch.order_id.value(), mismatch.provider_amount.value(), "");
    settle_order(tx, mismatch.order_id.value(), site::cause_of(by));
}

} // namespace

std::vector<discrepancy> list_discrepancies(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<discrepancy> out;
    for (const auto& r : tx.exec(select_discrepancies, seller_id))
        out.push_back(read_discrepancy(r));
    return out;
}

void resolve_discrepancy(
    db::transaction& tx, const site::actor& by, const base::uuid& discrepancy_id, resolution action)
{
    const auto found = tx.exec(lock_discrepancy, discrepancy_id);
    if (found.empty())
        throw site::not_found("Discrepancy not found or already resolved.", "id");
    const auto mismatch = read_discrepancy(found[0]);
    if (std::find(mismatch.resolutions.begin(), mismatch.resolutions.end(), action) ==
        mismatch.resolutions.end())
        throw site::request_error(site::error_kind::conflict, site::slug::invalid_value,
            "This resolution does not apply to this discrepancy.", "remedy");
    tx.exec(update_settled, discrepancy_id, by.name(), action);
    apply_resolution(tx, by, found[0], mismatch, action);
    const auto target = mismatch.order_number ? "order/" + std::to_string(*mismatch.order_number)
                                              : "account/" + std::string(base::name_of(mismatch.provider));
    site::write_audit(tx, service, by, "discrepancy.resolve",
        seller_audit_target(tx, db::get<base::uuid>(found[0], "seller_id"), target), nullptr,
        {{"kind", base::name_of(mismatch.kind)}, {"remedy", base::name_of(action)},
            {"object", mismatch.provider_object_id}});
}

void record_discrepancy(db::transaction& tx, const new_discrepancy& mismatch)
{
    const auto parts = [](const std::optional<money>& m) {
        return m ? db::param(m->parts) : db::param(nullptr);
    };
    const auto code = [](const std::optional<money>& m) {
        return m ? db::param(to_string(m->currency)) : db::param(nullptr);
    };
    tx.exec(insert_discrepancy, base::new_uuid(), mismatch.kind, mismatch.account_id,
        mismatch.provider_object_id, mismatch.payment_id, mismatch.order_id, parts(mismatch.our_amount),
        code(mismatch.our_amount), parts(mismatch.provider_amount), code(mismatch.provider_amount));
}

} // namespace coursegate::billing
