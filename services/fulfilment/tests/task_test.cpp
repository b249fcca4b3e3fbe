#include "domain/task_state_machine.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <set>

using namespace coursegate::fulfilment;
using namespace std::chrono_literals;

TEST_CASE("a task changes state only as the table in task_state_machine.hpp says")
{
    using enum task_state;
    const std::map<std::pair<task_state, task_trigger>, task_state> legal{
        {{waiting, task_trigger::leased}, leased},
        {{waiting, task_trigger::cancelled}, cancelled},
        {{leased, task_trigger::extended}, leased},
        {{leased, task_trigger::done}, done},
        {{leased, task_trigger::attempt_failed}, waiting},
        {{leased, task_trigger::abandoned}, failed},
        {{leased, task_trigger::cancelled}, cancelled},
        {{failed, task_trigger::cancelled}, cancelled},
        {{failed, task_trigger::requeued}, waiting},
        {{waiting, task_trigger::resumed}, leased},
        {{failed, task_trigger::resumed}, leased},
    };
    for (const auto state : {waiting, leased, done, failed, cancelled})
        for (const auto trigger : {task_trigger::leased, task_trigger::extended, task_trigger::done,
                 task_trigger::attempt_failed, task_trigger::abandoned, task_trigger::cancelled,
                 task_trigger::requeued, task_trigger::resumed})
        {
            INFO(coursegate::base::name_of(state) << ", trigger " << static_cast<int>(trigger));
            const auto expected = legal.find({state, trigger});
            CHECK(next_state(state, trigger) ==
                  (expected == legal.end() ? std::nullopt : std::optional(expected->second)));
        }
}

TEST_CASE("the retry delay doubles after each failure, up to a day")
{
    CHECK(retry_delay_after(1, 60s) == 1min);
    CHECK(retry_delay_after(2, 60s) == 2min);
    CHECK(retry_delay_after(4, 60s) == 8min);
    CHECK(retry_delay_after(100, 60s) == 24h);
    CHECK(retry_delay_after(100, 0s) == 0s);
}
