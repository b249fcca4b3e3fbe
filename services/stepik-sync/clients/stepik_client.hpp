// Stepik's API, as far as Coursegate reads it. Every call goes through the shared budget, carries the
// course's own application token, and is tried up to three times where a retry can help. All calls are reads,
// so a call of unknown outcome is safe to retry.
//
// Errors of every call: those of stepik_errc. Exceptions: base::dependency_down from the budget.
#pragma once

#include "clients/answers.hpp"
#include "clients/call_lanes.hpp"
#include "clients/stepik_error.hpp"
#include "coursegate/async/signal.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace coursegate::stepik_sync {

// The author's Stepik application, by which a course is read.
struct application
{
    std::int64_t course_id = 0;
    std::string client_id;
    base::secret client_secret;
    base::time_point as_of{}; // when the author last changed these keys or anything else of the course
};

// A page of grades and the body that it points into. `permit` holds a concurrency slot: destroying the answer
// lets the next call begin.
struct grades_answer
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
};

class stepik_client
{
public:
    struct settings
    {
        std::string url = "https://stepik.org";
        std::chrono::milliseconds deadline{30'000};        // one try; a page is 1.2 MB and may be slow
        std::size_t max_response_bytes = 16 * 1024 * 1024; // more than ten times a page
    };

    // The HTTP client's settings. Its circuit breaker must stay closed during the search for one broken
    // object in a batch of a hundred, which causes up to eleven errors in a row.
    static http::client_settings web_settings();

    // `web` and `budget` must outlive the client. Used on one executor.
    stepik_client(async::executor ex, http::client& web, budget::entrance& budget, settings s);
    ~stepik_client();

    // GET /api/course-grades?course=…&is_teacher=false&page=…
    async::task<base::result<grades_answer>> grades_page(const application& app, int page);
    // The row of one student; no row is an empty page.
    async::task<base::result<grades_answer>> grades_of(
        const application& app, std::int64_t user, lane l = lane::urgent);
    // Ids of the learners whom Stepik finds by an e-mail, ascending. Uses the sweep lane.
    async::task<base::result<std::vector<std::int64_t>>> learners_by_email(
        const application& app, std::int64_t learners_group, std::string email);

    // not_found also where Stepik does not show the course to the application's owner.
    async::task<base::result<course_answer>> course(const application& app);
    // `id` is a course's review_summary.
    async::task<base::result<objects<rating_answer>>> rating(const application& app, std::int64_t id);

    // Downloads a course's cover without checking its content. Sends no token: the URL may point to any host.
    async::task<base::result<std::string>> cover(std::string url);

    // At most 100 ids per call.
    async::task<base::result<objects<section_answer>>> sections(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<unit_answer>>> units(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<lesson_answer>>> lessons(
        const application& app, std::vector<std::int64_t> ids);
    async::task<base::result<objects<step_answer>>> steps(
        const application& app, std::vector<std::int64_t> ids);
    // Stepik shows these only to an application whose owner may edit the lessons.
    async::task<base::result<objects<step_source_answer>>> step_sources(
        const application& app, std::vector<std::int64_t> ids);

private:
    struct token_entry;
    struct raw_answer;
    struct attempt_state;
    struct fresh_token
    {
        base::secret token;
        std::chrono::seconds lifetime{0};
    };

    static base::result<grades_answer> read_grades(raw_answer& raw);
    async::task<base::result<budget::permit>> enter(lane l);
    async::task<base::result<base::secret>> token_for(const application& app, lane l);
    async::task<base::result<fresh_token>> fetch_token(const application& app, lane l);
    async::task<base::result<raw_answer>> attempt(
        const application& app, const std::string& path, const char* name, lane l, attempt_state& state);

    template <class T>
    async::task<base::result<T>> call(const application& app, std::string path, const char* name, lane l,
        std::function<base::result<T>(raw_answer&)> parse, int tries);

    template <class T>
    async::task<base::result<objects<T>>> by_ids(const application& app, const char* name,
        std::vector<std::int64_t> ids, base::result<list_answer<T>> (*parse)(std::string&));

    async::executor executor_;
    http::client& web_;
    budget::entrance& budget_;
    settings settings_;
    std::map<std::int64_t, std::shared_ptr<token_entry>> tokens_; // by course
};

} // namespace coursegate::stepik_sync
