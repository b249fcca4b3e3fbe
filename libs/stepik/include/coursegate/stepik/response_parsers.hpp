// Parsers for Stepik's responses. simdjson stays in response_parsers.cpp: a response of the gradebook is 1.2 MB and
// most of it is skipped. Unknown fields, null, int for float and float for int are all fine.
//
// Errors: stepik_errc::bad_response (not JSON, cut, or not the list that was asked for).
#pragma once

#include "coursegate/base/result.hpp"
#include "coursegate/stepik/grades.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::stepik {

struct grades_page
{
    std::vector<grade_row> rows; // point into the body
    bool has_next = false;
    int malformed = 0;       // rows left out
    std::string first_error; // what was wrong with the first such row; never quotes its values

    int student_count() const; // the rows that are not of staff
};

// `body` must outlive the page. Its capacity is extended where simdjson needs padding after the text.
base::result<grades_page> parse_grades(std::string& body);

// The results of one row. The view must lie inside a body that parse_grades has seen (so that it is padded).
base::result<grade_results> parse_results(std::string_view raw);

struct course_response
{
    std::int64_t id = 0;
    std::string title;
    std::string cover; // URL of its image; empty: none
    std::vector<std::int64_t> sections;
    std::optional<int> learners_count;
    std::optional<std::int64_t> review_summary; // the id of its rating_response
    std::optional<bool> can_view_grades;        // nullopt: the response does not say
    std::optional<std::int64_t> learners_group; // where students are found; nullopt: not shown to us
    std::string needed_plan; // for the gradebook, such as "enterprise"; empty: Stepik names none
    bool is_public = false;
    bool is_enabled = true; // false: a draft
    // These describe the owner of the token.
    std::optional<bool> is_enrolled; // nullopt: the response does not say
    bool is_admin = false;
    bool can_manage_permissions = false; // false in a free course, even for its owner
    bool is_assistant = false;           // also true for teachers and admins
    std::string version_tag;             // differs when the course was edited
};

// An object of /api/course-review-summaries. The fields are those of Stepik's own Android app; no fixture has them.
struct rating_response
{
    std::int64_t id = 0;
    double average = 0; // 1 to 5; 0: no reviews, or not a rating
    int reviews = 0;
};

struct section_response
{
    std::int64_t id = 0;
    std::optional<int> position;
    std::string title;
    std::vector<std::int64_t> units;
    open_period period{};
};

struct unit_response
{
    std::int64_t id = 0;
    std::int64_t lesson = 0;
    std::optional<int> position;
    open_period period{};
};

struct lesson_response
{
    std::int64_t id = 0;
    std::string title;
    std::vector<std::int64_t> steps;
    bool is_blank = false; // created but never filled: it really has no steps
};

struct step_response
{
    std::int64_t id = 0;
    std::int64_t lesson = 0;
    std::optional<int> position;
    std::string block;
    bool is_enabled = true;   // false: students cannot see it, as when the plan lacks a feature
    bool is_reviewed = false; // by other students or by a teacher
    // Stepik sends a count for every step. It applies only together with the flag.
    bool has_submission_limit = false;
    int max_submissions = 0;
};

// An object of /api/step-sources: a step as its editors see it, with the right answers.
struct step_source_response
{
    std::int64_t id = 0;
    std::string block; // JSON as Stepik sent it; empty if it is larger than 64 KB, as a pasted image makes it
};

// An object of /api/progresses about a step. It describes the owner of the token.
struct step_progress
{
    std::int64_t id = 0; // of the step
    bool is_passed = false;
    std::optional<base::time_point> last_viewed;
};
inline constexpr std::string_view step_progress_prefix = "77-"; // followed by the step's id

// An object of /api/members.
struct group_member
{
    std::int64_t id = 0; // of the user
    std::optional<base::time_point> date_joined;
};

// The student's answer is in the same object, and is never read.
struct submission
{
    std::int64_t id = 0;
    std::int64_t attempt_id = 0;
};
struct submission_attempt
{
    std::int64_t id = 0;
    std::int64_t user = 0;
};

struct user_response
{
    std::int64_t id = 0;
    std::string full_name; // may be empty
};

template <class T>
struct list_response
{
    std::vector<T> items; // those that could be read
    bool has_next = false;
    int malformed = 0;
};

base::result<list_response<course_response>> parse_courses(std::string& body);
base::result<list_response<rating_response>> parse_ratings(std::string& body);
base::result<list_response<section_response>> parse_sections(std::string& body);
base::result<list_response<unit_response>> parse_units(std::string& body);
base::result<list_response<lesson_response>> parse_lessons(std::string& body);
base::result<list_response<step_response>> parse_steps(std::string& body);
base::result<list_response<step_source_response>> parse_step_sources(std::string& body);
base::result<list_response<step_progress>> parse_progresses(std::string& body);
base::result<list_response<submission>> parse_submissions(std::string& body);
base::result<list_response<submission_attempt>> parse_attempts(std::string& body);
base::result<list_response<group_member>> parse_members(std::string& body);
base::result<list_response<user_response>> parse_users(std::string& body);

// Changes whenever a step is added, removed, moved to another lesson or passed. `steps` are normalised.
digest digest_of_steps(const std::vector<step_result>& steps);

struct token_response
{
    std::string access_token;
    std::string refresh_token; // empty: none
    std::chrono::seconds expires_in{0};
};
base::result<token_response> parse_token(const std::string& body);

// The message of an error body ({"detail": …} or {"error": …}), shortened and on one line; empty when there is none.
std::string error_detail(const std::string& body);

} // namespace coursegate::stepik
