#include "random_history.hpp"

#include "model.hpp"

#include <array>
#include <random>

namespace coursegate::histories {
namespace {

constexpr std::size_t history_length = 22;
// States that random steps seldom reach in time. The other seeds begin with nothing.
constexpr std::array openings{"reserve A", "reserve B", "treat_same_email replaced", "treat_same_email kept",
    "solve A1; solve B1; rotate_key A", "solve A1; buy_lesson other A4 for_good; end_access other A tomorrow",
    "solve A1; end_access ann A yesterday; link_to_new_account; end_access ann A tomorrow"};
constexpr std::size_t seeds_per_cycle = 11;
// It shows what a history has left hidden: the terms of each unlock, and locks of lessons that nobody has earned.
constexpr auto ending = "wait_a_day; buy_course ann A for_good; buy_course ann B for_good";
constexpr int max_attempts = 200;
constexpr int max_argument_draws = 5;

// Draws enumerators. Its first draw from an enum decides how likely each of them is from then on.
class biased_random
{
public:
    explicit biased_random(std::uint64_t seed) : engine_(seed) {}

    template <class Enum>
    void draw(Enum& value)
    {
        auto& pool = pools_[base::enumerators<Enum>.data()];
        while (pool.empty())
            for (const auto candidate : every<Enum>())
                pool.insert(pool.end(), weight_of(candidate), static_cast<int>(candidate));
        value = static_cast<Enum>(pool[engine_() % pool.size()]);
    }

private:
    std::size_t pick(std::initializer_list<std::size_t> choices)
    {
        return std::data(choices)[engine_() % choices.size()];
    }

    std::size_t weight_of(auto /*argument*/) { return pick({1, 1, 10}); }

    std::size_t weight_of(account_name /*argument*/) { return pick({1, 1, 3}); }

    // Little happens to a student who has earned nothing.
    std::size_t weight_of(action kind)
    {
        switch (kind) {
        case action::solve:
            return pick({1, 3, 6});
        case action::undo:
        case action::resume:
        case action::reopen_course:
        case action::refund:
        case action::start_daemon:
        case action::repair_boomstream:
        case action::enter_key:
        case action::stop_replaced_video: // These are possible only after another action.
            return pick({0, 1, 3});
        case action::break_boomstream:
        case action::replace_video:
        case action::lock:
        case action::end_access:
        case action::move_video:
        case action::link_to_new_account:
        case action::merge_into: // Faults of these need several steps to show.
            return pick({0, 0, 1, 2});
        default:
            return pick({0, 0, 0, 0, 0, 1, 3});
        }
    }

    std::mt19937_64 engine_;
    std::map<const void*, std::vector<int>> pools_; // by enum
};

} // namespace

history random_history(std::uint64_t seed)
{
    biased_random random(seed);
    history out;
    model school;
    const auto append = [&](const char* text) {
        for (const auto& next : parse_history(text))
            if (school.apply(next))
                out.push_back(next);
    };
    if (seed % seeds_per_cycle < openings.size())
        append(openings[seed % seeds_per_cycle]);
    for (int attempt = 0; attempt < max_attempts && out.size() < history_length; ++attempt) {
        step next;
        random.draw(next.kind);
        // Otherwise an action that few arguments suit would be rare.
        for (int draws = 0; draws < max_argument_draws; ++draws) {
            visit_arguments(next, [&](auto&... arguments) { (random.draw(arguments), ...); });
            if ((out.empty() || next != out.back()) && school.apply(next)) {
                out.push_back(next);
                break;
            }
        }
    }
    append(ending);
    return out;
}

} // namespace coursegate::histories
