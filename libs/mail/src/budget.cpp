#include "budget.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace coursegate::mail {
namespace {

// For each mailbox and kind of email.
constexpr int max_requested_per_day = 20;
constexpr int max_unrequested_per_day = 100;

constexpr int light_use = 3; // emails of a source in a day: enough for a mistyped address and a resend

constexpr db::statement select_recipient{"mail.select_recipient", R"(
    select m.mailbox_id, owners.*, sent.*,
      (select count(*)::int from mail_queue where requester = $5 and source is null
        and created_at > now() - interval '1 day') as free_for_source
    from (select coalesce(md5(lower(nullif($2::text, '')))::uuid,
        (select mailbox_id from accounts.v_mailboxes where user_id = $3)) as mailbox_id) m,
      (select count(*) filter (where written_by is null) > 0 as is_known, min(written_by) as written_by
        from accounts.v_emails where lower(email) = lower($1)) owners,
      lateral (select count(*)::int as today, (count(*) filter (where source = $5))::int as from_source from mail_queue q
        where q.mailbox_id = m.mailbox_id and kind = $4 and created_at > now() - interval '1 day') sent)"};

// An email stops counting when its recipient verifies the address, so a whole class can sign up from one network.
constexpr db::statement select_charges{"mail.select_charges", R"(
    select source, coalesce(requester, source) as requester, date_part('epoch', now() - quota_charged_at)::int as age
    from mail_queue q where quota_charged_at > now() - interval '1 day'
      and not exists (select from accounts.v_mailboxes m join accounts.v_emails e using (user_id)
        where m.mailbox_id = q.mailbox_id and e.verified_at >= q.created_at)
    order by quota_charged_at desc)"};

constexpr db::statement select_waiting_sources{"mail.select_waiting_sources", R"(
    select source, coalesce(requester, source) as requester from mail_queue
    where state = 'waiting' and source is not null and quota_charged_at is null and due_at <= now() and until > now()
    group by 1, 2 order by min(due_at))"};

constexpr db::statement charge_oldest{"mail.charge_oldest", R"(
    update mail_queue set quota_charged_at = now() where email_id = (select email_id from mail_queue
      where state = 'waiting' and source = $1 and coalesce(requester, source) = $2 and quota_charged_at is null
        and due_at <= now() and until > now()
      order by due_at limit 1 for update skip locked))"};

constexpr db::statement mark_held{"mail.mark_held", R"(
    update mail_queue set held_at = now() where email_id in (select email_id from mail_queue
      where state = 'waiting' and source = any ($1) and quota_charged_at is null and held_at is null for update skip locked))"};

// Counts unanswered requests rather than charges, because only an address without an account is charged.
constexpr db::statement select_outlook{"mail.select_outlook", R"(
    select count(*)::int as requests, exists (select from mail_problems where kind = 'emails') as is_failing
    from (select from mail_queue q where requester = $1 and kind = $2 and created_at > now() - interval '1 day'
      and not exists (select from accounts.v_mailboxes m join accounts.v_emails e using (user_id)
        where m.mailbox_id = q.mailbox_id and e.last_verified_at >= q.created_at) limit $3) unanswered)"};

// A token bucket that holds three quarters of the daily budget, and gains the last quarter in the course of a day.
struct budget_usage
{
    int budget = 0;
    int spent = 0; // the tokens that are missing now
    std::map<std::string, int> by_source{};

    // The last tokens are kept for sources that have used little, and the very last for those that have used nothing.
    bool admits(int used_by_source) const
    {
        const int eighths = used_by_source == 0 ? 6 : used_by_source < light_use ? 5 : 4;
        return spent * 8 < budget * eighths;
    }
};

budget_usage load_usage(db::transaction& tx, int daily_budget)
{
    constexpr std::int64_t seconds_per_day = 24 * 3600;
    budget_usage out{daily_budget};
    int charged_since = 0;
    for (const auto& row : tx.exec(select_charges)) {
        const auto refilled_since = db::get<std::int64_t>(row, "age") * daily_budget / (4 * seconds_per_day);
        out.spent = std::max(out.spent, ++charged_since - static_cast<int>(refilled_since));
        for (const auto& source :
            std::set{db::get<std::string>(row, "source"), db::get<std::string>(row, "requester")})
            ++out.by_source[source];
    }
    return out;
}

} // namespace

budget_decision decide_budget(db::transaction& tx, const queued_email& email)
{
    const auto rows = tx.exec(select_recipient, email.to, email.mailbox.empty() ? email.to : email.mailbox,
        email.user_id, email.kind, email.source);
    const auto row = rows[0];
    budget_decision out{db::get_optional<base::uuid>(row, "mailbox_id")};
    const bool is_known = email.to.empty() || db::get<bool>(row, "is_known");
    const bool is_requested = !email.source.empty();
    // Else a short list of students' addresses would be enough to use up the provider's quota.
    const bool is_flood = db::get<int>(row, "today") >= light_use &&
                          db::get<int>(row, "free_for_source") >= max_requested_per_day;
    if (is_known && !is_flood &&
        db::get<int>(row, "today") < (is_requested ? max_requested_per_day : max_unrequested_per_day))
        return out;
    // The students whom an author has added use that author's share, whatever else comes from their network.
    const auto author = db::get_optional<std::string>(row, "written_by");
    if (author && db::get<int>(row, "today") < max_requested_per_day)
        out.source = author;
    else
        out.source = is_requested ? email.source : base::to_string(out.mailbox_id.value_or(base::uuid{}));
    out.is_dropped = !is_known && db::get<int>(row, "from_source") >= max_requested_per_day;
    return out;
}

bool charge_next_email(db::transaction& tx, int daily_budget)
{
    const auto sources = tx.exec(select_waiting_sources);
    if (sources.empty())
        return false;
    auto usage = load_usage(tx, daily_budget);
    // An imported student needs only one of the two shares: the author's, or that of the student's own network.
    std::vector<int> used;
    for (const auto& r : sources)
        used.push_back(std::min(usage.by_source[db::get<std::string>(r, "source")],
            usage.by_source[db::get<std::string>(r, "requester")]));
    if (const auto least = std::ranges::min_element(used); usage.admits(*least)) {
        const auto r = sources[static_cast<int>(least - used.begin())];
        return tx.exec(charge_oldest, db::get<std::string>(r, "source"), db::get<std::string>(r, "requester"))
                   .affected_rows() > 0;
    }
    held_emails_counter().increment(static_cast<unsigned>(
        tx.exec(mark_held, db::column<std::string>(sources, "source")).affected_rows()));
    return false;
}

bool may_be_delayed(db::transaction& tx, const std::string& source, const std::string& kind, int daily_budget)
{
    const auto rows = tx.exec(select_outlook, source, kind, light_use + 1);
    const int earlier_requests = std::max(0, db::get<int>(rows[0], "requests") - 1);
    return db::get<bool>(rows[0], "is_failing") || !load_usage(tx, daily_budget).admits(earlier_requests);
}

metrics::counter& held_emails_counter()
{
    return metrics::get_counter(
        "coursegate_emails_deferred_total", "Emails that had to wait for the budget of unverified addresses");
}

} // namespace coursegate::mail
