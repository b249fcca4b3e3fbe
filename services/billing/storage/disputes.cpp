#include "storage/disputes.hpp"

#include "domain/input_checks.hpp"
#include "storage/account_rows.hpp"
#include "storage/ledger.hpp"
#include "storage/order_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(dispute, (), (dispute_id, payment_id, note, opened_at, closed_at))

namespace {

constexpr db::statement select_disputes{"billing.disputes_of", R"(
    select d.*, p.currency, p.order_id, a.provider from billing.disputes d
    join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id)
    where p.order_id = $1 order by d.opened_at desc, d.dispute_id desc)"};

constexpr db::statement select_dispute{"billing.dispute", R"(
    select d.*, p.currency, p.order_id, a.provider from billing.disputes d
    join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id)
    where d.dispute_id = $1)"};

constexpr db::statement select_disputed{"billing.disputed_payment", R"(
    select order_id, currency, amount
      - coalesce((select sum(r.amount) from billing.refunds r where r.payment_id = $1), 0)::bigint
      - coalesce((select sum(d.amount) from billing.disputes d where d.payment_id = $1 and d.state <> 'won'), 0)::bigint
      as left_of_it
    from billing.payments where payment_id = $1 and state = 'succeeded')"};

constexpr db::statement insert_dispute{"billing.open_dispute",
    "insert into billing.disputes (dispute_id, payment_id, amount, note) values ($1, $2, $3, $4)"};

constexpr db::statement update_dispute{"billing.close_dispute",
    "update billing.disputes set state = $3, closed_at = now() where dispute_id = $1 and state = any ($2)"
    " returning dispute_id"};

dispute read_dispute(const pqxx::row& r)
{
    auto out = db::read<dispute>(r);
    out.amount = read_money(r, "amount", "currency").value();
    out.state = parse_dispute_state(db::get<std::string>(r, "state"));
    return out;
}

void audit_dispute(
    db::transaction& tx, const site::actor& by, const char* what, const order& o, const dispute& d)
{
    site::write_audit(tx, service, by, what, shown_at(tx, o.seller_id, "order/" + std::to_string(o.number)),
        nullptr,
        {{"amount", decimal_of(d.amount)}, {"currency", to_string(d.amount.currency)}, {"note", d.note}});
}

} // namespace

std::vector<dispute> disputes_of(db::transaction& tx, const base::uuid& order_id)
{
    std::vector<dispute> out;
    for (const auto& r : tx.exec(select_disputes, order_id))
        out.push_back(read_dispute(r));
    return out;
}

dispute open_dispute(db::transaction& tx, const site::actor& by, const base::uuid& payment_id,
    const money& amount, const std::string& note)
{
    using texts::say;
    const auto found = tx.exec(select_disputed, payment_id);
    if (found.empty())
        throw site::not_found("There is no such payment.", "id");
    const auto o = locked_order(tx, db::get<base::uuid>(found[0], "order_id"));
    const auto left = read_money(tx.exec(select_disputed, payment_id)[0], "left_of_it", "currency").value();
    if (amount.parts <= 0 || amount.parts > left.parts || amount.currency != left.currency)
        throw wrong("amount", say("At most {amount} can be argued about."), {{"amount", in_a_text(left)}});
    const auto id = base::new_uuid();
    tx.exec(insert_dispute, id, payment_id, amount.parts, note);
    auto out = read_dispute(tx.exec(select_dispute, id)[0]);
    audit_dispute(tx, by, "dispute.open", o, out);
    return out;
}

void close_dispute(db::transaction& tx, const site::actor& by, const base::uuid& dispute_id, dispute_news how)
{
    const auto found = tx.exec(select_dispute, dispute_id);
    if (found.empty())
        throw site::not_found("There is no such dispute.", "id");
    const auto d = read_dispute(found[0]);
    const auto o = locked_order(tx, db::get<base::uuid>(found[0], "order_id"));
    const auto [from, to] = change_by(how);
    if (tx.exec(update_dispute, dispute_id, from, to).empty())
        throw site::refused(site::refusal::conflict, site::slug::outdated, "This dispute is closed.", "id");
    if (how == dispute_news::lost) {
        book(tx, {o.order_id, o.seller_id}, db::get<std::string>(found[0], "provider"),
            lost(dispute_id, d.amount));
        if (o.state == order_state::paid)
            take_back(tx, o.order_id, site::cause_of(by));
    }
    audit_dispute(tx, by, how == dispute_news::lost ? "dispute.lose" : "dispute.win", o, d);
}

} // namespace coursegate::billing
