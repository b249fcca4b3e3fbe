#include "coursegate/stepik/stepik_client.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/stepik/email_match.hpp"
#include "coursegate/stepik/student_search.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace coursegate::stepik {

namespace {

using namespace std::chrono_literals;
using clock = std::chrono::steady_clock;

constexpr int max_member_pages = 3;            // in case Stepik ignores the filter by user
constexpr int max_pages_per_batch = 50;        // in case has_next never becomes false
constexpr int calls_to_isolate = 24;           // to find the object that breaks a batch
constexpr auto default_backoff = 5s;           // a 429 without Retry-After
constexpr auto token_backoff = 60s;            // after too many token requests
constexpr auto max_backoff = 15min;            // upper limit for Retry-After
constexpr auto wrong_secret_retry_delay = 10s; // wait before retrying a refused secret
constexpr std::size_t cover_limit = 8 * 1024 * 1024;
constexpr auto token_deadline = 10s;      // a token is a few bytes
constexpr auto slow_call_threshold = 10s; // a call that took this long is not retried at once

void count_call(const char* name, const char* outcome)
{
    metrics::get_counter("coursegate_stepik_calls_total", "Calls to Stepik, by outcome",
        {{"call", name}, {"outcome", outcome}})
        .increment();
}

std::chrono::milliseconds backoff_time(
    const http::client_response& response, std::chrono::milliseconds fallback)
{
    const auto asked = response.retry_after().value_or(fallback);
    return std::clamp<std::chrono::milliseconds>(asked, 100ms, max_backoff);
}

base::error error_with_response_detail(
    stepik_errc code, std::string sentence, const http::client_response& response)
{
    const std::string text = error_detail(response.body);
    if (!text.empty())
        sentence += ": " + text;
    return base::fail(code, std::move(sentence));
}

base::result<course_response> parse_course(std::string& body, std::int64_t id)
{
    auto parsed = parse_courses(body);
    if (!parsed.has_value())
        return parsed.error();
    for (auto& c : parsed->items)
        if (c.id == id)
            return std::move(c);
    return base::fail(stepik_errc::not_found, "the course is not in the response");
}

// The query "?ids[]=…&ids[]=…", with `prefix` before each id.
std::string query_of_ids(const std::vector<std::int64_t>& ids, std::string_view prefix = "")
{
    std::string query;
    for (const auto id : ids)
        query += (query.empty() ? "?ids%5B%5D=" : "&ids%5B%5D=") + std::string(prefix) + std::to_string(id);
    return query;
}

} // namespace

struct stepik_client::token_entry
{
    explicit token_entry(const async::executor& ex) : refresh_lock(ex, 1) {}

    async::semaphore refresh_lock; // single flight: waiters reuse the fresh token
    application keys;              // the newest keys that any call brought
    base::secret token;            // empty: no token, or Stepik has refused it
    clock::time_point refresh_at{};
    std::optional<base::error> refusal; // of the last try
    clock::time_point refused_at{};
    clock::time_point refusal_until{};
};

struct stepik_client::raw_response
{
    std::string body;
    clock::time_point last_byte_at{};
    budget::permit permit;
};

// What a call has learnt from its earlier tries.
struct stepik_client::attempt_state
{
    const student_access* student = nullptr; // nullptr: the call uses the application's token
    bool token_renewed = false;              // the previous token got a 401
    bool was_sent = false;                   // the last try got as far as Stepik
};

stepik_client::stepik_client(
    async::executor ex, http::client& web, budget::rate_limiter& budget, settings options, call_gate* gate)
    : executor_(std::move(ex)), web_(web), budget_(budget), settings_(std::move(options)), gate_(gate)
{}

stepik_client::~stepik_client() = default;

http::client_settings stepik_client::http_client_settings()
{
    http::client_settings out;
    out.responses_open_circuit = false;
    out.circuit_after = 12; // more than the attempts at one page that hangs
    return out;
}

std::string stepik_client::upstream_of(caller on_behalf_of) const
{
    return gate_ != nullptr && on_behalf_of.course_id != 0
               ? "stepik-course-" + std::to_string(on_behalf_of.course_id)
               : "";
}

async::task<void> stepik_client::pause(caller on_behalf_of, std::chrono::milliseconds duration)
{
    return gate_ != nullptr ? gate_->pause(on_behalf_of, duration) : budget_.pause(duration);
}

async::task<base::result<budget::permit>> stepik_client::acquire_permit(
    caller on_behalf_of, call_priority priority)
{
    auto pending = gate_ != nullptr ? gate_->acquire(on_behalf_of, priority) : budget_.acquire(priority);
    auto permit = co_await std::move(pending);
    if (permit.has_value())
        co_return permit;
    const auto& reason = permit.error();
    const auto code = reason.code == budget::errc::backoff ? stepik_errc::rate_limited
                      : reason.code == budget::errc::busy  ? stepik_errc::busy
                                                           : stepik_errc::unreachable;
    co_return base::fail(code, reason.detail);
}

async::task<base::result<base::secret>> stepik_client::token_for(
    const application& app, call_priority priority)
{
    const auto arrived = clock::now();
    auto& slot = tokens_[app.course_id];
    if (!slot)
        slot = std::make_shared<token_entry>(executor_);
    const auto entry = slot;
    const auto lock = co_await entry->refresh_lock.acquire();

    // A call that waited long may carry keys that the author has since replaced. Use the newest keys.
    if (app.as_of >= entry->keys.as_of) {
        const bool have_keys_changed =
            entry->keys.client_id != app.client_id || !(entry->keys.client_secret == app.client_secret);
        entry->keys = app;
        if (have_keys_changed) { // the old keys' token and refusal no longer apply
            if (settings_.registers_secrets)
                log::register_secret(app.client_secret);
            entry->token = {};
            entry->refusal.reset();
        }
    }
    if (!entry->token.empty() && clock::now() < entry->refresh_at)
        co_return entry->token;
    // Share the failure of the token request that was in flight when this call arrived. Otherwise a dozen
    // callers would wait in turn for a hanging token endpoint, for minutes.
    if (entry->refusal && (entry->refused_at >= arrived || clock::now() < entry->refusal_until))
        co_return *entry->refusal;

    // A student's own request may come to wait for this token, so it must not queue behind bulk work. Repeats
    // after a failure keep the caller's priority.
    if (!entry->refusal)
        priority = call_priority::urgent;
    entry->token = {};
    entry->refusal.reset();
    const auto requested_at = clock::now();
    const application keys = entry->keys;
    const base::secret form{"grant_type=client_credentials"};
    auto reply = co_await fetch_token(keys, form, priority);
    if (!reply.has_value()) {
        entry->refusal = reply.error();
        entry->refused_at = clock::now();
        entry->refusal_until = entry->refused_at;
        if (reply.error().code == stepik_errc::wrong_secret)
            entry->refusal_until += wrong_secret_retry_delay;
        co_return reply.error();
    }
    // Refresh the token before it expires: a tenth of its lifetime earlier, at most five minutes.
    const clock::duration lifetime = reply->lifetime;
    entry->token = std::move(reply->access);
    if (settings_.registers_secrets)
        log::register_secret(entry->token);
    entry->refresh_at = requested_at + lifetime - std::min<clock::duration>(5min, lifetime / 10);
    co_return entry->token;
}

async::task<base::result<issued_tokens>> stepik_client::fetch_token(
    const application& app, base::secret form, call_priority priority)
{
    const caller on_behalf_of{app.course_id};
    auto permit = co_await acquire_permit(on_behalf_of, priority);
    if (!permit.has_value())
        co_return permit.error();
    http::client_request request;
    request.method = "POST";
    request.upstream = upstream_of(on_behalf_of);
    request.url = settings_.url + "/oauth2/token/";
    request.headers.set(
        "Authorization", "Basic " + base::to_base64(base::percent_encode(app.client_id) + ":" +
                                                    base::percent_encode(app.client_secret.expose())));
    request.headers.set("Content-Type", "application/x-www-form-urlencoded");
    request.headers.set("Accept", "application/json");
    request.body = form.expose();
    request.deadline = std::min<std::chrono::milliseconds>(settings_.deadline, token_deadline);
    request.max_response_bytes = 64 * 1024;
    const auto reply = co_await web_.send(std::move(request));
    if (!reply.has_value()) {
        count_call("token", "no_answer");
        co_return base::fail(stepik_errc::unreachable, reply.error().code.message());
    }
    const int status = reply->status;
    if (status == 200) {
        auto parsed = parse_token(reply->body);
        if (!parsed.has_value()) {
            count_call("token", "bad_answer");
            co_return parsed.error();
        }
        count_call("token", "ok");
        issued_tokens out;
        out.access = base::secret{std::move(parsed->access_token)};
        out.lifetime = parsed->expires_in;
        out.refresh = base::secret{std::move(parsed->refresh_token)};
        co_return out;
    }
    if (status == 429 || status == 497) {
        count_call("token", "rate_limited");
        co_await pause(on_behalf_of, backoff_time(*reply, token_backoff));
        co_return base::fail(stepik_errc::rate_limited, "Stepik is temporarily not issuing tokens");
    }
    if (status >= 500) {
        count_call("token", "server_error");
        co_return base::fail(
            stepik_errc::server_error, "the token endpoint returned " + std::to_string(status));
    }
    count_call("token", "refused");
    // Only OAuth's own errors mean a wrong secret; a proxy's 403 does not.
    const std::string text = error_detail(reply->body);
    if (text == "invalid_grant") // with status 400 or 401, depending on the version of the OAuth server
        co_return base::fail(stepik_errc::not_connected, "Stepik no longer accepts the refresh token");
    const bool is_wrong =
        status == 401 || (status == 400 && (text == "invalid_client" || text == "unauthorized_client"));
    co_return error_with_response_detail(is_wrong ? stepik_errc::wrong_secret : stepik_errc::refused,
        "the token endpoint returned " + std::to_string(status), *reply);
}

async::task<base::result<stepik_client::raw_response>> stepik_client::send(caller on_behalf_of,
    const std::string& path, const char* name, const base::secret& token, budget::permit permit)
{
    http::client_request request;
    request.url = settings_.url + path;
    request.headers.set("Authorization", "Bearer " + token.expose());
    request.headers.set("Accept", "application/json");
    request.deadline = settings_.deadline;
    request.max_response_bytes = settings_.max_response_bytes;
    request.upstream = upstream_of(on_behalf_of);
    auto reply = co_await web_.send(std::move(request));
    if (!reply.has_value()) {
        const bool is_wrong =
            reply.error().code == http::errc::too_large || reply.error().code == http::errc::bad_response;
        count_call(name, is_wrong ? "bad_answer" : "no_answer");
        co_return base::fail(
            is_wrong ? stepik_errc::bad_response : stepik_errc::unreachable, reply.error().code.message());
    }
    const int status = reply->status;
    if (status == 200) {
        raw_response out;
        out.body = std::move(reply->body);
        out.last_byte_at = reply->last_byte_at;
        out.permit = std::move(permit);
        co_return out;
    }
    const std::string text = std::string(name) + " answered " + std::to_string(status);
    if (status == 401) {
        count_call(name, "unauthorized");
        co_return error_with_response_detail(stepik_errc::token_refused, text, *reply);
    }
    if (status == 429) {
        count_call(name, "rate_limited");
        const auto quiet = backoff_time(*reply, default_backoff);
        log::warning("Stepik rate limit exceeded",
            {{"course_id", on_behalf_of.course_id}, {"call", name}, {"quiet_ms", quiet.count()}});
        co_await pause(on_behalf_of, quiet);
        co_return base::fail(
            stepik_errc::rate_limited, text + ", retry after " + std::to_string(quiet.count() / 1000) + " s");
    }
    count_call(name, status >= 500 ? "server_error" : "refused");
    if (status >= 500)
        co_return base::fail(stepik_errc::server_error, text); // often a page of HTML
    if (status == 403)
        co_return error_with_response_detail(stepik_errc::forbidden, text, *reply);
    if (status == 404)
        co_return error_with_response_detail(stepik_errc::not_found, text, *reply);
    co_return error_with_response_detail(stepik_errc::refused, text, *reply);
}

async::task<base::result<stepik_client::raw_response>> stepik_client::attempt_call(const application& app,
    const std::string& path, const char* name, call_priority priority, attempt_state& state)
{
    if (state.student != nullptr) {
        const caller on_behalf_of{state.student->course_id, state.student->stepik_user_id};
        auto permit = co_await acquire_permit(on_behalf_of, priority);
        state.was_sent = permit.has_value();
        if (!permit.has_value())
            co_return permit.error();
        co_return co_await send(on_behalf_of, path, name, state.student->token, std::move(*permit));
    }
    const caller on_behalf_of{app.course_id};
    for (;;) {
        state.was_sent = false;
        const auto given = co_await token_for(app, priority);
        if (!given.has_value())
            co_return given.error();

        auto permit = co_await acquire_permit(on_behalf_of, priority);
        if (!permit.has_value())
            co_return permit.error();
        // While this call waited for its permit, Stepik may have refused the token in another call, or
        // another call may have renewed it. Use the current token.
        const auto entry = tokens_.at(app.course_id);
        const base::secret token = entry->token;
        if (token.empty()) {
            permit->release();
            continue;
        }
        state.was_sent = true;
        auto response = co_await send(on_behalf_of, path, name, token, std::move(*permit));
        if (response.has_value() || response.error().code != stepik_errc::token_refused)
            co_return response;
        if (entry->token == token)
            entry->token = {};
        // Stepik sometimes revokes a token early. Retry once with a new token; a second 401 is an error.
        if (std::exchange(state.token_renewed, true))
            co_return response;
    }
}

template <class T>
async::task<base::result<T>> stepik_client::call_with_retries(const application& app, api_request request,
    std::function<base::result<T>(raw_response&)> parse, int attempt_count, const student_access* student)
{
    attempt_state state;
    state.student = student;
    const auto begun = clock::now();
    base::backoff::limits limits;
    limits.first = 400ms;
    limits.max_delay = 4s;
    base::backoff backoff{limits};
    for (int attempt = 1;; ++attempt) {
        std::optional<base::error> failure;
        {
            auto reply = co_await attempt_call(app, request.path, request.name, request.priority, state);
            if (reply.has_value()) {
                auto parsed = parse(*reply);
                count_call(request.name, parsed.has_value() ? "ok" : "bad_answer");
                if (parsed.has_value())
                    co_return parsed;
                failure = parsed.error();
            }
            else
                failure = reply.error();
        } // releases the permit before the backoff
        const bool is_limited =
            failure->code == stepik_errc::rate_limited || failure->code == stepik_errc::busy;
        // If the budget gave no permit, or the tries took long, leave the retry to the caller.
        if (attempt >= attempt_count || !is_transient_error(*failure) || (is_limited && !state.was_sent) ||
            clock::now() - begun > slow_call_threshold)
            co_return *failure;
        if (!is_limited) // the budget's pause is the backoff
            co_await async::sleep_for(backoff.next());
    }
}

base::result<grades_response> stepik_client::read_grades(raw_response& raw)
{
    grades_response out;
    out.body = std::make_unique<std::string>(std::move(raw.body));
    out.last_byte_at = raw.last_byte_at;
    auto parsed = parse_grades(*out.body);
    if (!parsed.has_value())
        return parsed.error();
    out.page = std::move(*parsed);
    out.permit = std::move(raw.permit);
    return out;
}

async::task<base::result<grades_response>> stepik_client::fetch_grades_page(
    const application& app, int page, std::string order)
{
    const std::function<base::result<grades_response>(raw_response&)> parse = read_grades;
    std::string path = "/api/course-grades?course=" + std::to_string(app.course_id) +
                       "&is_teacher=false&page=" + std::to_string(page);
    if (!order.empty())
        path += "&order=" + base::percent_encode(order);
    co_return co_await call_with_retries<grades_response>(
        app, {std::move(path), "course-grades", call_priority::scheduled}, parse, settings_.max_attempts);
}

async::task<base::result<grades_response>> stepik_client::fetch_first_grade_row(const application& app)
{
    std::string path = "/api/course-grades?course=" + std::to_string(app.course_id) + "&page_size=1";
    co_return co_await call_with_retries<grades_response>(
        app, {std::move(path), "course-grades", call_priority::urgent}, read_grades, settings_.max_attempts);
}

async::task<base::result<grades_response>> stepik_client::fetch_student_grades(
    const application& app, std::int64_t user, call_priority priority)
{
    const std::function<base::result<grades_response>(raw_response&)> parse = read_grades;
    std::string path =
        "/api/course-grades?course=" + std::to_string(app.course_id) + "&user=" + std::to_string(user);
    co_return co_await call_with_retries<grades_response>(
        app, {std::move(path), "course-grades-of-user", priority}, parse, settings_.max_attempts);
}

async::task<base::result<std::vector<std::int64_t>>> stepik_client::find_students_by_email(
    const application& app, std::int64_t learners_group, std::string email)
{
    using ids = std::vector<std::int64_t>;
    const std::function<base::result<ids>(raw_response&)> parse = [](raw_response& raw) -> base::result<ids> {
        auto learners = stepik::parse_student_ids(raw.body);
        if (!learners)
            return base::fail(stepik_errc::bad_response, "not a list of students");
        return std::move(*learners);
    };
    std::string path = stepik::student_search_path(learners_group, email);
    co_return co_await call_with_retries<ids>(
        app, {std::move(path), "members", call_priority::scheduled}, parse, settings_.max_attempts);
}

async::task<base::result<bool>> stepik_client::is_exact_match(
    const application& app, std::int64_t learners_group, std::string email, std::int64_t learner)
{
    const auto searches = stepik::partial_match_probes(email);
    for (const auto& search : searches) {
        const auto found = co_await find_students_by_email(app, learners_group, search);
        if (!found.has_value())
            co_return found.error();
        if (stepik::shows_partial_matching(*found, learner))
            co_return false;
    }
    const std::function<base::result<bool>(raw_response&)> parse =
        [](raw_response& raw) -> base::result<bool> {
        const auto has_address = stepik::has_email_in_name(raw.body);
        if (!has_address)
            return base::fail(stepik_errc::bad_response, "not a user");
        return !*has_address;
    };
    std::string path = "/api/users/" + std::to_string(learner);
    auto is_exact = co_await call_with_retries<bool>(
        app, {std::move(path), "users", call_priority::scheduled}, parse, settings_.max_attempts);
    if (!is_exact.has_value() &&
        (is_exact.error().code == stepik_errc::not_found || is_exact.error().code == stepik_errc::forbidden))
        co_return false; // a hidden profile proves nothing
    co_return is_exact;
}

async::task<base::result<course_response>> stepik_client::fetch_course(const application& app)
{
    const std::int64_t id = app.course_id;
    const std::function<base::result<course_response>(raw_response&)> parse = [id](raw_response& raw) {
        return parse_course(raw.body, id);
    };
    std::string path = "/api/courses/" + std::to_string(id);
    auto reply = co_await call_with_retries<course_response>(
        app, {std::move(path), "courses", call_priority::structure}, parse, settings_.max_attempts);
    if (!reply.has_value() && reply.error().code == stepik_errc::forbidden)
        // For the author, a course that is hidden from us is the same as a missing course.
        co_return base::fail(stepik_errc::not_found, reply.error().detail);
    co_return reply;
}

async::task<base::result<std::string>> stepik_client::download_cover(caller on_behalf_of, std::string url)
{
    if (!url.starts_with("https://") && !url.starts_with(settings_.url + "/"))
        co_return base::fail(stepik_errc::bad_response, "cover image URL is not allowed");
    auto permit = co_await acquire_permit(on_behalf_of, call_priority::structure);
    if (!permit.has_value())
        co_return permit.error();
    http::client_request request;
    request.url = std::move(url);
    request.headers.set("Accept", "image/png, image/jpeg");
    request.deadline = settings_.deadline;
    request.max_response_bytes = cover_limit;
    request.max_redirects = 2;
    request.upstream = "stepik-covers"; // another server: it may be down while the API is not
    auto reply = co_await web_.send(std::move(request));
    if (!reply.has_value())
        co_return base::fail(stepik_errc::unreachable, reply.error().code.message());
    if (reply->status != 200)
        co_return base::fail(
            stepik_errc::refused, "the cover image request returned " + std::to_string(reply->status));
    co_return std::move(reply->body);
}

template <class T>
async::task<base::result<objects<T>>> stepik_client::fetch_by_ids(const application& app, const char* name,
    std::vector<std::int64_t> ids, base::result<list_response<T>> (*parse)(std::string&))
{
    std::sort(ids.begin(), ids.end());
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    objects<T> out;
    out.missing.insert(ids.begin(), ids.end());

    const std::function<base::result<list_response<T>>(raw_response&)> parse_body =
        [parse](raw_response& raw) { return parse(raw.body); };

    std::deque<std::vector<std::int64_t>> batches;
    for (std::size_t i = 0; i < ids.size(); i += ids_per_call)
        batches.emplace_back(ids.begin() + static_cast<std::ptrdiff_t>(i),
            ids.begin() + static_cast<std::ptrdiff_t>(std::min(ids.size(), i + ids_per_call)));
    int isolating = 0;
    while (!batches.empty()) {
        const auto batch = std::move(batches.front());
        batches.pop_front();
        const std::string query = query_of_ids(batch);

        bool has_next = true;
        for (int page = 1; has_next; ++page) {
            std::string path = "/api/" + std::string(name) + query;
            if (page > 1)
                path += "&page=" + std::to_string(page);
            // After a batch has failed, a part that fails again is split further instead of retried.
            const int attempt_count = isolating == 0 ? settings_.max_attempts : batch.size() > 1 ? 1 : 2;
            auto reply = co_await call_with_retries<list_response<T>>(
                app, {std::move(path), name, call_priority::structure}, parse_body, attempt_count);
            if (!reply.has_value()) {
                const auto code = reply.error().code;
                const bool is_about_an_object =
                    code == stepik_errc::server_error || code == stepik_errc::forbidden ||
                    code == stepik_errc::not_found || code == stepik_errc::refused;
                if (!is_about_an_object || ++isolating > calls_to_isolate) {
                    // `forbidden` is reserved for the gradebook. Here Stepik only hides some objects from us.
                    if (code == stepik_errc::forbidden)
                        co_return base::fail(stepik_errc::refused, reply.error().detail);
                    co_return reply.error();
                }
                out.last_error = reply.error();
                if (batch.size() > 1) {
                    const auto middle = batch.begin() + static_cast<std::ptrdiff_t>(batch.size() / 2);
                    batches.emplace_front(middle, batch.end());
                    batches.emplace_front(batch.begin(), middle);
                }
                break; // a single failed object stays in `missing`
            }
            for (auto& item : reply->items)
                if (out.missing.erase(item.id) > 0)
                    out.items.push_back(std::move(item));
            has_next = reply->has_next && page < max_pages_per_batch;
        }
    }
    co_return out;
}

async::task<base::result<objects<rating_response>>> stepik_client::fetch_rating(
    const application& app, std::int64_t id)
{
    std::vector<std::int64_t> ids{id};
    co_return co_await fetch_by_ids<rating_response>(
        app, "course-review-summaries", std::move(ids), parse_ratings);
}

async::task<base::result<objects<section_response>>> stepik_client::fetch_sections(
    const application& app, std::vector<std::int64_t> ids)
{
    co_return co_await fetch_by_ids<section_response>(app, "sections", std::move(ids), parse_sections);
}

async::task<base::result<objects<unit_response>>> stepik_client::fetch_units(
    const application& app, std::vector<std::int64_t> ids)
{
    co_return co_await fetch_by_ids<unit_response>(app, "units", std::move(ids), parse_units);
}

async::task<base::result<objects<lesson_response>>> stepik_client::fetch_lessons(
    const application& app, std::vector<std::int64_t> ids)
{
    co_return co_await fetch_by_ids<lesson_response>(app, "lessons", std::move(ids), parse_lessons);
}

async::task<base::result<objects<step_response>>> stepik_client::fetch_steps(
    const application& app, std::vector<std::int64_t> ids)
{
    co_return co_await fetch_by_ids<step_response>(app, "steps", std::move(ids), parse_steps);
}

async::task<base::result<objects<user_response>>> stepik_client::fetch_users(
    const application& app, std::vector<std::int64_t> ids)
{
    co_return co_await fetch_by_ids<user_response>(app, "users", std::move(ids), parse_users);
}

async::task<base::result<objects<step_source_response>>> stepik_client::fetch_step_sources(
    const application& app, std::vector<std::int64_t> ids)
{
    co_return co_await fetch_by_ids<step_source_response>(
        app, "step-sources", std::move(ids), parse_step_sources);
}

async::task<base::result<std::optional<base::time_point>>> stepik_client::fetch_joining_date(
    const application& app, std::int64_t learners_group, std::int64_t user, call_priority priority)
{
    using members = list_response<group_member>;
    const std::function<base::result<members>(raw_response&)> parse = [](raw_response& raw) {
        return parse_members(raw.body);
    };
    for (int page = 1; page <= max_member_pages; ++page) {
        std::string path = "/api/members?group=" + std::to_string(learners_group) +
                           "&user=" + std::to_string(user) + "&page=" + std::to_string(page);
        const auto response = co_await call_with_retries<members>(
            app, {std::move(path), "members", priority}, parse, settings_.max_attempts);
        if (!response.has_value())
            co_return response.error();
        for (const auto& member : response->items)
            if (member.id == user)
                co_return member.date_joined;
        if (!response->has_next)
            break;
    }
    co_return std::optional<base::time_point>();
}

async::task<base::result<list_response<submission>>> stepik_client::fetch_submissions(
    const application& app, std::int64_t step_id, int page)
{
    return call_with_retries<list_response<submission>>(
        app,
        {"/api/submissions?step=" + std::to_string(step_id) +
                "&status=correct&order=desc&page=" + std::to_string(page),
            "submissions", call_priority::scheduled},
        [](raw_response& raw) { return parse_submissions(raw.body); }, /*attempt_count=*/1);
}

async::task<base::result<list_response<submission_attempt>>> stepik_client::fetch_attempts(
    const application& app, std::vector<std::int64_t> ids)
{
    return call_with_retries<list_response<submission_attempt>>(
        app, {"/api/attempts" + query_of_ids(ids), "attempts", call_priority::scheduled},
        [](raw_response& raw) { return parse_attempts(raw.body); }, /*attempt_count=*/1);
}

async::task<base::result<course_response>> stepik_client::course_of_student(
    const student_access& student, call_priority priority)
{
    const std::function<base::result<course_response>(raw_response&)> parse = [&student](raw_response& raw) {
        return parse_course(raw.body, student.course_id);
    };
    const application no_application;
    std::string path = "/api/courses/" + std::to_string(student.course_id);
    co_return co_await call_with_retries<course_response>(no_application,
        {std::move(path), "course-of-student", priority}, parse, settings_.max_attempts, &student);
}

async::task<base::result<list_response<step_progress>>> stepik_client::fetch_progresses(
    const student_access& student, std::vector<std::int64_t> step_ids, call_priority priority)
{
    using list = list_response<step_progress>;
    const std::function<base::result<list>(raw_response&)> parse = [](raw_response& raw) {
        return parse_progresses(raw.body);
    };
    const application no_application;
    const std::string first_page = "/api/progresses" + query_of_ids(step_ids, step_progress_prefix);
    list all;
    for (std::size_t page = 1; page <= step_ids.size(); ++page) {
        std::string path = page == 1 ? first_page : first_page + "&page=" + std::to_string(page);
        const auto response = co_await call_with_retries<list>(no_application,
            {std::move(path), "progresses", priority}, parse, settings_.max_attempts, &student);
        if (!response.has_value())
            co_return response.error();
        all.items.insert(all.items.end(), response->items.begin(), response->items.end());
        all.malformed += response->malformed;
        if (!response->has_next)
            break;
    }
    co_return all;
}

async::task<base::result<bool>> stepik_client::is_token_of(
    const student_access& student, std::int64_t user, call_priority priority)
{
    const std::function<base::result<bool>(raw_response&)> parse =
        [user](raw_response& raw) -> base::result<bool> {
        const auto users = parse_users(raw.body);
        if (!users.has_value())
            return users.error();
        return std::ranges::count(users->items, user, &user_response::id) > 0;
    };
    const application no_application;
    co_return co_await call_with_retries<bool>(
        no_application, {"/api/stepics/1", "stepics", priority}, parse, settings_.max_attempts, &student);
}

async::task<base::result<issued_tokens>> stepik_client::refresh_tokens(
    const application& sign_in, base::secret refresh_token, call_priority priority)
{
    const base::secret form{
        "grant_type=refresh_token&refresh_token=" + base::percent_encode(refresh_token.expose())};
    co_return co_await fetch_token(sign_in, form, priority);
}

} // namespace coursegate::stepik
