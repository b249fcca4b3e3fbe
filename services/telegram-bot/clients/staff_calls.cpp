#include "clients/staff_calls.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::telegram_bot {
namespace {

// Readers for members that may be null or absent.
std::string text_in(const nlohmann::json& j, const char* name)
{
    const auto found = j.find(name);
    return found != j.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::int64_t number_in(const nlohmann::json& j, const char* name)
{
    const auto found = j.find(name);
    return found != j.end() && found->is_number() ? found->get<std::int64_t>() : 0;
}

std::optional<base::time_point> time_in(const nlohmann::json& j, const char* name)
{
    const auto read = base::parse_iso8601(text_in(j, name));
    return read ? std::optional(*read) : std::nullopt;
}

std::optional<base::uuid> id_in(const nlohmann::json& j, const char* name)
{
    const auto read = base::parse_uuid(text_in(j, name));
    return read ? std::optional(*read) : std::nullopt;
}

std::string mark_of(const std::string& text)
{
    return base::to_hex(base::sha256(text)).substr(0, 16);
}

template <class T, class Read>
gateway_result<T> read_answer(const gateway_answer& a, const Read& read)
{
    gateway_result<T> out;
    if (a.is_ok())
        out.value = read(a.body);
    else
        out.refusal = a.refusal().empty() ? "refused" : a.refusal();
    return out;
}

failure_group read_failure(const nlohmann::json& j)
{
    failure_group out;
    out.course_id = number_in(j, "course_id");
    out.reason = text_in(j, "provider_reason");
    out.for_person = j.value("for_person", false);
    out.videos = number_in(j, "grants");
    out.people = number_in(j, "people");
    out.since = time_in(j, "since");
    return out;
}

// An address in .invalid is the placeholder of an account without an e-mail.
std::string email_in(const nlohmann::json& person)
{
    auto out = text_in(person, "email");
    return out.ends_with(".invalid") ? out.substr(0, out.find('@')) : out;
}

found_student read_student(const nlohmann::json& j)
{
    found_student out;
    out.id = id_in(j, "id").value_or(base::uuid{});
    out.email = email_in(j);
    out.name = text_in(j, "first_name");
    if (const auto last = text_in(j, "last_name"); !last.empty())
        out.name += (out.name.empty() ? "" : " ") + last;
    out.telegram_username = text_in(j, "telegram_username");
    if (const auto stepik = number_in(j, "stepik_user_id"); stepik != 0)
        out.stepik_user_id = stepik;
    out.has_code = j.value("has_boom_code", false);
    return out;
}

student_course read_course(const nlohmann::json& j)
{
    student_course out;
    out.id = number_in(j, "course_id");
    out.title = text_in(j, "title");
    for (const auto& l : j.at("lessons"))
        out.lessons.push_back({number_in(l, "lesson_id"), text_in(l, "title"), text_in(l, "state")});
    return out;
}

lesson_grant read_grant(const nlohmann::json& j)
{
    lesson_grant out;
    out.subscription = text_in(j, "subscription_code");
    out.state = text_in(j, "state");
    out.provider_reason = text_in(j, "provider_reason");
    out.next_try_at = time_in(j, "next_try_at");
    out.confirmed_at = time_in(j, "confirmed_at");
    out.revoked_by = text_in(j, "revoked_by");
    out.revoke_reason = text_in(j, "revoke_reason");
    return out;
}

lesson_trail read_trail(const nlohmann::json& j)
{
    lesson_trail out;
    out.open = j.value("open", false);
    out.student = email_in(j.at("user"));
    out.course_title = text_in(j.at("course"), "title");
    out.lesson_title = text_in(j.at("lesson"), "title");
    out.sentence = text_in(j.at("student"), "sentence");
    out.is_paused = text_in(j.at("course"), "state") == "paused";
    const auto& trail = j.at("trail");
    for (const auto& m : trail.at("media")) {
        out.has_video = true;
        out.has_subscription = out.has_subscription || !text_in(m, "subscription_code").empty();
    }
    out.steps_passed = number_in(trail.at("progress"), "steps_passed");
    out.steps_total = number_in(trail.at("progress"), "steps_total");
    out.passed_before = time_in(trail.at("progress"), "passed_before");
    out.last_read_at = time_in(trail.at("stepik"), "last_read_at");
    for (const auto& g : trail.at("grants"))
        out.grants.push_back(read_grant(g));
    if (const auto d = trail.find("decision"); d != trail.end() && d->is_object()) {
        out.decided_by = text_in(*d, "by");
        out.decided_because = text_in(*d, "because");
        out.decided_open = d->value("open", false);
    }
    for (const auto* which : {"course_problems", "provider_problems"})
        for (const auto& p : j.at("ops").at(which))
            out.problems.push_back(p.get<std::string>());
    return out;
}

request_state read_request(const nlohmann::json& j)
{
    request_state out;
    out.kind = text_in(j, "kind");
    out.state = text_in(j, "state");
    out.detail = text_in(j, "detail");
    out.course_id = number_in(j, "course_id");
    out.lesson_id = number_in(j, "lesson_id");
    out.user_id = id_in(j, "user_id");
    return out;
}

template <class T, class Read>
auto list_of(const char* name, Read read)
{
    return [name, read](const nlohmann::json& body) {
        std::vector<T> out;
        for (const auto& one : body.at(name))
            out.push_back(read(one));
        return out;
    };
}

} // namespace

std::string failure_group::mark() const
{
    return mark_of(std::to_string(course_id) + (for_person ? "/person/" : "/itself/") + reason);
}

std::string dead_letter_queue::mark() const
{
    return mark_of(queue);
}

async::task<gateway_answer> staff_calls::get(std::string path)
{
    gateway_call c;
    c.path = std::move(path);
    c.for_whom = who_;
    co_return co_await gateway_.ask(std::move(c));
}

async::task<gateway_answer> staff_calls::post(std::string path, nlohmann::json body, std::string key)
{
    gateway_call c;
    c.method = "POST";
    c.path = std::move(path);
    c.body = std::move(body);
    c.for_whom = who_;
    c.key = std::move(key);
    co_return co_await gateway_.ask(std::move(c));
}

async::task<gateway_result<told_today>> staff_calls::today(std::string language, std::string time_zone)
{
    const auto a =
        co_await get("/v1/today?lang=" + language + "&time_zone=" + base::percent_encode(time_zone));
    co_return read_answer<told_today>(a, [](const nlohmann::json& j) {
        told_today out{text_in(j, "headline"), {}};
        for (const auto& line : j.at("lines")) {
            const auto& next = line.at("actions").at(0);
            out.lines.push_back({text_in(line, "sentence"), text_in(line, "facts"), text_in(next, "label"),
                text_in(next, "page"), line.value("is_news", false)});
        }
        return out;
    });
}

async::task<gateway_result<std::vector<failure_group>>> staff_calls::failures()
{
    const auto a = co_await get("/v1/failures?limit=100");
    co_return read_answer<std::vector<failure_group>>(a, list_of<failure_group>("failures", read_failure));
}

async::task<gateway_result<std::vector<dead_letter_queue>>> staff_calls::dead_letters()
{
    const auto a = co_await get("/v1/parked-messages");
    const auto read = [](const nlohmann::json& j) {
        return dead_letter_queue{text_in(j, "queue"), number_in(j, "parked")};
    };
    co_return read_answer<std::vector<dead_letter_queue>>(a, list_of<dead_letter_queue>("queues", read));
}

async::task<gateway_result<std::vector<found_student>>> staff_calls::find_students(
    std::string words, int most)
{
    const auto a =
        co_await get("/v1/users?limit=" + std::to_string(most) + "&q=" + base::percent_encode(words));
    co_return read_answer<std::vector<found_student>>(a, list_of<found_student>("users", read_student));
}

async::task<gateway_result<found_student>> staff_calls::student(base::uuid id)
{
    const auto a = co_await get("/v1/users/" + base::to_string(id));
    co_return read_answer<found_student>(a, read_student);
}

async::task<gateway_result<std::vector<student_course>>> staff_calls::lessons_of(
    base::uuid id, std::string language)
{
    const auto a = co_await get("/v1/users/" + base::to_string(id) + "/lessons?lang=" + language);
    co_return read_answer<std::vector<student_course>>(a, list_of<student_course>("courses", read_course));
}

async::task<gateway_result<lesson_trail>> staff_calls::why(
    base::uuid id, std::int64_t course_id, std::int64_t lesson_id, std::string language)
{
    const auto a =
        co_await get("/v1/why?user=" + base::to_string(id) + "&course=" + std::to_string(course_id) +
                     "&lesson=" + std::to_string(lesson_id) + "&lang=" + language);
    co_return read_answer<lesson_trail>(a, read_trail);
}

async::task<gateway_result<base::uuid>> staff_calls::request_access(bool open, base::uuid id,
    std::int64_t course_id, std::int64_t lesson_id, std::string reason, std::string for_student,
    std::string key)
{
    nlohmann::json body;
    body["user"] = base::to_string(id);
    body["course"] = course_id;
    body["lesson"] = lesson_id;
    body["reason"] = std::move(reason);
    if (!for_student.empty())
        body["for_student"] = std::move(for_student);
    const auto a = co_await post(open ? "/v1/grants" : "/v1/revokes", std::move(body), std::move(key));
    co_return read_answer<base::uuid>(
        a, [](const nlohmann::json& j) { return id_in(j, "request_id").value_or(base::uuid{}); });
}

async::task<gateway_result<request_state>> staff_calls::request(base::uuid request_id)
{
    const auto a = co_await get("/v1/requests/" + base::to_string(request_id));
    co_return read_answer<request_state>(a, read_request);
}

async::task<gateway_result<std::int64_t>> staff_calls::retry_failures(
    failure_group what, std::string reason, std::string key)
{
    nlohmann::json body;
    body["course"] = what.course_id;
    body["provider_reason"] = what.reason;
    body["for_person"] = what.for_person;
    body["reason"] = std::move(reason);
    const auto a = co_await post("/v1/failures/retry", std::move(body), std::move(key));
    co_return read_answer<std::int64_t>(
        a, [](const nlohmann::json& j) { return static_cast<std::int64_t>(j.at("requests").size()); });
}

async::task<gateway_result<bool>> staff_calls::redrive(std::string queue, std::string reason, std::string key)
{
    nlohmann::json body;
    body["reason"] = std::move(reason);
    const auto a =
        co_await post("/v1/parked-messages/" + base::percent_encode(queue), std::move(body), std::move(key));
    co_return read_answer<bool>(a, [](const nlohmann::json&) { return true; });
}

} // namespace coursegate::telegram_bot
