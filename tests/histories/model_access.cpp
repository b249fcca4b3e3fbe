// Who may watch what. The numbers are those of docs/development/decisions.
#include "model.hpp"

#include <algorithm>

namespace coursegate::histories {
namespace {

using unlock_list = std::vector<unlock>;

// Judges one account. Where the documents allow both outcomes, `is_optimistic` chooses the one that unlocks.
struct access_oracle
{
    const model& school;
    account_id account;
    bool is_optimistic;

    // "When videos unlock" in the guide. A student who has left gets nothing new from a rule (14).
    unlock_list met_rules(lesson_name lesson) const
    {
        const auto& facts = school.lessons.at(lesson);
        const auto& course = school.courses.at(course_of(lesson));
        const bool has_stepik_id = school.stepik_owner == account;
        const auto on_stepik = [&](bool is_met) -> unlock_list {
            if (!is_met || !has_stepik_id || !course.joined_at)
                return {};
            return {{account, lesson, /*follows_stepik_id=*/true}};
        };
        if ((facts.date && !school.has_passed(facts.date)) || (has_stepik_id && course.has_left))
            return {};
        switch (facts.rule) {
        case rule_kind::always:
            return {{account, lesson}};
        case rule_kind::on_enrollment:
            return on_stepik(true);
        case rule_kind::on_pass:
            return on_stepik(facts.is_passed);
        case rule_kind::after_days:
            return on_stepik(course.joined_at && school.has_passed(*course.joined_at + std::chrono::days(1)));
        case rule_kind::with_previous:
            return lesson == lesson_name::A1 || lesson == lesson_name::B1 ? on_stepik(true)
                                                                          : follow_previous(lesson);
        case rule_kind::manual:
            break;
        }
        return {};
    }

    // The previous lesson counts by its rule, bought or not, and a bought lesson unlocks no other (36).
    unlock_list follow_previous(lesson_name lesson) const
    {
        const auto previous = static_cast<lesson_name>(static_cast<int>(lesson) - 1);
        if (is_locked(previous))
            return {};
        auto out = met_rules(previous);
        std::ranges::copy_if(reasons(previous), std::back_inserter(out), [&](const unlock& reason) {
            return !reason.bought_as && (is_optimistic || certainly_counts(reason));
        });
        for (auto& reason : out) {
            reason.lesson = lesson;
            reason.cleared_by.clear();
            reason.moved_from.clear();
        }
        return out;
    }

    // The documents do not say whether a lesson unlocks the next one if it is also bought, or was unlocked manually and
    // has no video.
    bool certainly_counts(const unlock& reason) const
    {
        return purchases_of(reason.lesson).empty() &&
               !(reason.granted_by && school.lessons.at(reason.lesson).parts.empty());
    }

    // In a reserved course, what a rule unlocks for a buyer ends with the purchase (36).
    unlock_list new_reasons(lesson_name lesson) const
    {
        auto out = met_rules(lesson);
        const auto& course = school.courses.at(course_of(lesson));
        const bool is_exempt = school.stepik_owner == account && course.joined_before_reservation;
        if (course.is_reserved && !is_exempt) {
            for (auto& reason : out)
                reason.bought_as = lesson;
            if (purchases_of(lesson).empty())
                out.clear();
        }
        if (std::ranges::count(purchases_of(lesson), false, &purchase::follows_rules) > 0)
            out.push_back(
                {.account = account, .lesson = lesson, .bought_as = lesson, .was_bought_at_once = true});
        const auto decision = manual_decision(lesson);
        if (decision && school.requests[*decision].kind == action::unlock)
            out.push_back({.account = account, .lesson = lesson, .granted_by = decision});
        return out;
    }

    // An unlocked video is locked again only by a lock, a reset, an undo or the end of its purchase (14).
    unlock_list recorded_reasons(lesson_name lesson) const
    {
        const auto is_undone = [&](request_id id) { return is_void(id); };
        unlock_list out;
        std::ranges::copy_if(school.unlocks, std::back_inserter(out), [&](const unlock& reason) {
            return reason.account == account && reason.lesson == lesson && !reason.has_left_account &&
                   (reason.is_certain || is_optimistic) &&
                   std::ranges::all_of(reason.cleared_by, is_undone) &&
                   !(reason.granted_by && is_undone(*reason.granted_by)) && !has_ended(reason);
        });
        return out;
    }

    bool has_ended(const unlock& reason) const
    {
        return reason.bought_as &&
               std::ranges::all_of(purchases_of(*reason.bought_as),
                   [&](const purchase& bought) { return reason.was_bought_at_once && bought.follows_rules; });
    }

    unlock_list reasons(lesson_name lesson) const
    {
        auto out = new_reasons(lesson);
        std::ranges::copy(recorded_reasons(lesson), std::back_inserter(out));
        return out;
    }

    bool may_watch(lesson_name lesson) const
    {
        const auto course = course_of(lesson);
        const auto& ends = school.accounts[account].ends;
        if (school.accounts[account].is_deleted || is_locked(lesson) || school.is_shut_out(account, course))
            return false;
        const bool is_doubtful = school.accounts[account].doubtful_courses.contains(course);
        if (is_doubtful && !is_optimistic)
            return false;
        const auto all = reasons(lesson);
        // A student's own end date ends manual grants, but never what was bought (14).
        const bool is_bought =
            !purchases_of(lesson).empty() ||
            std::ranges::any_of(all, [](const unlock& reason) { return !!reason.bought_as; });
        if (ends.contains(course) && school.has_passed(ends.at(course)) && !is_bought && !is_doubtful)
            return false;
        return !all.empty() && !(school.courses.at(course).is_paused && is_new(lesson));
    }

    // A pause holds back new lessons (114). The documents do not say whether a lesson that the account has lost counts
    // as new.
    bool is_new(lesson_name lesson) const
    {
        if (!is_optimistic)
            return recorded_reasons(lesson).empty();
        return std::ranges::none_of(school.unlocks,
            [&](const unlock& reason) { return reason.account == account && reason.lesson == lesson; });
    }

    bool is_void(request_id id) const
    {
        return school.requests[id].is_undone || (is_optimistic && !school.requests[id].is_certain);
    }

    // The later request wins.
    std::optional<request_id> manual_decision(lesson_name lesson) const
    {
        for (request_id id = school.requests.size(); id-- > 0;)
            if (school.requests[id].account == account && school.requests[id].lesson == lesson &&
                !is_void(id))
                return id;
        return std::nullopt;
    }

    bool is_locked(lesson_name lesson) const
    {
        const auto decision = manual_decision(lesson);
        return decision && school.requests[*decision].kind == action::lock;
    }

    std::vector<purchase> purchases_of(lesson_name lesson) const
    {
        auto out = school.accounts[account].purchases;
        std::erase_if(out, [&](const purchase& bought) {
            return bought.course != course_of(lesson) || bought.lesson.value_or(lesson) != lesson ||
                   school.has_passed(bought.end);
        });
        return out;
    }
};

// The documents say that a lesson stays unlocked once Boomstream has been asked for it. They do not say whether that
// includes a call that has failed, or that waits for another.
void record_lesson(model& school, account_id account, lesson_name lesson)
{
    for (const bool is_optimistic : {false, true}) {
        const access_oracle oracle{school, account, is_optimistic};
        if (!oracle.may_watch(lesson))
            continue;
        for (auto reason : oracle.new_reasons(lesson)) {
            reason.is_certain = !is_optimistic && school.is_settled(course_of(lesson));
            if (std::ranges::count(school.unlocks, reason) == 0)
                school.unlocks.push_back(reason);
        }
    }
}

} // namespace

void record_unlocks(model& school)
{
    for (account_id account = 0; account < school.accounts.size(); ++account)
        for (const auto& [lesson, facts] : school.lessons)
            if (!facts.parts.empty())
                record_lesson(school, account, lesson);
}

expectation model::expect(account_id account, lesson_name lesson) const
{
    if (access_oracle{*this, account, /*is_optimistic=*/false}.may_watch(lesson))
        return expectation::plays;
    return access_oracle{*this, account, /*is_optimistic=*/true}.may_watch(lesson) ? expectation::either
                                                                                   : expectation::locked;
}

bool model::is_shut_out(account_id account, course_name course) const
{
    const auto& ends = accounts[account].ends;
    const bool is_extended = (ends.contains(course) && !has_passed(ends.at(course))) ||
                             accounts[account].doubtful_courses.contains(course);
    return accounts[account].closed_courses.contains(course) ||
           (has_passed(courses.at(course).end) && !is_extended);
}

} // namespace coursegate::histories
