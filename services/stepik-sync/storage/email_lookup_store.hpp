// Accounts without a Stepik ID, looked up by their email among a course's students. A match is published for
// web-gateway, which owns accounts and links them. Without a match, the lookup is retried with a growing backoff.
//
// Claims work as in lookup_store: a crash during the calls to Stepik only repeats them.
//
// Stepik's search (`members?search=`) does not say what it matched. So a single result is linked only if three
// control searches for parts of the address do not find that student, and the student's name contains no address
// (coursegate/stepik/email_match.hpp). A link thus costs five calls. Otherwise the outcome is `unclear`: the student
// signs in with Stepik, or staff confirm the match. Staff, and addresses that are part of another address here, are
// never linked automatically. v_email_lookups lists the accounts with no match or several.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/course_row.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stepik_sync {

struct email_claim
{
    course_row course;
    std::int64_t learners_group = 0;
    base::uuid user_id{};
    std::string email;
    base::time_point account_updated_at{}; // the account's last change before the email was read
    int not_found_count = 0;
};

// `unclear` is a single match that may be inexact.
// Column: learning.email_lookups.outcome.
BOOST_DEFINE_ENUM_CLASS(email_outcome, found, not_found, several, unclear)

struct email_search
{
    std::vector<std::int64_t> learners{};
    bool is_exact = false; // there is one student, who has exactly this address

    email_outcome outcome() const;
};

class email_store
{
public:
    email_store(db::pool& pool, std::chrono::seconds sweep_every);

    // Queues only new or changed accounts, so it is cheap. The end of a sweep queues all accounts that its
    // course lacks.
    async::task<void> enqueue_new_accounts();
    async::task<std::optional<email_claim>> claim_next_lookup();
    // Publishes stepik_account_found only for an exact match.
    async::task<void> save_search_result(const email_claim& claim, const email_search& search);
    // Stepik rejected the search, so only this lookup backs off.
    async::task<void> record_rejection(const email_claim& claim);
    async::task<void> record_failure(const email_claim& claim); // reported if it lasts
    // Postpones all of the course's lookups.
    async::task<void> postpone_course(const email_claim& claim, std::chrono::seconds backoff);
    async::task<void> purge_obsolete_lookups(); // accounts that are linked or gone

private:
    std::int64_t backoff_seconds(const email_claim& claim, int not_found_count) const;

    db::pool& pool_;
    std::chrono::seconds sweep_every_;
};

// Part of the transaction that ends a successful sweep.
void enqueue_email_lookups(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::stepik_sync
