#include "handlers/code_migrations.hpp"

#include "coursegate/boomstream/boomstream_responses.hpp"
#include "coursegate/log/log.hpp"
#include "storage/group_subscription_migration.hpp"
#include "storage/shared_code_migration.hpp"

#include <algorithm>
#include <unordered_map>

namespace coursegate::boomstream_grant {

namespace {

constexpr std::chrono::hours code_search_interval{1};

std::vector<verification> look_up_moves(
    const std::vector<unverified_move>& moves, const std::vector<listed_buyer>& listed)
{
    std::unordered_map<std::string, const listed_buyer*> by_code;
    for (const auto& one : listed)
        by_code.emplace(one.hash.expose(), &one);
    std::vector<verification> out;
    for (const auto& move : moves) {
        out.emplace_back().call = move;
        if (const auto found = by_code.find(answers::normalize_hash(move.hash.expose()));
            found != by_code.end())
            out.back().listed = *found->second;
    }
    return out;
}

} // namespace

async::task<void> migrate_from_groups(worker_context& context)
{
    co_await context.db.autocommit(retire_former_buyers);
    co_await context.db.transact(
        [&](db::transaction& tx) { start_group_migrations(tx, context.settings.max_concurrent_moves); });
}

async::task<void> shared_code_migrator::advance()
{
    const int max_moves = context_.settings.max_concurrent_moves;
    if (max_moves == 0)
        co_return;
    if (std::chrono::steady_clock::now() >= next_search_) {
        const bool more = co_await context_.db.transact(
            [this](db::transaction& tx) { return find_shared_codes(tx, context_.keys); });
        next_search_ = std::chrono::steady_clock::now();
        if (!more)
            next_search_ += code_search_interval;
    }
    co_await context_.db.transact(
        [&](db::transaction& tx) { advance_code_migration(tx, context_.keys, max_moves); });
}

async::task<void> migration_verifier::start_verifications()
{
    auto all = co_await context_.db.transact(
        [this](db::transaction& tx) { return find_unverified_lists(tx, context_.keys); });
    for (auto& list : all)
        if (reading_.insert(list.subscription).second)
            context_.tasks.spawn(
                "verify buyers", [this, list = std::move(list)] { return verify_list(list); });
}

// Get the permit first: the subscription's 5 s rate limit must start with the list request, not with the wait
// for a permit.
async::task<void> migration_verifier::verify_list(unverified_list list)
{
    struct reading_guard
    {
        std::set<std::string>& all;
        std::string subscription;
        ~reading_guard() { all.erase(subscription); }
    };
    const reading_guard guard{reading_, list.subscription};

    auto permit = co_await context_.acquire_permit(list.course_id, call_priority::backfill);
    if (!permit)
        co_return;
    const auto calls = co_await context_.db.transact(
        [this, &list](db::transaction& tx) { return claim_unverified_moves(tx, context_.keys, list); });
    if (calls.empty())
        co_return;
    auto key = list.api_key;
    auto listed = co_await context_.provider.list_buyers(std::move(key), list.subscription);
    permit.reset();
    if (!listed.has_value() && listed.error().code == outcome::rejected && listed.error().needs_person)
        // Boomstream does not know the subscription, so its list is empty.
        listed = std::vector<listed_buyer>();
    if (!listed.has_value()) {
        const auto why = listed.error();
        log::warning("could not fetch buyer list from Boomstream",
            {{"course_id", list.course_id}, {"subscription", list.subscription},
                {"outcome", to_string(why.code)}, {"message", why.message}});
        if (why.code == outcome::misconfigured)
            co_await context_.record_rejected_key(list.course_id, why.message);
        co_return;
    }
    const auto all = look_up_moves(calls, *listed);
    const auto present =
        std::ranges::count_if(all, [](const verification& one) { return one.listed.has_value(); });
    const auto done =
        co_await context_.db.transact([&all](db::transaction& tx) { return save_verifications(tx, all); });
    log::info("code migrations verified", {{"course_id", list.course_id}, {"subscription", list.subscription},
                                              {"moves", calls.size()}, {"present", present}});
    workers_.after_settlement(done);
}

} // namespace coursegate::boomstream_grant
