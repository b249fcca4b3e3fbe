// The words of a history. It is written with one step on each line: an action and its arguments, as in
// "move_video A1 A3".
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/courses/rule_kind.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::histories {

using courses::rule_kind;

BOOST_DEFINE_ENUM_CLASS(action,
    // On Stepik and in the shop.
    enrol, leave, solve, buy_course, buy_lesson, refund, reserve,
    // The course.
    set_rule, set_date, end_course, pause, resume,
    // Its videos.
    attach_video, replace_video, stop_replaced_video, move_video, remove_video, set_subscription,
    set_video_subscription, change_subscription_type,
    // Decisions of the staff about one account.
    unlock, lock, reset, undo, close_course, reopen_course, end_access, rotate_code,
    // The student's accounts.
    unlink_stepik, link_stepik, link_to_new_account, merge_into, erase,
    // The circumstances.
    wait_a_day, stop_daemon, start_daemon, break_boomstream, repair_boomstream, treat_same_email, rotate_key,
    enter_key)

// The student has two accounts at a time. When one is merged or erased, a new one takes its name.
BOOST_DEFINE_ENUM_CLASS(account_name, ann, other)
BOOST_DEFINE_ENUM_CLASS(course_name, A, B)
BOOST_DEFINE_ENUM_CLASS(lesson_name, A1, A2, A3, A4, B1, B2)
BOOST_DEFINE_ENUM_CLASS(video_name, V1, V2, V3, V4, V5, V6)
BOOST_DEFINE_ENUM_CLASS(subscription_name, S1, S2, G1, G2) // at first two single ones and two groups
BOOST_DEFINE_ENUM_CLASS(date_name, none, yesterday, tomorrow, next_month)
// `by_rules` leaves the decision to each lesson's rule. The others unlock at once.
BOOST_DEFINE_ENUM_CLASS(purchase_terms, for_good, for_a_day, by_rules)
// A late response arrives during the next step.
BOOST_DEFINE_ENUM_CLASS(call_failure, rejected, lost_request, lost_response, late_response)
BOOST_DEFINE_ENUM_CLASS(call_filter, all, additions, deletions, odd_videos)
// What Boomstream does with a buyer whose address comes again with another code. By default it adds a second one.
BOOST_DEFINE_ENUM_CLASS(same_email_rule, replaced, kept)

// An action uses only the members that visit_arguments() names.
struct step
{
    action kind{};
    account_name account{};
    course_name course{};
    lesson_name lesson{};
    lesson_name target{};
    video_name video{};
    subscription_name subscription{};
    rule_kind rule{};
    date_name date{};
    purchase_terms terms{};
    call_failure failure{};
    call_filter calls{};
    same_email_rule same_email{};

    bool operator==(const step&) const = default;
};

using history = std::vector<step>;

// Calls `visit` once, with the action's arguments in the order in which they are written.
void visit_arguments(auto& current, auto visit)
{
    using enum action;
    switch (current.kind) {
    case enrol:
    case leave:
    case reserve:
    case pause:
    case resume:
    case rotate_key:
        return visit(current.course);
    case solve:
    case stop_replaced_video:
    case remove_video:
        return visit(current.lesson);
    case buy_course:
        return visit(current.account, current.course, current.terms);
    case buy_lesson:
        return visit(current.account, current.lesson, current.terms);
    case refund:
    case rotate_code:
    case link_stepik:
    case merge_into:
    case erase:
        return visit(current.account);
    case set_rule:
        return visit(current.lesson, current.rule);
    case set_date:
        return visit(current.lesson, current.date);
    case end_course:
        return visit(current.course, current.date);
    case attach_video:
    case replace_video:
        return visit(current.lesson, current.video);
    case move_video:
        return visit(current.lesson, current.target);
    case set_subscription:
        return visit(current.course, current.subscription);
    case set_video_subscription:
        return visit(current.lesson, current.subscription);
    case change_subscription_type:
        return visit(current.subscription);
    case unlock:
    case lock:
    case reset:
        return visit(current.account, current.lesson);
    case close_course:
    case reopen_course:
        return visit(current.account, current.course);
    case end_access:
        return visit(current.account, current.course, current.date);
    case break_boomstream:
        return visit(current.failure, current.calls);
    case treat_same_email:
        return visit(current.same_email);
    case undo:
    case unlink_stepik:
    case link_to_new_account:
    case wait_a_day:
    case stop_daemon:
    case start_daemon:
    case repair_boomstream:
    case enter_key:
        return visit();
    }
}

std::string word_of(base::described_enum auto value)
{
    return std::string(base::name_of(value));
}

template <base::described_enum Enum>
std::vector<Enum> every()
{
    std::vector<Enum> out;
    for (const auto& known : base::enumerators<Enum>)
        out.push_back(known.value);
    return out;
}

std::optional<std::chrono::minutes> distance_to(date_name date);

std::string format_history(const history& steps);
// Semicolons may separate the steps, too. Throws std::invalid_argument for an unknown word.
history parse_history(const std::string& text);

} // namespace coursegate::histories
