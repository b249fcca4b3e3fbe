// A daily email budget, so that emails which anonymous visitors trigger cannot use up the mail provider's quota.
// README.md has the rules.
//
// The queue's rows are the only state. An email is charged in the transaction that claims it, so a crash undoes both or
// neither, and a retry is not charged again. Instances do not wait for each other, so each may overdraw by one email.
#pragma once

#include "coursegate/mail/queue.hpp"
#include "coursegate/metrics/metrics.hpp"

namespace coursegate::mail {

struct budget_decision
{
    std::optional<base::uuid> mailbox_id{};
    std::optional<std::string> source{}; // whose share the email needs; nullopt: it needs no budget
    bool is_dropped = false;
};
budget_decision decide_budget(db::transaction& tx, const queued_email& email);

// Charges one waiting email of the source that has used least, which makes it claimable. False: none may go now.
bool charge_next_email(db::transaction& tx, int daily_budget);

metrics::counter& held_emails_counter();

} // namespace coursegate::mail
