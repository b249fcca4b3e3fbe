// Stepik's API, as far as Coursegate reads it. Every call goes through the shared budget, carries the
// token of the course's application or of a student, and is tried up to three times where a retry can help.
// All calls but refresh_tokens() are reads, so a call of unknown outcome is safe to retry.
//
// Errors of every call: those of stepik_errc. Exceptions: base::dependency_down from the budget.
#pragma once

#include "coursegate/async/signal.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/stepik/call_gate.hpp"
#include "coursegate/stepik/response_parsers.hpp"
#include "coursegate/stepik/stepik_error.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace coursegate::stepik {

// The author's Stepik application, by which a course is read.
struct application
{
    std::int64_t course_id = 0;
    std::string client_id;
    base::secret client_secret;
    base::time_point as_of{}; // when the author last changed these keys or anything else of the course
};

// A student's own access token, and the course that is read with it.
struct student_access
{
    std::int64_t course_id = 0;
    base::secret token;
    std::int64_t stepik_user_id = 0;
};

// A response of the token endpoint.
struct issued_tokens
{
    base::secret access;
    base::secret refresh;             // empty: Stepik sent none
    std::chrono::seconds lifetime{0}; // of `access`
};

// What Stepik's own clients use; longer lists are refused for the length of their URL.
inline constexpr std::size_t ids_per_call = 100;

// A page of grades and the body that it points into. `permit` holds a concurrency slot: destroying the response lets
// the next call begin.
struct grades_response
{
    std::unique_ptr<std::string> body; // on the heap: rows point into it
    grades_page page;
    std::chrono::steady_clock::time_point last_byte_at{};
    budget::permit permit;
};

// Objects requested by id. An object that Stepik can't return ("happens for certain steps") is listed in
// `missing` and is not an error.
template <class T>
struct objects
{
    std::vector<T> items;
    std::set<std::int64_t> missing;
    std::optional<base::error> last_error{}; // of a call for a missing object
};

class stepik_client
{
public:
    struct settings
    {
        std::string url = "https://stepik.org";
        std::chrono::milliseconds deadline{30'000};        // one try; a page is 1.2 MB and may be slow
        std::size_t max_response_bytes = 16 * 1024 * 1024; // more than ten times a page
        int max_attempts = 3;                              // of one call
        // Whether to register secrets for redaction in the log, which keeps them until the process ends. False for keys
        // that were typed into a form and not saved.
        bool registers_secrets = true;
    };

    // The HTTP client's settings. Only a Stepik that does not respond opens the circuit, because one page or object can
    // return 500 for days while a student's own row is readable. The budget limits the calls that fail.
    static http::client_settings http_client_settings();

    // `web`, `budget` and `gate` must outlive the client. Used on one executor. With a gate, calls reach the budget
    // through it, and each course has its own circuit breaker.
    stepik_client(async::executor ex, http::client& web, budget::rate_limiter& budget, settings options,
        call_gate* gate = nullptr);
    ~stepik_client();

    // GET /api/course-grades?course=…&is_teacher=false&page=…
    // Only the probe passes an `order`: whether Stepik honours one is unknown.
    async::task<base::result<grades_response>> fetch_grades_page(
        const application& app, int page, std::string order = {});
    // The cheapest call that shows whether the gradebook can be read.
    async::task<base::result<grades_response>> fetch_first_grade_row(const application& app);
    // The row of one student; no row is an empty page.
    async::task<base::result<grades_response>> fetch_student_grades(
        const application& app, std::int64_t user, call_priority priority = call_priority::urgent);
    // Ids of the students whom Stepik finds by an email, ascending. Uses sweep priority.
    async::task<base::result<std::vector<std::int64_t>>> find_students_by_email(
        const application& app, std::int64_t learners_group, std::string email);
    // Whether `learner`, the only result for `email`, has exactly that address (email_match.hpp). Makes up to four
    // calls at sweep priority.
    async::task<base::result<bool>> is_exact_match(
        const application& app, std::int64_t learners_group, std::string email, std::int64_t learner);

    // not_found also where Stepik does not show the course to the application's owner.
    async::task<base::result<course_response>> fetch_course(const application& app);
    // `id` is a course's review_summary.
    async::task<base::result<objects<rating_response>>> fetch_rating(const application& app, std::int64_t id);

    // Downloads a course's cover without checking its content. Sends no token: the URL may point to any host.
    async::task<base::result<std::string>> download_cover(caller on_behalf_of, std::string url);

    // At most 100 ids per call.
    async::task<base::result<objects<section_response>>> fetch_sections(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<unit_response>>> fetch_units(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<lesson_response>>> fetch_lessons(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<step_response>>> fetch_steps(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<user_response>>> fetch_users(
        const application& app, std::vector<std::int64_t> ids);
    // Stepik shows these only to an application whose owner may edit the lessons.
    async::task<base::result<objects<step_source_response>>> fetch_step_sources(
        const application& app, std::vector<std::int64_t> ids);

    // A page of everybody's correct submissions of a step, the newest first. We have not verified that the owner of a
    // free course may read them. This call and the next are tried once, at sweep priority.
    async::task<base::result<list_response<submission>>> fetch_submissions(
        const application& app, std::int64_t step_id, int page);
    // A submission does not name its student, but its attempt does. At most one page of ids.
    async::task<base::result<list_response<submission_attempt>>> fetch_attempts(
        const application& app, std::vector<std::int64_t> ids);

    // When `user` joined the course, from /api/members. nullopt: the first pages do not list the user.
    async::task<base::result<std::optional<base::time_point>>> fetch_joining_date(
        const application& app, std::int64_t learners_group, std::int64_t user, call_priority priority);

    // These two fail with token_refused if the student's token has expired or was revoked.
    async::task<base::result<course_response>> course_of_student(
        const student_access& student, call_priority priority);
    // At most ids_per_call steps. Stepik omits those that it does not show to the student.
    async::task<base::result<list_response<step_progress>>> fetch_progresses(
        const student_access& student, std::vector<std::int64_t> step_ids, call_priority priority);

    // Whether the token still belongs to `user`. Stepik may treat a revoked token as a guest's, instead of refusing it.
    async::task<base::result<bool>> is_token_of(
        const student_access& student, std::int64_t user, call_priority priority);

    // Tried once, because Stepik may accept a refresh token only once. `sign_in` is the application that the
    // student has authorised. Errors: not_connected (the refresh token is invalid), wrong_secret.
    async::task<base::result<issued_tokens>> refresh_tokens(
        const application& sign_in, base::secret refresh_token, call_priority priority);

private:
    struct token_entry;
    struct raw_response;
    struct attempt_state;
    struct api_request
    {
        std::string path;
        const char* name; // labels the call in metrics
        call_priority priority;
    };

    static base::result<grades_response> read_grades(raw_response& raw);
    async::task<base::result<budget::permit>> acquire_permit(caller on_behalf_of, call_priority priority);
    async::task<void> pause(caller on_behalf_of, std::chrono::milliseconds duration);
    std::string upstream_of(caller on_behalf_of) const;
    async::task<base::result<base::secret>> token_for(const application& app, call_priority priority);
    async::task<base::result<issued_tokens>> fetch_token(
        const application& app, base::secret form, call_priority priority);
    async::task<base::result<raw_response>> send(caller on_behalf_of, const std::string& path,
        const char* name, const base::secret& token, budget::permit permit);
    async::task<base::result<raw_response>> attempt_call(const application& app, const std::string& path,
        const char* name, call_priority priority, attempt_state& state);

    template <class T>
    async::task<base::result<T>> call_with_retries(const application& app, api_request request,
        std::function<base::result<T>(raw_response&)> parse, int attempt_count,
        const student_access* student = nullptr);

    template <class T>
    async::task<base::result<objects<T>>> fetch_by_ids(const application& app, const char* name,
        std::vector<std::int64_t> ids, base::result<list_response<T>> (*parse)(std::string&));

    async::executor executor_;
    http::client& web_;
    budget::rate_limiter& budget_;
    settings settings_;
    call_gate* gate_;
    std::map<std::int64_t, std::shared_ptr<token_entry>> tokens_; // by course
};

} // namespace coursegate::stepik
