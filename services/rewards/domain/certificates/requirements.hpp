// Certificate requirements. The worker, the student's checklist and the author's forecast all call
// missing_requirements(), so they can't disagree.
#pragma once

#include "domain/certificates/certificate_template.hpp"
#include "domain/certificates/document_content.hpp"

#include "coursegate/base/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// In the order in which a student meets them.
enum class requirement
{
    student, // never met by staff, the course's team, its teachers on Stepik, and the monitoring test account
    lessons,
    account,
    exam,
    purchase,
    name,
};
BOOST_DESCRIBE_ENUM(requirement, student, lessons, account, exam, purchase, name)

// As in the API and in certificates.missing.
std::vector<std::string> requirement_names(const std::vector<requirement>& all);

// Both numbers are of the lessons that count (coursegate/courses/completion.hpp).
struct course_progress
{
    std::int64_t course_id = 0;
    std::string title;
    int passed = 0;
    int passable = 0;
};

// The facts about one person and one template.
struct candidate
{
    std::optional<base::uuid> user_id{}; // nullopt: only Stepik knows the person
    bool is_excluded = false;            // see requirement::student
    std::vector<course_progress> courses{};
    bool has_earned = false; // the person had finished once: a lesson that was added since is not required
    bool has_certificate = false; // an issued or a revoked one
    bool was_revoked = false;     // by staff, in another account of the person; implies is_excluded
    bool is_closed = false;       // one of the courses is closed for the person; implies is_excluded
    std::optional<base::time_point> last_passed_at{};
    bool is_backfill = false; // all lessons were passed before the course was connected
    std::optional<passed_exam> exam{};
    std::optional<base::time_point> exam_passed_at{};
    std::optional<base::uuid> order_id{}; // a paid order of the certificate
    std::string name{};                   // as typed for this certificate, else the account's
};

// Empty: the certificate can be issued. A person who is excluded lacks `student` alone. A person without an account
// does not lack `name`, because the account may bring one.
std::vector<requirement> missing_requirements(
    const certificate_template& definition, const candidate& student);

// What enabling a template would do now. Each person is in one count, by the first thing that is missing.
struct issuance_forecast
{
    int eligible_now = 0;
    int without_account = 0;
    int without_exam = 0;
    int without_purchase = 0;
    int without_name = 0;
    int already_issued = 0;   // have this template's certificate
    std::string longest_name; // among all students of the courses; empty: nobody has a name
    // The template's courses that have no lesson with graded steps.
    std::vector<std::int64_t> unfinishable_courses{};
};

// Makes `name` the forecast's longest name if it is longer, and is valid for a certificate.
void update_longest_name(issuance_forecast& forecast, const std::string& name);

// Fills everything but `unfinishable_courses`.
issuance_forecast compute_issuance_forecast(
    const certificate_template& definition, const std::vector<candidate>& all);

// Validates a holder's name: at most 100 characters, which are letters, spaces, hyphens, apostrophes and full stops.
// Returns the name cleaned. Throws site::request_error naming `field`.
std::string validate_holder_name(std::string_view text, const std::string& field);
bool is_valid_holder_name(std::string_view text);

} // namespace coursegate::rewards
