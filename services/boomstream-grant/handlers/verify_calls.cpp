// Retries calls of unknown outcome, and verifies migrations in Boomstream's list. Also probes courses whose key failed
// or was not used for a while: one read-only call shows whether the key works.
#include "handlers/workers.hpp"

#include "coursegate/boomstream/boomstream_responses.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "storage/api_key_health.hpp"
#include "storage/unconfirmed_calls.hpp"

#include <algorithm>
#include <unordered_map>

namespace coursegate::boomstream_grant {

async::task<std::chrono::microseconds> workers::poll_unresolved()
{
    const auto what = co_await db_.read_once([](db::transaction& tx) { return find_unresolved_work(tx); });
    if (what.calls) {
        co_await retry_unknown_outcome_calls();
        co_await verify_all_migrations();
    }
    if (what.courses)
        co_await probe_due_keys();
    if (what.buyers)
        co_await refresh_buyers();
    co_return idle_poll_.value_or(settings_.poll);
}

async::task<void> workers::retry_unknown_outcome_calls()
{
    const std::vector<base::uuid> awaited(awaited_.begin(), awaited_.end());
    const auto repeated = co_await db_.transact(
        [&](db::transaction& tx) { return requeue_unknown_outcome_calls(tx, keys_, awaited); });
    if (repeated.count > 0)
        log::info("retrying requests with unknown outcome", {{"calls", repeated.count}});
    metrics::get_counter(
        "coursegate_calls_retried_total", "Boomstream requests retried after an unknown outcome")
        .increment(repeated.count);
    after_settlement(repeated.settled);
}

async::task<void> workers::verify_all_migrations()
{
    auto all =
        co_await db_.transact([this](db::transaction& tx) { return find_unverified_lists(tx, keys_); });
    for (auto& u : all)
        if (reading_.insert(u.subscription).second)
            calls_.spawn("verify buyers", [this, u = std::move(u)] { return verify_migrations(u); });
}

// Get the permit first: the subscription's 5 s rate limit must start with the list request, not with the wait
// for a permit.
async::task<void> workers::verify_migrations(unverified_list u)
{
    struct reading_guard
    {
        std::set<std::string>& all;
        std::string list;
        ~reading_guard() { all.erase(list); }
    };
    const reading_guard done_with_it{reading_, u.subscription};

    auto permit = co_await acquire_permit(u.course_id, call_priority::backfill);
    if (!permit)
        co_return;
    const auto calls = co_await db_.transact(
        [this, &u](db::transaction& tx) { return claim_unverified_moves(tx, keys_, u); });
    if (calls.empty())
        co_return;
    auto key = u.api_key;
    auto listed = co_await provider_.list_buyers(std::move(key), u.subscription);
    permit.reset();
    if (!listed.has_value() && listed.error().code == outcome::rejected && listed.error().needs_person)
        // Boomstream does not know the subscription, so its list is empty.
        listed = std::vector<listed_buyer>();
    if (!listed.has_value()) {
        const auto why = listed.error();
        log::warning("could not fetch buyer list from Boomstream",
            {{"course_id", u.course_id}, {"subscription", u.subscription}, {"outcome", to_string(why.code)},
                {"message", why.message}});
        if (why.code == outcome::misconfigured) {
            const std::map<std::int64_t, std::string> bad{{u.course_id, why.message}};
            co_await db_.transact([&bad](db::transaction& tx) { record_api_key_health(tx, {}, bad); });
            health_recorded_at_.erase(u.course_id);
        }
        co_return;
    }
    std::unordered_map<std::string, const listed_buyer*> there;
    for (const auto& b : *listed)
        there.emplace(b.hash.expose(), &b);
    std::vector<verification> all;
    int present = 0;
    for (const auto& c : calls) {
        verification r;
        r.call = c;
        if (const auto it = there.find(answers::normalize_hash(c.hash.expose())); it != there.end()) {
            r.listed = *it->second;
            ++present;
        }
        all.push_back(std::move(r));
    }
    const auto done =
        co_await db_.transact([&all](db::transaction& tx) { return save_verifications(tx, all); });
    log::info("code migrations verified", {{"course_id", u.course_id}, {"subscription", u.subscription},
                                              {"moves", calls.size()}, {"present", present}});
    after_settlement(done);
}

async::task<void> workers::probe_due_keys()
{
    auto due = co_await db_.transact(
        [this](db::transaction& tx) { return claim_key_probes(tx, keys_, read_courses(tx)); });
    for (auto& p : due)
        calls_.spawn("probe", [this, p = std::move(p)] { return probe_key(p); });
}

async::task<void> workers::probe_key(key_probe p)
{
    if (!p.subscription.empty()) {
        auto permit = co_await acquire_permit(p.course_id, call_priority::fresh);
        if (!permit)
            co_return;
        const auto response = co_await provider_.list_subscriptions(std::move(p.api_key));
        permit.reset();
        // Any response, even a rejection, proves that Boomstream accepts the key.
        if (!response.has_value() && response.error().code != outcome::rejected) {
            if (response.error().code == outcome::misconfigured) {
                const std::map<std::int64_t, std::string> bad{{p.course_id, response.error().message}};
                co_await db_.transact([&bad](db::transaction& tx) { record_api_key_health(tx, {}, bad); });
                health_recorded_at_.erase(p.course_id);
            }
            co_return;
        }
    }
    const std::set<std::int64_t> good{p.course_id};
    co_await db_.transact([&good](db::transaction& tx) { record_api_key_health(tx, good, {}); });
    if (!p.was_bad)
        co_return;
    log::info("Boomstream API key works again", {{"course_id", p.course_id}});
    wake_queues();
}

} // namespace coursegate::boomstream_grant
