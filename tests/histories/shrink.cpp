#include "shrink.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::histories {

playback shrink(player& school, playback failed)
{
    std::set<std::string> tried;
    const auto keep_if_failing = [&](const history& candidate) {
        const auto steps = normalise(candidate);
        if (!tried.insert(format_history(steps)).second)
            return false;
        auto played = school.play(steps);
        if (!played.failure || played.failure->kind != failed.failure->kind ||
            played.steps.size() >= failed.steps.size())
            return false;
        failed = std::move(played);
        return true;
    };

    // A history has few kinds of action, so leaving out a whole kind is the quickest start.
    for (const auto kind : every<action>())
        if (auto candidate = failed.steps;
            kind != candidate.back().kind &&
            std::erase_if(candidate, [&](const step& entry) { return entry.kind == kind; }) > 0)
            keep_if_failing(candidate);

    // Two steps may cancel each other, so that neither can go alone.
    for (bool has_shrunk = true; std::exchange(has_shrunk, false);)
        for (const std::ptrdiff_t length : {1, 2})
            for (auto end = std::ssize(failed.steps); end >= length;
                end = std::min(end - 1, std::ssize(failed.steps)))
            {
                auto candidate = failed.steps;
                candidate.erase(candidate.begin() + end - length, candidate.begin() + end);
                has_shrunk = keep_if_failing(candidate) || has_shrunk;
            }
    return failed;
}

} // namespace coursegate::histories
