#include "coursegate/db/exec_by_key.hpp"

#include <chrono>

namespace coursegate::db {
namespace {

constexpr std::chrono::milliseconds max_lookup_time{100};

constexpr statement plan_by_key{"db.plan_by_key", R"(
    select set_config('plan_cache_mode', 'force_generic_plan', true), set_config('enable_seqscan', 'off', true),
      set_config('enable_hashjoin', 'off', true), set_config('enable_mergejoin', 'off', true))"};

// NULL restores the connection's default.
constexpr statement plan_as_usual{"db.plan_as_usual", R"(
    select set_config('plan_cache_mode', null, true), set_config('enable_seqscan', null, true),
      set_config('enable_hashjoin', null, true), set_config('enable_mergejoin', null, true))"};

} // namespace

std::vector<pqxx::result> exec_by_key(transaction& tx, std::string_view name, std::vector<query> all)
{
    std::vector<query> wrapped{{plan_by_key, {}}};
    for (auto& entry : all)
        wrapped.push_back(std::move(entry));
    wrapped.push_back({plan_as_usual, {}});
    const auto start = std::chrono::steady_clock::now();
    const auto results = tx.exec_batch(name, wrapped);
    // A plan that was made while a table was empty may read all of it. PostgreSQL would replace that plan only after
    // the next ANALYZE, which can be a minute away.
    if (std::chrono::steady_clock::now() - start > max_lookup_time)
        tx.exec_script("discard plans");
    return {results.begin() + 1, results.end() - 1};
}

} // namespace coursegate::db
