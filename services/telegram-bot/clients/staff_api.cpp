#include "clients/staff_api.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/access_trail.hpp"

namespace coursegate::telegram_bot {
namespace {

// Readers for members that may be null or absent.
std::string string_field(const nlohmann::json& object, const char* name)
{
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::int64_t integer_field(const nlohmann::json& object, const char* name)
{
    const auto found = object.find(name);
    return found != object.end() && found->is_number() ? found->get<std::int64_t>() : 0;
}

std::optional<base::time_point> time_field(const nlohmann::json& object, const char* name)
{
    const auto parsed = base::parse_iso8601(string_field(object, name));
    return parsed ? std::optional(*parsed) : std::nullopt;
}

std::optional<base::uuid> uuid_field(const nlohmann::json& object, const char* name)
{
    const auto parsed = base::parse_uuid(string_field(object, name));
    return parsed ? std::optional(*parsed) : std::nullopt;
}

template <base::described_enum State>
State state_field(const nlohmann::json& object)
{
    return base::find_api_enum<State>(string_field(object, "state")).value_or(fallback_of(State{}));
}

std::string short_hash(const std::string& text)
{
    return base::to_hex(base::sha256(text)).substr(0, 16);
}

template <class T, class Read>
gateway_result<T> parse_response(const gateway_response& response, const Read& parse)
{
    gateway_result<T> out;
    if (response.is_ok())
        out.value = parse(response.body);
    else
        out.error_code = response.error_code().empty() ? "refused" : response.error_code();
    return out;
}

failure_group parse_failure_group(const nlohmann::json& object)
{
    failure_group out;
    out.course_id = integer_field(object, "course_id");
    out.reason = string_field(object, "provider_reason");
    out.needs_manual_action = object.value("needs_manual_action", false);
    out.videos = integer_field(object, "grants");
    out.people = integer_field(object, "people");
    out.since = time_field(object, "since");
    return out;
}

// An address in .invalid is the placeholder of an account without an email.
std::string email_field(const nlohmann::json& person)
{
    auto out = string_field(person, "email");
    return out.ends_with(".invalid") ? out.substr(0, out.find('@')) : out;
}

found_student parse_student(const nlohmann::json& object)
{
    found_student out;
    out.id = uuid_field(object, "id").value_or(base::uuid{});
    out.email = email_field(object);
    out.name = string_field(object, "first_name");
    if (const auto last = string_field(object, "last_name"); !last.empty())
        out.name += (out.name.empty() ? "" : " ") + last;
    out.telegram_username = string_field(object, "telegram_username");
    if (const auto stepik = integer_field(object, "stepik_user_id"); stepik != 0)
        out.stepik_user_id = stepik;
    out.has_code = object.value("has_boom_code", false);
    return out;
}

student_course parse_course(const nlohmann::json& object)
{
    student_course out;
    out.id = integer_field(object, "course_id");
    out.title = string_field(object, "title");
    for (const auto& lesson_json : object.at("lessons")) {
        out.lessons.push_back({integer_field(lesson_json, "lesson_id"), string_field(lesson_json, "title"),
            state_field<courses::display_state>(lesson_json)});
        out.is_closed =
            string_field(lesson_json, "stage") == courses::to_string(courses::stage::course_closed);
    }
    return out;
}

lesson_grant parse_grant(const nlohmann::json& object)
{
    lesson_grant out;
    out.subscription = string_field(object, "subscription_code");
    out.state = state_field<courses::grant_state>(object);
    out.provider_reason = string_field(object, "provider_reason");
    out.next_attempt_at = time_field(object, "next_attempt_at");
    out.confirmed_at = time_field(object, "confirmed_at");
    out.revoked_by = string_field(object, "revoked_by");
    out.revoke_reason = string_field(object, "revoke_reason");
    return out;
}

lesson_trail parse_access_trail(const nlohmann::json& object)
{
    lesson_trail out;
    out.open = object.value("open", false);
    out.student = email_field(object.at("user"));
    out.course_title = string_field(object.at("course"), "title");
    out.lesson_title = string_field(object.at("lesson"), "title");
    out.sentence = string_field(object, "sentence");
    out.is_paused = state_field<courses::course_state>(object.at("course")) == courses::course_state::paused;
    out.is_closed = string_field(object, "stage") == "course_closed";
    out.has_ended = string_field(object, "stage") == "access_ended";
    const auto& trail = object.at("trail");
    for (const auto& m : trail.at("media")) {
        out.has_video = true;
        out.has_subscription = out.has_subscription || !string_field(m, "subscription_code").empty();
    }
    out.steps_passed = integer_field(trail.at("progress"), "steps_passed");
    out.steps_total = integer_field(trail.at("progress"), "steps_total");
    out.latest_passed_at = time_field(trail.at("progress"), "latest_passed_at");
    out.last_read_at = time_field(trail.at("stepik"), "last_read_at");
    for (const auto& g : trail.at("grants"))
        out.grants.push_back(parse_grant(g));
    if (const auto decision = trail.find("decision"); decision != trail.end() && decision->is_object()) {
        out.decided_by = string_field(*decision, "by");
        out.decision_reason = string_field(*decision, "because");
        out.was_unlocked_manually = decision->value("open", false);
    }
    for (const auto* key : {"course_problems", "provider_problems"})
        for (const auto& p : object.at("ops").at(key))
            out.problems.push_back(p.get<std::string>());
    return out;
}

staff_request parse_staff_request(const nlohmann::json& object)
{
    staff_request out;
    out.kind = base::find_enum<events::manual_request_kind>(string_field(object, "kind"));
    out.state = state_field<courses::request_state>(object);
    out.detail = string_field(object, "detail");
    out.course_id = integer_field(object, "course_id");
    out.lesson_id = integer_field(object, "lesson_id");
    out.user_id = uuid_field(object, "user_id");
    return out;
}

template <class T, class Read>
auto list_parser(const char* name, Read parse)
{
    return [name, parse](const nlohmann::json& body) {
        std::vector<T> out;
        for (const auto& item : body.at(name))
            out.push_back(parse(item));
        return out;
    };
}

} // namespace

std::string failure_group::short_id() const
{
    return short_hash(std::to_string(course_id) + (needs_manual_action ? "/person/" : "/itself/") + reason);
}

std::string dead_letter_queue::short_id() const
{
    return short_hash(queue);
}

async::task<gateway_response> staff_api::get(std::string path)
{
    gateway_call request;
    request.path = std::move(path);
    request.actor_id = actor_id_;
    co_return co_await gateway_.call(std::move(request));
}

async::task<gateway_response> staff_api::post(std::string path, nlohmann::json body, std::string key)
{
    gateway_call request;
    request.method = "POST";
    request.path = std::move(path);
    request.body = std::move(body);
    request.actor_id = actor_id_;
    request.key = std::move(key);
    co_return co_await gateway_.call(std::move(request));
}

async::task<gateway_result<today_summary>> staff_api::fetch_today_summary(
    std::string language, std::string time_zone)
{
    const auto response =
        co_await get("/v1/today?lang=" + language + "&time_zone=" + base::percent_encode(time_zone));
    co_return parse_response<today_summary>(response, [](const nlohmann::json& object) {
        today_summary out{string_field(object, "headline"), {}};
        for (const auto& line : object.at("lines")) {
            const auto& next = line.at("actions").at(0);
            out.lines.push_back({string_field(line, "sentence"), string_field(line, "facts"),
                string_field(next, "label"), string_field(next, "page"), line.value("is_news", false)});
        }
        return out;
    });
}

async::task<gateway_result<std::vector<failure_group>>> staff_api::list_failures()
{
    const auto response = co_await get("/v1/failures?limit=100");
    co_return parse_response<std::vector<failure_group>>(
        response, list_parser<failure_group>("failures", parse_failure_group));
}

async::task<gateway_result<std::vector<dead_letter_queue>>> staff_api::list_dead_letters()
{
    const auto response = co_await get("/v1/dead-letters");
    const auto parse = [](const nlohmann::json& object) {
        return dead_letter_queue{string_field(object, "queue"), integer_field(object, "dead_letter_count")};
    };
    co_return parse_response<std::vector<dead_letter_queue>>(
        response, list_parser<dead_letter_queue>("queues", parse));
}

async::task<gateway_result<std::vector<found_student>>> staff_api::find_students(
    std::string search, int limit)
{
    const auto response =
        co_await get("/v1/users?limit=" + std::to_string(limit) + "&q=" + base::percent_encode(search));
    co_return parse_response<std::vector<found_student>>(
        response, list_parser<found_student>("users", parse_student));
}

async::task<gateway_result<found_student>> staff_api::fetch_student(base::uuid id)
{
    const auto response = co_await get("/v1/users/" + base::to_string(id));
    co_return parse_response<found_student>(response, parse_student);
}

async::task<gateway_result<std::vector<student_course>>> staff_api::list_lessons(
    base::uuid id, std::string language)
{
    const auto response = co_await get("/v1/users/" + base::to_string(id) + "/lessons?lang=" + language);
    co_return parse_response<std::vector<student_course>>(
        response, list_parser<student_course>("courses", parse_course));
}

async::task<gateway_result<lesson_trail>> staff_api::explain_access(
    base::uuid id, std::int64_t course_id, std::int64_t lesson_id, std::string language)
{
    const auto response = co_await get("/v1/access-explanation?user=" + base::to_string(id) +
                                       "&course=" + std::to_string(course_id) +
                                       "&lesson=" + std::to_string(lesson_id) + "&lang=" + language);
    co_return parse_response<lesson_trail>(response, parse_access_trail);
}

async::task<gateway_result<base::uuid>> staff_api::request_lock_or_unlock(bool is_unlock, base::uuid id,
    std::int64_t course_id, std::int64_t lesson_id, std::string reason, std::string message_to_student,
    std::string key)
{
    nlohmann::json body;
    body["user"] = base::to_string(id);
    body["course"] = course_id;
    body["lesson"] = lesson_id;
    body["reason"] = std::move(reason);
    if (!message_to_student.empty())
        body["message_to_student"] = std::move(message_to_student);
    const auto response =
        co_await post(is_unlock ? "/v1/grants" : "/v1/revocations", std::move(body), std::move(key));
    co_return parse_response<base::uuid>(response,
        [](const nlohmann::json& object) { return uuid_field(object, "request_id").value_or(base::uuid{}); });
}

async::task<gateway_result<staff_request>> staff_api::fetch_request(base::uuid request_id)
{
    const auto response = co_await get("/v1/requests/" + base::to_string(request_id));
    co_return parse_response<staff_request>(response, parse_staff_request);
}

async::task<gateway_result<std::int64_t>> staff_api::retry_failures(
    failure_group group, std::string reason, std::string key)
{
    nlohmann::json body;
    body["course"] = group.course_id;
    body["provider_reason"] = group.reason;
    body["needs_manual_action"] = group.needs_manual_action;
    body["reason"] = std::move(reason);
    const auto response = co_await post("/v1/failures/retry", std::move(body), std::move(key));
    co_return parse_response<std::int64_t>(response,
        [](const nlohmann::json& object) { return static_cast<std::int64_t>(object.at("requests").size()); });
}

async::task<gateway_result<bool>> staff_api::redrive_dead_letters(
    std::string queue, std::string reason, std::string key)
{
    nlohmann::json body;
    body["reason"] = std::move(reason);
    const auto response =
        co_await post("/v1/dead-letters/" + base::percent_encode(queue), std::move(body), std::move(key));
    co_return parse_response<bool>(response, [](const nlohmann::json&) { return true; });
}

} // namespace coursegate::telegram_bot
