#include "domain/task.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <set>

using namespace coursegate::fulfilment;
using namespace std::chrono_literals;

TEST_CASE("a task moves only as the picture in task.hpp says")
{
    using enum task_state;
    const std::map<std::pair<task_state, task_news>, task_state> legal{
        {{waiting, task_news::leased}, leased},
        {{waiting, task_news::cancelled}, cancelled},
        {{leased, task_news::extended}, leased},
        {{leased, task_news::done}, done},
        {{leased, task_news::tried}, waiting},
        {{leased, task_news::given_up}, failed},
        {{leased, task_news::cancelled}, cancelled},
        {{failed, task_news::cancelled}, cancelled},
        {{failed, task_news::sent_back}, waiting},
        {{waiting, task_news::resumed}, leased},
        {{failed, task_news::resumed}, leased},
    };
    for (const auto s : {waiting, leased, done, failed, cancelled})
        for (const auto n : {task_news::leased, task_news::extended, task_news::done, task_news::tried,
                 task_news::given_up, task_news::cancelled, task_news::sent_back, task_news::resumed})
        {
            INFO(to_string(s) << ", news " << static_cast<int>(n));
            const auto expected = legal.find({s, n});
            CHECK(after(s, n) == (expected == legal.end() ? std::nullopt : std::optional(expected->second)));
        }
}

TEST_CASE("a task that fails rests twice as long each time, and at most a day")
{
    CHECK(rest_after(1, 60s) == 1min);
    CHECK(rest_after(2, 60s) == 2min);
    CHECK(rest_after(4, 60s) == 8min);
    CHECK(rest_after(100, 60s) == 24h);
    CHECK(rest_after(100, 0s) == 0s);
}
