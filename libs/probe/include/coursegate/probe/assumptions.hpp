// What Coursegate assumes about Stepik and Boomstream, and what a run of the probe found out about it.
#pragma once

#include "coursegate/base/enums.hpp"

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::probe {

struct assumption
{
    std::string_view id; // "S1" for Stepik, "B1" for Boomstream; stored, so an id is never reused
    bool is_required;    // false: Coursegate has a fallback
    // Both are translatable texts.
    std::string_view claim;
    std::string_view advice; // the consequence of a failure, and the remedy
};

// In the order in which they are shown.
std::span<const assumption> assumptions();

// Ordered by precedence: the highest verdict among the observations of an assumption wins.
enum class verdict
{
    not_tested,
    holds,
    interrupted, // a service did not respond, or the run was cancelled; shown as "not tested"
    fails,
};
BOOST_DESCRIBE_ENUM(verdict, not_tested, holds, interrupted, fails)
std::string_view to_string(verdict outcome); // "not_tested"

// The part of a result that an installation keeps. It holds nothing that a service sent.
struct summary
{
    std::map<std::string, verdict, std::less<>> verdicts{}; // by the assumption's id

    verdict verdict_of(std::string_view id) const;
    int count(verdict outcome) const;
    // The required assumptions that fail. A course needs either the gradebook or its students' tokens, so the
    // assumptions about tokens are required only if the gradebook is refused.
    std::vector<assumption> blockers() const;
    bool is_good() const { return blockers().empty() && count(verdict::interrupted) == 0; }
    // Good, and a video was seen to play. A run that only reads can be good, but can't pass.
    bool is_passed() const { return is_good() && verdict_of("B8") == verdict::holds; }

    std::string to_json() const;                     // {"S1": "holds", …}
    static summary from_json(std::string_view text); // ignores what it does not know
};

} // namespace coursegate::probe
