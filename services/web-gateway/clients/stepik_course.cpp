#include "clients/stepik_course.hpp"

#include "clients/json_member.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/stepik/learners.hpp"

namespace coursegate::web_gateway {
namespace {

using namespace std::chrono_literals;

constexpr auto call_deadline = 6s; // the author waits; a check ends at the first call that fails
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

// Null if the course's `actions` have nothing at `path`.
nlohmann::json action_at(const nlohmann::json& course, const std::string& path)
{
    const nlohmann::json::json_pointer pointer("/actions/" + path);
    return course.contains(pointer) ? course.at(pointer) : nlohmann::json();
}

// The member `name` if it is an id, or the first of its ids.
std::optional<std::int64_t> first_id(const nlohmann::json& object, const char* name)
{
    const auto ids = object.value(name, nlohmann::json());
    return !ids.empty() && ids.front().is_number_integer() ? std::optional(ids.front().get<std::int64_t>())
                                                           : std::nullopt;
}

// Why a call gave no usable list: `refusal`, unless Stepik is down or busy.
course_fault fault_of_call(const base::result<http::client_response>& response, course_fault refusal)
{
    if (!response.has_value() || response->status >= 500)
        return course_fault::stepik_away;
    return response->status == 429 ? course_fault::stepik_busy : refusal;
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
    // In a free course, manage_permissions is disabled even for the owner.
    out.is_managed = action_at(course, "admin_course").is_string() ||
                     action_at(course, "manage_permissions/enabled") == true;
    out.needs_plan = action_at(course, "view_grade_book/needs_plan").is_string();
    out.first_section = first_id(course, "sections");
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

// The course object's flag is not reliable, so only a request shows whether the grade book can be read.
std::optional<course_fault> fault_of_grade_book(
    const base::result<http::client_response>& response, const stepik_course_view& course)
{
    if (!response.has_value()) // a page of a large course exceeds our limit, and no refusal does
        return response.error().code == http::errc::too_large ? std::nullopt
                                                              : std::optional(course_fault::stepik_away);
    if (response->status == 403 && course.needs_plan)
        return course_fault::grade_book_needs_plan;
    if (response->status == 403)
        return course.is_managed ? course_fault::grade_book_refused : course_fault::grade_book_not_visible;
    if (response->status == 429)
        return course_fault::stepik_busy;
    return list_of(response, "course-grades") ? std::nullopt : std::optional(course_fault::stepik_away);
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
    auto view = read_course(*answer, app.course_id);
    if (!may_be_saved(view.faults, false))
        co_return view;
    const auto grades = co_await get(
        "/api/course-grades?course=" + std::to_string(app.course_id) + "&page_size=1", given.token);
    if (const auto refusal = fault_of_grade_book(grades, view))
        view.faults.insert(view.faults.begin(), *refusal);
    if (!may_be_saved(view.faults, false))
        co_return view;
    auto fault = co_await try_lessons(view.first_section, given.token);
    if (!fault && view.learners_group)
        fault = co_await try_search(view, given.token);
    if (fault)
        view.faults.push_back(*fault);
    co_return view;
}

// Follows the section `id` down to its first step, as far as the course has content.
async::task<std::optional<course_fault>> stepik_course::try_lessons(
    std::optional<std::int64_t> id, const base::secret& token)
{
    static constexpr std::pair<const char*, const char*> levels[] = {
        {"sections", "units"}, {"units", "lesson"}, {"lessons", "steps"}, {"steps", ""}};
    for (const auto& [name, child] : levels) {
        if (!id)
            break;
        const auto response =
            co_await get("/api/" + std::string(name) + "?ids%5B%5D=" + std::to_string(*id), token);
        if (!response.has_value() && response.error().code == http::errc::too_large)
            break; // a step with pasted pictures
        const auto objects = list_of(response, name);
        if (!objects)
            co_return fault_of_call(response, course_fault::lessons_refused);
        id = objects->empty() ? std::nullopt : first_id(objects->front(), child);
    }
    co_return std::nullopt;
}

async::task<std::optional<course_fault>> stepik_course::try_search(
    const stepik_course_view& view, const base::secret& token)
{
    const auto response =
        co_await get(stepik::path_of_learners(*view.learners_group, "key-check@coursegate.invalid"), token);
    if (list_of(response, "members"))
        co_return std::nullopt;
    // In a free course all students sign in with Stepik, so nobody has to be found.
    co_return fault_of_call(response,
        view.needs_plan ? course_fault::learners_not_visible : course_fault::learner_search_refused);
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
