// Runs the poller tick by tick, and lets time pass between the ticks.
#pragma once

#include "fixture.hpp"

namespace coursegate::stepik_sync {

using student_ids = std::vector<std::int64_t>;

struct polling_fixture : world
{
    void add_account(std::int64_t student)
    {
        sql("insert into accounts.users (id, email, stepik_user_id, stepik_verified_at) "
            "select gen_random_uuid(), id || '@example.org', id, now() from cast(" +
            std::to_string(student) + " as bigint) id");
    }

    void backdate(const std::string& table, const std::vector<std::string>& columns, const std::string& time)
    {
        std::string changes;
        for (const auto& column : columns)
            changes += ", " + column + " = " + column + " - interval '" + time + "'";
        sql("update " + table + " set" + changes.substr(1));
    }

    void backdate_students(const std::string& time)
    {
        backdate("enrollments",
            {"last_read_at", "first_seen_at", "results_changed_at", "read_requested_at", "polled_at",
                "poll_not_before"},
            time);
    }

    student_ids planned_students(const std::set<planned_call>& calls_in_flight = {})
    {
        student_ids out;
        for (const auto& r : run_on_loop([&]() {
                 return first_instance->sweeps.run_schedule_tick(calls_in_flight);
             }).student_polls)
            out.push_back(r.stepik_user_id);
        return out;
    }

    // One tick, and the syncs that it has started.
    void run_poller_tick(instance& daemon)
    {
        submission_reader submissions{daemon.stepik, daemon.pool, keys};
        poller schedule{daemon.sweeps, daemon.reader, submissions, daemon.pool};
        async::task_group background{loop.get_executor()};
        run_on_loop([&]() { return schedule.tick(background); });
        run_on_loop([&]() { return background.close(/*cancel=*/false); });
    }
};

} // namespace coursegate::stepik_sync
