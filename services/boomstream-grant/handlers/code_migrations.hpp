// Replaces access codes: legacy codes that several projects know (storage/shared_code_migration.hpp), and the codes
// of a group whose videos are now in a single subscription (storage/group_subscription_migration.hpp).
#pragma once

#include "handlers/workers.hpp"
#include "storage/unconfirmed_calls.hpp"

namespace coursegate::boomstream_grant {

// Each call starts the next migrations, and retires the buyers that earlier ones have replaced.
async::task<void> migrate_from_groups(worker_context& context);

class shared_code_migrator
{
public:
    explicit shared_code_migrator(worker_context& context) : context_(context) {}

    // Like migrate_from_groups().
    async::task<void> advance();

private:
    worker_context& context_;
    std::chrono::steady_clock::time_point next_search_{}; // for codes that several projects know
};

// Looks for the new codes in Boomstream's lists, because its response to the call does not prove that they exist.
class migration_verifier
{
public:
    migration_verifier(worker_context& context, workers& grant_workers)
        : context_(context), workers_(grant_workers)
    {}

    async::task<void> start_verifications();

private:
    async::task<void> verify_list(unverified_list list);

    worker_context& context_;
    workers& workers_;
    std::set<std::string> reading_; // subscriptions whose list is being read, or waits for its turn
};

} // namespace coursegate::boomstream_grant
