// What has happened in a history, and what the student may therefore watch. The model follows the guide and the
// decisions, and knows nothing of the product's code. If the two disagree, look for the answer in those documents.
//
// Course B is a cohort of course A: it names the same subscription and the same videos.
#pragma once

#include "step.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>

namespace coursegate::histories {

using moment = std::chrono::minutes; // since the history began
using account_id = std::size_t;      // an index of model::accounts
using request_id = std::size_t;      // an index of model::requests

// Each step of an outage takes this long, so that failed calls are retried.
inline constexpr std::chrono::minutes retry_delay{20};
// A student's own date is this much later than a course's date of the same name, so that the two never tie.
inline constexpr std::chrono::minutes own_date_offset{10};

struct video_part
{
    video_name video{};
    std::optional<subscription_name> subscription{}; // empty: that of the course
    bool has_replaced_another = false;
    bool awaits_check = false; // it has replaced another since the daemon last ran
};

struct lesson_facts
{
    bool has_tasks = true;
    rule_kind rule = rule_kind::on_pass;
    std::map<int, video_part> parts{};
    std::optional<moment> date{};
    bool is_passed = false;
};

struct course_facts
{
    subscription_name subscription = subscription_name::S1;
    std::optional<moment> end{};
    bool is_paused = false;
    bool is_reserved = false;
    std::optional<moment> joined_at{};
    bool has_left = false;
    bool joined_before_reservation = false;

    bool is_enrolled() const { return joined_at && !has_left; }
};

struct purchase
{
    int step_number = 0;
    course_name course{};
    std::optional<lesson_name> lesson{}; // empty: the whole course
    bool follows_rules = false;
    std::optional<moment> end{};
};

struct account_facts
{
    bool is_deleted = false;
    bool had_stepik_id = false;
    request_id first_request_after_stepik_id = 0; // the first since another account took that ID from it
    std::vector<purchase> purchases{};
    std::set<course_name> closed_courses{};
    std::map<course_name, moment> ends{};
    // The documents allow both that a date or a closure applies, and that none does.
    std::set<course_name> doubtful_courses{};
};

// A manual decision about one lesson.
struct request
{
    action kind{}; // unlock, lock or reset
    account_id account = 0;
    lesson_name lesson{};
    moment made_at{};
    bool is_undone = false;
    bool is_certain = true; // otherwise the documents allow both outcomes
};

// One reason why an account has a lesson. Once Boomstream has been asked, the reason is recorded, and then it outlasts
// the rule that gave it.
struct unlock
{
    account_id account = 0;
    lesson_name lesson{};
    bool follows_stepik_id = false;
    std::optional<lesson_name> bought_as{}; // it lasts while a purchase covers that lesson
    bool was_bought_at_once = false;        // then that purchase must unlock at once, too
    std::optional<request_id> granted_by{}; // it lasts unless that request is undone
    std::set<request_id> cleared_by{};      // it returns if all of these locks and resets are undone
    bool is_certain = true;                 // otherwise the documents allow both outcomes
    std::set<lesson_name> moved_from{};
    bool is_inherited = false;     // from an account that had the Stepik ID
    bool has_left_account = false; // with the Stepik ID

    auto operator<=>(const unlock&) const = default;
};

struct outage
{
    call_failure failure{};
    call_filter calls{};
};

enum class expectation
{
    locked,
    either,
    plays,
};

struct model
{
    model();

    // Returns false and changes nothing if the step is impossible now, or would have no effect.
    bool apply(const step& next);
    // What the lesson's videos do once the daemon has finished its work.
    expectation expect(account_id account, lesson_name lesson) const;

    bool is_settled() const { return is_daemon_running && !boomstream_outage; }
    bool is_settled(course_name course) const { return is_settled() && dead_course != course; }
    bool has_passed(const std::optional<moment>& time) const { return time && *time <= now; }
    // The request that Undo would cancel now.
    std::optional<request_id> undoable_request() const;
    // Whether the course is closed for the account, or has ended and the account's own date does not outlast it.
    bool is_shut_out(account_id account, course_name course) const;

    moment now{};
    int step_count = 0;
    std::map<course_name, course_facts> courses;
    std::map<lesson_name, lesson_facts> lessons;
    std::set<subscription_name> groups{subscription_name::G1, subscription_name::G2};

    std::vector<account_facts> accounts{{.had_stepik_id = true}, {}};
    std::map<account_name, account_id> named{{account_name::ann, 0}, {account_name::other, 1}};
    std::optional<account_id> stepik_owner = 0;
    account_id last_stepik_owner = 0;
    std::vector<request> requests;
    std::optional<request_id> last_request; // of the staff, so not one that an account has inherited
    std::vector<unlock> unlocks;

    bool is_daemon_running = true;
    std::optional<outage> boomstream_outage;
    int key_number = 0;                     // of the Boomstream project
    std::optional<course_name> dead_course; // it still has the former key, which is called a dead key
    bool may_have_failed_calls = false;
    std::optional<same_email_rule> same_email;
};

inline course_name course_of(lesson_name lesson)
{
    return lesson < lesson_name::B1 ? course_name::A : course_name::B;
}

inline account_name the_other(account_name account)
{
    return account == account_name::ann ? account_name::other : account_name::ann;
}

// What the daemon does after each step while it runs.
void record_unlocks(model& school);

} // namespace coursegate::histories
