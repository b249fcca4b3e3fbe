#include "handlers/probes/duplicate_email_probe.hpp"

#include "coursegate/log/log.hpp"
#include "domain/retry_backoff.hpp"
#include "domain/synthetic_emails.hpp"
#include "handlers/workers/call_sequence.hpp"
#include "storage/calls/duplicate_email_probes.hpp"

#include <algorithm>
#include <array>

namespace coursegate::boomstream_grant {
namespace {

constexpr int max_probe_failures = 30; // about a day of attempts

using test_buyers = std::array<access, 2>;

access make_test_buyer(const worker_context& context, const email_probe& probe, int number)
{
    access out;
    const auto name = probe_buyer_name(probe.course_id, probe.subscription_code);
    out.email = synthetic_email(name, context.settings.placeholder_domain);
    // Nine digits, like a student's code. The first is 8 or 9, so the two codes differ and neither has a leading zero.
    auto digits = std::to_string(8 + number);
    for (const char byte : context.keys.hmac("address_trial", digits + name).substr(0, 8))
        digits += static_cast<char>('0' + static_cast<unsigned char>(byte) % 10);
    out.hash = base::secret(std::move(digits));
    // Each attempt takes other videos, because the subscription may lack some.
    out.media = probe.videos[static_cast<std::size_t>(2 * probe.failures + number) % probe.videos.size()];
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
        co_return std::ranges::all_of(buyers, [&](const access& buyer) {
            return std::ranges::any_of(
                listed, [&](const listed_buyer& l) { return l.hash.expose() == buyer.hash.expose(); });
        });
    }
    catch (failed_call& failed) {
        // Listing changes nothing at Boomstream, so the retry need not wait until this call's claim has expired.
        if (failed.error.code == outcome::unknown)
            failed.error.code = outcome::rejected;
        throw;
    }
}

async::task<void> probe_duplicate_email(
    db::pool& db, call_sequence& calls, const email_probe& probe, const test_buyers& buyers)
{
    const bool allows_duplicate_email = co_await add_both_and_check_listed(calls, buyers);
    co_await db.transact(
        [&](db::transaction& tx) { save_email_probe_result(tx, probe, allows_duplicate_email); });
    log::info("duplicate email probe finished",
        {{"course_id", probe.course_id}, {"subscription", probe.subscription_code},
            {"allows_duplicate_email", allows_duplicate_email}});
}

async::task<void> delete_test_buyers(call_sequence& calls, const test_buyers& buyers)
{
    for (const auto& b : buyers)
        co_await calls.delete_buyer(b.hash);
}

// Stores the outcome. Returns the failure that ended the attempt, if any.
async::task<std::optional<call_error>> run_email_probe(worker_context& context, email_probe probe)
{
    // With the fresh priority, because students' videos wait for the result.
    call_sequence calls(context, probe.course_id, call_priority::fresh, probe.api_key,
        probe.subscription_code, [&](db::transaction& tx) {
            return renew_email_probe_claim(tx, probe, context.settings.claim_duration());
        });
    const test_buyers buyers{make_test_buyer(context, probe, 0), make_test_buyer(context, probe, 1)};
    std::optional<call_error> failure;
    if (!probe.has_result)
        failure = co_await catch_call_failure(probe_duplicate_email(context.db, calls, probe, buyers));
    if (!failure || failure->code == outcome::rejected)
        if (auto cleanup = co_await catch_call_failure(delete_test_buyers(calls, buyers)))
            failure = std::move(cleanup);

    std::optional<std::chrono::milliseconds> retry_in;
    if (failure) {
        log::warning("duplicate email probe failed",
            {{"course_id", probe.course_id}, {"subscription", probe.subscription_code},
                {"message", failure->message}});
        const bool is_unknown = failure->code == outcome::unknown;
        if (is_unknown || failure->code == outcome::rejected)
            ++probe.failures;
        // Boomstream has generated its own code, which we cannot delete. Each further attempt might leave another.
        if (failure->code == outcome::other_code)
            probe.failures = max_probe_failures;
        const auto wait = backoff_after_rejection(probe.failures, /*jitter=*/0);
        if (probe.failures < max_probe_failures)
            retry_in = is_unknown ? std::max(wait, context.settings.claim_duration()) : wait;
    }
    co_await context.db.transact([&](db::transaction& tx) { release_email_probe(tx, probe, retry_in); });
    co_return failure;
}

} // namespace

async::task<std::chrono::microseconds> run_next_email_probe(worker_context& context, workers& grant_workers)
{
    const auto next = co_await context.db.transact([&](db::transaction& tx) {
        return claim_email_probe(tx, context.keys, context.settings.claim_duration());
    });
    if (!next)
        co_return co_await context.db.read_once(is_email_probe_due_soon) ? context.settings.poll
                                                                         : idle_job_wait;
    const auto failure = co_await run_email_probe(context, *next);
    grant_workers.wake_queues();
    co_return co_await finish_job(context, next->course_id, failure);
}

} // namespace coursegate::boomstream_grant
