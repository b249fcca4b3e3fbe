#include "budget.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::mail {
namespace {

// For each mailbox and kind of email.
constexpr int max_requested_per_day = 20;
constexpr int max_unrequested_per_day = 100;

constexpr db::statement select_recipient{"mail.select_recipient", R"(
    select m.mailbox_id, owners.*, sent.*
    from (select coalesce(md5(lower(nullif($2::text, '')))::uuid,
        (select mailbox_id from accounts.v_mailboxes where user_id = $3)) as mailbox_id) m,
      (select count(*) filter (where written_by is null) > 0 as is_known, min(written_by) as written_by
        from accounts.v_emails where lower(email) = lower($1)) owners,
      lateral (select count(*)::int as today, (count(*) filter (where source = $5))::int as from_source from mail_queue q
        where q.mailbox_id = m.mailbox_id and kind = $4 and created_at > now() - interval '1 day') sent)"};

// An email stops counting when its recipient verifies the address, so a whole class can sign up from one network.
constexpr db::statement select_waiting_sources{"mail.select_waiting_sources", R"(
    with used as (select source, count(*) as n from mail_queue q where quota_charged_at > now() - interval '1 day'
        and not exists (select from accounts.v_mailboxes m join accounts.v_emails e using (user_id)
          where m.mailbox_id = q.mailbox_id and e.verified_at >= q.created_at)
      group by source)
    select source, coalesce((select n from used where used.source = w.source), 0)::int as by_source,
      (select coalesce(sum(n), 0) from used)::int as by_all
    from mail_queue w where state = 'waiting' and source is not null and quota_charged_at is null and due_at <= now() and until > now()
    group by source order by by_source, min(due_at))"};

constexpr db::statement charge_oldest{"mail.charge_oldest", R"(
    update mail_queue set quota_charged_at = now() where email_id = (select email_id from mail_queue
      where state = 'waiting' and source = $1 and quota_charged_at is null and due_at <= now() and until > now()
      order by due_at limit 1 for update skip locked))"};

constexpr db::statement mark_held{"mail.mark_held", R"(
    update mail_queue set held_at = now() where email_id in (select email_id from mail_queue
      where state = 'waiting' and source = any ($1) and quota_charged_at is null and held_at is null for update skip locked))"};

// One source leaves a third to the others.
bool fits_budget(int by_source, int by_all, int budget)
{
    return by_all < budget && by_source < budget - budget / 3;
}

} // namespace

budget_decision decide_budget(db::transaction& tx, const queued_email& l)
{
    const auto rows =
        tx.exec(select_recipient, l.to, l.mailbox.empty() ? l.to : l.mailbox, l.user_id, l.kind, l.source);
    const auto r = rows[0];
    budget_decision out{db::get_optional<base::uuid>(r, "mailbox_id")};
    const bool is_known = l.to.empty() || db::get<bool>(r, "is_known");
    const bool is_requested = !l.source.empty();
    if (is_known &&
        db::get<int>(r, "today") < (is_requested ? max_requested_per_day : max_unrequested_per_day))
        return out;
    // The students whom an author has added use that author's share, whatever else comes from their network.
    const auto author = db::get_optional<std::string>(r, "written_by");
    if (author && db::get<int>(r, "today") < max_requested_per_day)
        out.source = author;
    else
        out.source = is_requested ? l.source : base::to_string(out.mailbox_id.value_or(base::uuid{}));
    out.is_dropped = !is_known && db::get<int>(r, "from_source") >= max_requested_per_day;
    return out;
}

bool charge_next_email(db::transaction& tx, int daily_budget)
{
    const auto sources = tx.exec(select_waiting_sources);
    if (sources.empty())
        return false;
    const auto least = sources[0];
    if (fits_budget(db::get<int>(least, "by_source"), db::get<int>(least, "by_all"), daily_budget))
        return tx.exec(charge_oldest, db::get<std::string>(least, "source")).affected_rows() > 0;
    held_emails_counter().increment(static_cast<unsigned>(
        tx.exec(mark_held, db::column<std::string>(sources, "source")).affected_rows()));
    return false;
}

metrics::counter& held_emails_counter()
{
    return metrics::get_counter(
        "coursegate_emails_deferred_total", "Emails that had to wait for the budget of unverified addresses");
}

} // namespace coursegate::mail
