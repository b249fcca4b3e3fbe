#include "clients/stepik_course.hpp"

#include "clients/json_member.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/stepik/learners.hpp"

namespace coursegate::web_gateway {
namespace {

using namespace std::chrono_literals;

constexpr auto call_deadline = 6s; // the author waits, for up to four calls within a request's 30 s
constexpr std::size_t largest_answer = 1024 * 1024;
constexpr std::size_t most_people = 5; // an e-mail has one owner; more matches are a list to choose from

stepik_course_view only(course_fault f)
{
    stepik_course_view out;
    out.faults.push_back(f);
    return out;
}

// Maps the token endpoint's error to a fault. A 403 may come from a proxy, so it does not mean a wrong
// secret.
course_fault fault_of_token(const http::client_response& answer)
{
    if (answer.status == 429 || answer.status == 497)
        return course_fault::stepik_busy;
    const auto j = nlohmann::json::parse(answer.body, nullptr, false);
    const auto said = j.is_object() ? text_of(j, "error") : std::string();
    const bool is_refused =
        answer.status == 401 ||
        (answer.status == 400 && (said == "invalid_client" || said == "unauthorized_client"));
    return is_refused ? course_fault::wrong_secret : course_fault::stepik_away;
}

std::optional<std::int64_t> number_of(const nlohmann::json& j, const char* name)
{
    const auto at = j.find(name);
    return at != j.end() && at->is_number_integer() ? std::optional(at->get<std::int64_t>()) : std::nullopt;
}

bool is_action_enabled(const nlohmann::json& course, const std::string& action)
{
    const nlohmann::json::json_pointer enabled("/actions/" + action + "/enabled");
    return course.contains(enabled) && course.at(enabled) == true;
}

stepik_course_view read_course(const http::client_response& answer, std::int64_t course_id)
{
    if (answer.status == 429)
        return only(course_fault::stepik_busy);
    if (answer.status == 401)
        return only(course_fault::wrong_secret);
    if (answer.status == 403 || answer.status == 404)
        return only(course_fault::course_not_found);
    const auto j = nlohmann::json::parse(answer.body, nullptr, false);
    const auto list = j.is_object() ? j.find("courses") : j.end();
    if (answer.status != 200 || !j.is_object() || list == j.end() || !list->is_array())
        return only(course_fault::stepik_away);
    if (list->empty())
        return only(course_fault::course_not_found);
    const auto& course = list->front();
    if (!course.is_object() || !course.contains("id") || course.at("id") != course_id)
        return only(course_fault::stepik_away);
    stepik_course_view out;
    out.title = text_of(course, "title");
    out.is_managed = is_action_enabled(course, "manage_permissions");
    if (!is_action_enabled(course, "view_grade_book"))
        out.faults.push_back(course_fault::grade_book_not_visible);
    out.learners_group = number_of(course, "learners_group");
    if (!out.learners_group)
        out.faults.push_back(course_fault::learners_not_visible);
    return out;
}

stepik_people no_people(course_fault f)
{
    stepik_people out;
    out.fault = f;
    return out;
}

// The objects of the list `name`; nothing if the call failed or the answer has no such list.
std::optional<nlohmann::json> list_of(const base::result<http::client_response>& answer, const char* name)
{
    if (!answer.has_value() || answer->status != 200)
        return std::nullopt;
    auto j = nlohmann::json::parse(answer->body, nullptr, false);
    const auto list = j.is_object() ? j.find(name) : j.end();
    if (!j.is_object() || list == j.end() || !list->is_array())
        return std::nullopt;
    std::erase_if(
        list->get_ref<nlohmann::json::array_t&>(), [](const auto& one) { return !one.is_object(); });
    return std::move(*list);
}

} // namespace

async::task<stepik_course::given_token> stepik_course::token(const stepik_application& app)
{
    http::client_request ask;
    ask.method = "POST";
    ask.url = url_ + "/oauth2/token/";
    ask.headers.set("Content-Type", "application/x-www-form-urlencoded");
    ask.headers.set("Accept", "application/json");
    ask.headers.set(
        "Authorization", "Basic " + base::to_base64(base::percent_encode(app.client_id) + ":" +
                                                    base::percent_encode(app.client_secret.expose())));
    ask.body = "grant_type=client_credentials";
    ask.deadline = call_deadline;
    ask.max_response_bytes = largest_answer;
    const auto given = co_await web_.send(std::move(ask));
    given_token out;
    if (!given.has_value())
        co_return out;
    if (given->status != 200) {
        out.fault = fault_of_token(*given);
        co_return out;
    }
    const auto j = nlohmann::json::parse(given->body, nullptr, false);
    if (j.is_object())
        out.token = base::secret(text_of(j, "access_token"));
    co_return out;
}

async::task<base::result<http::client_response>> stepik_course::get(
    std::string path, const base::secret& token)
{
    http::client_request read;
    read.url = url_ + path;
    read.headers.set("Authorization", "Bearer " + token.expose());
    read.headers.set("Accept", "application/json");
    read.deadline = call_deadline;
    read.max_response_bytes = largest_answer;
    co_return co_await web_.send(std::move(read));
}

async::task<stepik_course_view> stepik_course::look(stepik_application app)
{
    const auto given = co_await token(app);
    if (given.token.empty())
        co_return only(given.fault);
    const auto answer = co_await get("/api/courses/" + std::to_string(app.course_id), given.token);
    if (!answer.has_value())
        co_return only(course_fault::stepik_away);
    co_return read_course(*answer, app.course_id);
}

async::task<stepik_people> stepik_course::find(stepik_application app, std::string email)
{
    const auto given = co_await token(app);
    if (given.token.empty())
        co_return no_people(given.fault);
    const auto course = co_await get("/api/courses/" + std::to_string(app.course_id), given.token);
    if (!course.has_value())
        co_return no_people(course_fault::stepik_away);
    const auto view = read_course(*course, app.course_id);
    if (!view.learners_group)
        co_return no_people(view.faults.back());

    const auto found = co_await get(stepik::path_of_learners(*view.learners_group, email), given.token);
    const auto learners =
        found.has_value() && found->status == 200 ? stepik::read_learners(found->body) : std::nullopt;
    if (!learners)
        co_return no_people(course_fault::stepik_away);
    std::string ids;
    stepik_people out;
    for (const auto id : *learners)
        if (out.people.size() < most_people) {
            out.people.push_back({id, {}});
            ids += (ids.empty() ? "?ids%5B%5D=" : "&ids%5B%5D=") + std::to_string(id);
        }
    if (out.people.empty())
        co_return out;

    const auto users = list_of(co_await get("/api/users" + ids, given.token), "users");
    if (!users)
        co_return no_people(course_fault::stepik_away);
    for (auto& person : out.people)
        for (const auto& u : *users)
            if (number_of(u, "id") == person.id)
                person.name = text_of(u, "full_name");
    co_return out;
}

} // namespace coursegate::web_gateway
