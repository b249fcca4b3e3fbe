// Turns the facts about a course's connection to Stepik into problems, each with a message for the author.
//
// Other problems are raised outside this file. A student whose last three reads have failed, or whose token is paused,
// is reported after three minutes (`stepik_incomplete`). So are an unreadable row, an account whose lookup by email
// fails, and a structure whose last three syncs have failed. An event that has waited three minutes for the broker is
// `sweeps_late`. So is a running sweep that has exceeded an allowance for its number of pages.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/texts/phrase.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stepik_sync {

// Column: learning.course_health.token_state.
enum class token_state
{
    unknown, // no token was requested yet
    ok,
    wrong_secret,   // Stepik does not accept the application's id or secret
    refused,        // Stepik gave a token and refuses it
    unreadable_key, // the stored secret can't be decrypted with our SECRET_KEY
};
BOOST_DESCRIBE_ENUM(token_state, unknown, ok, wrong_secret, refused, unreadable_key)

constexpr token_state fallback_of(token_state)
{
    return token_state::unknown;
}

struct absent_step
{
    std::string lesson; // the lesson's title
    int position = 0;
};

struct connection_facts
{
    bool is_paused = false; // by the author; a pause is not an error
    token_state token = token_state::unknown;
    bool course_found = true;
    bool uses_student_tokens = false;
    std::string needed_plan;             // the Stepik plan that includes the gradebook, if Stepik names one
    int token_failures = 0;              // consecutive failed syncs with students' tokens
    std::string token_error;             // of the last such sync
    std::optional<bool> can_view_grades; // whether Stepik responded to the last request for them
    std::optional<bool> has_learners_group; // false: the application cannot view the student list
    int failed_calls = 0;                   // in a row
    std::optional<base::time_point> failing_since;
    std::optional<base::time_point> rate_limited_until;
    std::string last_error;
    base::time_point connected_at{};
    std::optional<base::time_point> last_good_sweep_at;
    std::optional<base::time_point> structure_synced_at;
    bool sweep_running = false; // a sweep runs and makes progress
    std::chrono::seconds sweep_every{300};
    std::optional<int> learners_count; // as Stepik's course object says
    int students = 0;                  // as the last complete sweep found
    int expected_pages = 0;            // of the gradebook, by learners_count
    int lessons = 0;                   // in the course, as last read
    int unreadable_lessons = 0;
    int skipped_rows = 0;                    // of the last successful sweep
    std::vector<absent_step> ungraded_steps; // tasks that are disabled, or in no student's grades
    int unconfirmed_absences = 0;            // students who vanished from the gradebook together
};

struct problem
{
    std::string name;      // "wrong_secret": for metrics
    texts::phrase message; // for the author
    bool blocking = true;  // true: progress can't be read; false: only a warning
};

// Most important first; empty when all is well.
std::vector<problem> diagnose_connection(const connection_facts& facts, base::time_point now);

// How long the next sweep is overdue. 0 if it is not overdue, or if the author must fix something before a sweep
// can run.
std::chrono::seconds sweep_overdue_by(const connection_facts& facts, base::time_point now);

// What one exchange with Stepik says about the connection. An empty member keeps the stored value.
struct health_update
{
    enum class call
    {
        none,      // no call was made
        succeeded, // Stepik answered
        failed,    // Stepik gave no usable response
    };
    call last_call = call::none;
    std::optional<token_state> token;
    std::optional<bool> course_found;
    std::optional<bool> can_view_grades;
    std::optional<bool> has_learners_group;
    std::string error; // stored as the last error, unless empty
    // The version of the course's settings that the exchange used. If the author has changed them since, the update is
    // out of date.
    std::optional<base::time_point> as_of;
};
BOOST_DESCRIBE_ENUM(health_update::call, none, succeeded, failed)

} // namespace coursegate::stepik_sync
