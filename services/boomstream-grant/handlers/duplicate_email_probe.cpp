#include "handlers/duplicate_email_probe.hpp"

#include "coursegate/log/log.hpp"
#include "domain/grant_transitions.hpp"
#include "domain/synthetic_emails.hpp"

#include <algorithm>
#include <array>

namespace coursegate::boomstream_grant {
namespace {

constexpr int max_probe_failures = 30; // about a day of attempts

using test_buyers = std::array<access, 2>;

access make_test_buyer(const base::keyring& keys, const email_probe& t, int number)
{
    access out;
    out.email = probe_buyer_email(t.course_id, t.subscription_code);
    auto digits = std::to_string(8 + number);
    for (const char byte : keys.hmac("address_trial", digits + out.email).substr(0, 8))
        digits += static_cast<char>('0' + static_cast<unsigned char>(byte) % 10);
    out.hash = base::secret(std::move(digits));
    // Each attempt takes other videos, because the subscription may lack some.
    out.media = t.videos[static_cast<std::size_t>(2 * t.failures + number) % t.videos.size()];
    out.ends_at = base::now() + std::chrono::hours(24);
    return out;
}

async::task<bool> add_both_and_check_listed(call_sequence& calls, const test_buyers& buyers)
{
    co_await calls.add_buyer(buyers[0]);
    if (const auto failure = co_await catch_call_failure(calls.add_buyer(buyers[1]))) {
        if (failure->code == outcome::other_code)
            co_return false;
        throw failed_call{*failure};
    }
    try {
        const auto listed = co_await calls.list_buyers();
        co_return std::ranges::all_of(buyers, [&](const access& b) {
            return std::ranges::any_of(
                listed, [&](const listed_buyer& l) { return l.hash.expose() == b.hash.expose(); });
        });
    }
    catch (failed_call& failed) {
        if (failed.why.code == outcome::unknown)
            failed.why.code =
                outcome::rejected; // a list changes nothing, so the next attempt need not wait for it
        throw;
    }
}

async::task<void> probe_duplicate_email(
    db::pool& db, call_sequence& calls, const email_probe& t, const test_buyers& buyers)
{
    const bool allows_duplicate_email = co_await add_both_and_check_listed(calls, buyers);
    co_await db.transact(
        [&](db::transaction& tx) { save_email_probe_result(tx, t, allows_duplicate_email); });
    log::info(
        "duplicate email probe finished", {{"course_id", t.course_id}, {"subscription", t.subscription_code},
                                              {"allows_duplicate_email", allows_duplicate_email}});
}

async::task<void> delete_test_buyers(call_sequence& calls, const test_buyers& buyers)
{
    for (const auto& b : buyers)
        co_await calls.delete_buyer(b.hash);
}

} // namespace

async::task<std::optional<call_error>> run_email_probe(
    const job_context& job, const base::keyring& keys, email_probe t)
{
    call_sequence calls(job, t.api_key, t.subscription_code,
        [&](db::transaction& tx) { return renew_email_probe_claim(tx, t, job.claim); });
    const test_buyers buyers{make_test_buyer(keys, t, 0), make_test_buyer(keys, t, 1)};
    std::optional<call_error> failure;
    if (!t.has_result)
        failure = co_await catch_call_failure(probe_duplicate_email(job.db, calls, t, buyers));
    if (!failure || failure->code == outcome::rejected)
        if (auto cleanup = co_await catch_call_failure(delete_test_buyers(calls, buyers)))
            failure = std::move(cleanup);

    std::optional<std::chrono::milliseconds> again;
    if (failure) {
        log::warning("duplicate email probe failed",
            {{"course_id", t.course_id}, {"subscription", t.subscription_code},
                {"message", failure->message}});
        const bool is_unknown = failure->code == outcome::unknown;
        if (is_unknown || failure->code == outcome::rejected)
            ++t.failures;
        // Boomstream has generated its own code, which we cannot delete. Each further attempt might leave another.
        if (failure->code == outcome::other_code)
            t.failures = max_probe_failures;
        const auto wait = backoff_after_rejection(t.failures, 0);
        if (t.failures < max_probe_failures)
            again = is_unknown ? std::max(wait, job.claim) : wait;
    }
    co_await job.db.transact([&](db::transaction& tx) { release_email_probe(tx, t, again); });
    co_return failure;
}

} // namespace coursegate::boomstream_grant
