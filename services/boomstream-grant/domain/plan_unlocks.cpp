// Records why the student has each lesson. An unlock counts once Boomstream has been asked for its lesson. Until then it
// follows the rules in both directions, so that an author can take a mistaken rule back.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

using courses::unlock;

// Whether the second would keep the lesson in no case in which the first does not.
bool makes_needless(const unlock& recorded, const unlock& earned)
{
    if (recorded.stepik_user_id != earned.stepik_user_id || recorded.request_id != earned.request_id)
        return false;
    return recorded.is_permanent() ||
           (!earned.is_permanent() && recorded.lesson_id == earned.lesson_id &&
               (recorded.basis != reason::entitled || earned.basis == reason::entitled));
}

} // namespace

bool planner::is_lesson_sent(const lesson_key& key)
{
    return std::ranges::any_of(grants_of(key.first, key.second), [&](std::size_t i) {
        const auto& planned = grants_[i];
        const auto has_call = [&](const std::string& scope) {
            const auto& slot = slot_of(planned.subscription, scope);
            return slot.pending && slot.pending->in_flight;
        };
        return planned.is_active() &&
               (is_sent(planned.state) || std::ranges::any_of(planned.covers.scopes, has_call));
    });
}

void planner::record_earned(const lesson_key& key, const lesson_decision& decision)
{
    const auto& recorded = held_of(key).unlocks;
    const bool is_sent = is_lesson_sent(key) || std::ranges::any_of(recorded, [](const unlock& held) {
        return held.is_sent && held.is_permanent();
    });
    for (auto earned : decision.earned) {
        earned.is_sent = is_sent;
        // An unsent unlock stays only as it is earned now.
        const auto known = std::ranges::find_if(recorded, [&](const unlock& held) {
            return makes_needless(held, earned) &&
                   (held.is_sent || (!is_sent && makes_needless(earned, held)));
        });
        if (known == recorded.end())
            plan_.unlocks.push_back({key.first, std::move(earned)});
        else
            std::erase(plan_.withdrawn_unlocks, known->id);
    }
}

void planner::plan_unlocks()
{
    for (const auto& [course_id, lessons] : held_) {
        std::set<std::int64_t> counted;
        for (const auto& [lesson_id, lesson] : lessons)
            for (const auto& held : lesson.unlocks)
                if (held.is_sent)
                    counted.insert(held.id);
        for (const auto& stored : progress_in(course_id).history.unlocks)
            if (!stored.is_sent) // if it counts, its video has moved
                (counted.contains(stored.id) ? plan_.sent_unlocks : plan_.withdrawn_unlocks)
                    .push_back(stored.id);
    }
    for (const auto& [key, decision] : decided_)
        if (!decision.desired.empty())
            record_earned(key, decision);
}

} // namespace coursegate::boomstream_grant
