// Compares the statistics of random tasks, leases and workers with a naive count.
#include "homework_fixture.hpp"

#include "storage/task_statistics.hpp"
#include "storage/worker_monitoring.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <map>
#include <random>
#include <sstream>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace coursegate::fulfilment::tests;

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::hours stats_period{24 * 30};

// The 95th percentile.
std::optional<std::chrono::milliseconds> p95_of(std::vector<base::duration> all)
{
    if (all.empty())
        return std::nullopt;
    std::sort(all.begin(), all.end());
    const auto rank = (all.size() * 95 + 99) / 100;
    return std::chrono::duration_cast<std::chrono::milliseconds>(all[rank - 1]);
}

// The contents of a random database, and their expected totals.
class random_history
{
public:
    random_history(unsigned seed, const package& first, const package& second, base::time_point now)
        : random_(seed), packages_{first, second}, now_(now)
    {
        for (int i = 0; i < 4; ++i)
            workers_.push_back(base::new_uuid());
        for (int i = random_below(60); i > 0; --i)
            add_random_task();
        for (const auto& id : workers_)
            sql_ << "insert into fulfilment.workers (worker_id, name) values ('" << base::to_string(id)
                 << "', 'W');";
    }

    struct worker_count
    {
        int active_leases = 0, ended = 0, done = 0, failed = 0;
        std::vector<base::duration> took{};
    };
    struct task_count
    {
        std::map<std::string, int> by_state{};
        int late = 0;
        std::vector<base::duration> took{};
    };

    std::string sql() const { return sql_.str(); }
    std::map<std::pair<base::uuid, std::int64_t>, worker_count> of_workers; // by course, too
    std::map<std::int64_t, task_count> of_courses;

private:
    int random_below(int bound) { return static_cast<int>(random_() % static_cast<unsigned>(bound)); }
    base::time_point random_time_before(base::time_point than, int max_minutes)
    {
        return than - 1min * random_below(max_minutes);
    }
    static std::string sql_literal(const std::optional<base::time_point>& time)
    {
        return time ? "'" + base::to_iso8601(*time) + "'" : "null";
    }

    void add_random_task()
    {
        constexpr const char* states[] = {"waiting", "leased", "done", "failed", "cancelled"};
        const auto& package = packages_[static_cast<std::size_t>(random_below(2))];
        const std::string state = states[random_below(5)];
        const auto id = base::new_uuid();
        const auto created = random_time_before(now_, 60 * 24 * 45) - 1us * random_below(1'000'000);
        const auto ended = state == "waiting" || state == "leased"
                               ? std::nullopt
                               : std::optional(created + 1ms * random_below(100'000'000));
        const auto due =
            random_below(2) == 0 ? std::optional(created + 1ms * random_below(100'000'000)) : std::nullopt;
        const auto holder = workers_[static_cast<std::size_t>(random_below(4))];
        sql_
            << "insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day, state, created_at, ended_at, due_at,"
               " worker_id, leased_at, leased_until) values ('"
            << base::to_string(id) << "', '" << base::to_string(package.package_id)
            << "', gen_random_uuid(), gen_random_uuid(), '2026-01-01', '" << state << "', "
            << sql_literal(created) << ", " << sql_literal(ended) << ", " << sql_literal(due) << ", '"
            << base::to_string(holder) << "', now(), now());";
        if (state == "leased")
            ++of_workers[{holder, package.course_id}].active_leases;
        if (created >= now_ - stats_period) {
            auto& course_counts = of_courses[package.course_id];
            ++course_counts.by_state[state];
            const bool is_late = due && (state == "done" ? *ended > *due : !ended && now_ > *due);
            course_counts.late += is_late ? 1 : 0;
            if (state == "done")
                course_counts.took.push_back(*ended - created);
        }
        for (int i = random_below(4); i > 0; --i)
            add_random_lease(id, package.course_id, i == 1 && state == "done");
    }

    void add_random_lease(const base::uuid& task_id, std::int64_t course_id, bool is_result)
    {
        constexpr const char* outcomes[] = {"failed", "expired", "cancelled"};
        const std::string outcome = is_result ? "done" : outcomes[random_below(3)];
        const auto worker_id = workers_[static_cast<std::size_t>(random_below(4))];
        const auto ended = random_time_before(now_, 60 * 24 * 45);
        const auto leased = ended - 1us * random_below(1'000'000'000);
        sql_
            << "insert into fulfilment.lease_results (token, task_id, worker_id, leased_at, ended_at, outcome) values ("
            << ++token_ << ", '" << base::to_string(task_id) << "', '" << base::to_string(worker_id) << "', "
            << sql_literal(leased) << ", " << sql_literal(ended) << ", '" << outcome << "');";
        if (ended < now_ - stats_period)
            return;
        auto& worker_counts = of_workers[{worker_id, course_id}];
        ++worker_counts.ended;
        worker_counts.done += outcome == "done" ? 1 : 0;
        worker_counts.failed += outcome == "failed" || outcome == "expired" ? 1 : 0;
        if (outcome == "done")
            worker_counts.took.push_back(ended - leased);
    }

    std::mt19937 random_;
    std::vector<package> packages_;
    base::time_point now_;
    std::vector<base::uuid> workers_;
    std::int64_t token_ = 0;
    std::ostringstream sql_;
};

void check_statistics(homework_fixture& fixture, const random_history& past, const site::staff_rights& rights,
    base::time_point now)
{
    std::map<base::uuid, random_history::worker_count> expected;
    for (const auto& [key, counts] : past.of_workers)
        if (rights.can_view(key.second)) {
            auto& sum = expected[key.first];
            sum.active_leases += counts.active_leases;
            sum.ended += counts.ended;
            sum.done += counts.done;
            sum.failed += counts.failed;
            sum.took.insert(sum.took.end(), counts.took.begin(), counts.took.end());
        }
    const auto scores = fixture.transact(
        [&](db::transaction& tx) { return list_worker_stats(tx, rights, now - stats_period); });
    CHECK(scores.size() == expected.size());
    for (const auto& stats : scores) {
        const auto& expected_counts = expected[stats.worker_id];
        CHECK(stats.active_leases == expected_counts.active_leases);
        CHECK(stats.leased == expected_counts.active_leases + expected_counts.ended);
        CHECK(stats.done == expected_counts.done);
        CHECK(stats.failed == expected_counts.failed);
        CHECK(stats.p95 == p95_of(expected_counts.took));
    }

    random_history::task_count sum;
    for (const auto& [course, counts] : past.of_courses)
        if (rights.can_view(course)) {
            for (const auto& [state, n] : counts.by_state)
                sum.by_state[state] += n;
            sum.late += counts.late;
            sum.took.insert(sum.took.end(), counts.took.begin(), counts.took.end());
        }
    const auto found = fixture.transact(
        [&](db::transaction& tx) { return total_task_counts(tx, rights, now - stats_period); });
    CHECK(found.waiting == sum.by_state["waiting"]);
    CHECK(found.leased == sum.by_state["leased"]);
    CHECK(found.done == sum.by_state["done"]);
    CHECK(found.failed == sum.by_state["failed"]);
    CHECK(found.cancelled == sum.by_state["cancelled"]);
    CHECK(found.late == sum.late);
    CHECK(found.p95 == p95_of(sum.took));
}

void check_random_statistics(unsigned count)
{
    homework_fixture fixture;
    auto other = fixture.reviews;
    other.package_id = base::new_uuid();
    other.course_id = 6;
    fixture.transact([&](db::transaction& tx) { save_package(tx, test_actor(), test_admin(), other); });
    site::staff_rights clara;
    clara.own_courses = {5};
    for (unsigned seed = 1; seed <= count; ++seed) {
        INFO("seed " << seed);
        const auto now = base::now();
        const random_history past(seed, fixture.reviews, other, now);
        fixture.sql(
            "truncate fulfilment.tasks, fulfilment.lease_results, fulfilment.workers cascade;" + past.sql());
        check_statistics(fixture, past, site::all_rights(), now);
        check_statistics(fixture, past, clara, now);
    }
}

} // namespace

TEST_CASE("the statistics of 20 random databases match a naive count")
{
    check_random_statistics(20);
}

TEST_CASE("the statistics of 1,000 random databases match a naive count", "[.long]")
{
    check_random_statistics(1000);
}
