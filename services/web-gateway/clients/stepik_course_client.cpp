#include "clients/stepik_course_client.hpp"

#include "clients/json_member.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/stepik/student_search.hpp"

namespace coursegate::web_gateway {
namespace {

using namespace std::chrono_literals;

constexpr auto call_deadline = 6s; // the author waits; a check ends at the first call that fails
constexpr std::size_t max_response_bytes = 1024 * 1024;
constexpr std::size_t max_search_results =
    5; // an email has one owner; more matches are a list to choose from

stepik_course_view failed_course_view(credential_problem f)
{
    stepik_course_view out;
    out.errors.push_back(f);
    return out;
}

// Maps the token endpoint's error to an error. A 403 may come from a proxy, so it does not mean a wrong secret.
credential_problem classify_token_error(const http::client_response& response)
{
    if (response.status == 429 || response.status == 497)
        return credential_problem::stepik_busy;
    const auto j = nlohmann::json::parse(response.body, nullptr, false);
    const auto text = j.is_object() ? string_or_empty(j, "error") : std::string();
    const bool is_refused =
        response.status == 401 ||
        (response.status == 400 && (text == "invalid_client" || text == "unauthorized_client"));
    return is_refused ? credential_problem::wrong_secret : credential_problem::stepik_unavailable;
}

std::optional<std::int64_t> integer_member(const nlohmann::json& j, const char* name)
{
    const auto at = j.find(name);
    return at != j.end() && at->is_number_integer() ? std::optional(at->get<std::int64_t>()) : std::nullopt;
}

// Null if the course's `actions` have nothing at `path`.
nlohmann::json find_course_action(const nlohmann::json& course, const std::string& path)
{
    const nlohmann::json::json_pointer pointer("/actions/" + path);
    return course.contains(pointer) ? course.at(pointer) : nlohmann::json();
}

// The member `name` if it is an ID, or the first of its IDs.
std::optional<std::int64_t> first_id(const nlohmann::json& object, const char* name)
{
    const auto ids = object.value(name, nlohmann::json());
    return !ids.empty() && ids.front().is_number_integer() ? std::optional(ids.front().get<std::int64_t>())
                                                           : std::nullopt;
}

// Why a call gave no usable list: `refusal`, unless Stepik is down or busy.
credential_problem classify_call_error(
    const base::result<http::client_response>& response, credential_problem refusal)
{
    if (!response.has_value() || response->status >= 500)
        return credential_problem::stepik_unavailable;
    return response->status == 429 ? credential_problem::stepik_busy : refusal;
}

stepik_course_view parse_course_response(const http::client_response& response, std::int64_t course_id)
{
    if (response.status == 429)
        return failed_course_view(credential_problem::stepik_busy);
    if (response.status == 401)
        return failed_course_view(credential_problem::wrong_secret);
    if (response.status == 403 || response.status == 404)
        return failed_course_view(credential_problem::course_not_found);
    const auto j = nlohmann::json::parse(response.body, nullptr, false);
    const auto list = j.is_object() ? j.find("courses") : j.end();
    if (response.status != 200 || !j.is_object() || list == j.end() || !list->is_array())
        return failed_course_view(credential_problem::stepik_unavailable);
    if (list->empty())
        return failed_course_view(credential_problem::course_not_found);
    const auto& course = list->front();
    if (!course.is_object() || !course.contains("id") || course.at("id") != course_id)
        return failed_course_view(credential_problem::stepik_unavailable);
    stepik_course_view out;
    out.title = string_or_empty(course, "title");
    // In a free course, manage_permissions is disabled even for the owner.
    out.is_managed = find_course_action(course, "admin_course").is_string() ||
                     find_course_action(course, "manage_permissions/enabled") == true;
    out.needs_plan = find_course_action(course, "view_grade_book/needs_plan").is_string();
    out.first_section = first_id(course, "sections");
    out.learners_group = integer_member(course, "learners_group");
    if (!out.learners_group)
        out.errors.push_back(credential_problem::learners_not_visible);
    return out;
}

stepik_search_result failed_search(credential_problem f)
{
    stepik_search_result out;
    out.error = f;
    return out;
}

// The objects of the list `name`; nothing if the call failed or the response has no such list.
std::optional<nlohmann::json> parse_list_response(
    const base::result<http::client_response>& response, const char* name)
{
    if (!response.has_value() || response->status != 200)
        return std::nullopt;
    auto j = nlohmann::json::parse(response->body, nullptr, false);
    const auto list = j.is_object() ? j.find(name) : j.end();
    if (!j.is_object() || list == j.end() || !list->is_array())
        return std::nullopt;
    std::erase_if(
        list->get_ref<nlohmann::json::array_t&>(), [](const auto& one) { return !one.is_object(); });
    return std::move(*list);
}

// The course object's flag is not reliable, so only a request shows whether the gradebook can be read.
std::optional<credential_problem> classify_gradebook_error(
    const base::result<http::client_response>& response, const stepik_course_view& course)
{
    if (!response
            .has_value()) // a page of a large course exceeds our size limit; an error response never does
        return response.error().code == http::errc::too_large
                   ? std::nullopt
                   : std::optional(credential_problem::stepik_unavailable);
    if (response->status == 403 && course.needs_plan)
        return credential_problem::grade_book_needs_plan;
    if (response->status == 403)
        return course.is_managed ? credential_problem::grade_book_refused
                                 : credential_problem::grade_book_not_visible;
    if (response->status == 429)
        return credential_problem::stepik_busy;
    return parse_list_response(response, "course-grades")
               ? std::nullopt
               : std::optional(credential_problem::stepik_unavailable);
}

} // namespace

async::task<stepik_course_client::token_result> stepik_course_client::fetch_token(
    const stepik_application& app)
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
    ask.max_response_bytes = max_response_bytes;
    const auto given = co_await web_.send(std::move(ask));
    token_result out;
    if (!given.has_value())
        co_return out;
    if (given->status != 200) {
        out.error = classify_token_error(*given);
        co_return out;
    }
    const auto j = nlohmann::json::parse(given->body, nullptr, false);
    if (j.is_object())
        out.token = base::secret(string_or_empty(j, "access_token"));
    co_return out;
}

async::task<base::result<http::client_response>> stepik_course_client::get(
    std::string path, const base::secret& token)
{
    http::client_request read;
    read.url = url_ + path;
    read.headers.set("Authorization", "Bearer " + token.expose());
    read.headers.set("Accept", "application/json");
    read.deadline = call_deadline;
    read.max_response_bytes = max_response_bytes;
    co_return co_await web_.send(std::move(read));
}

async::task<stepik_course_view> stepik_course_client::check_course_access(stepik_application app)
{
    const auto given = co_await fetch_token(app);
    if (given.token.empty())
        co_return failed_course_view(given.error);
    const auto response = co_await get("/api/courses/" + std::to_string(app.course_id), given.token);
    if (!response.has_value())
        co_return failed_course_view(credential_problem::stepik_unavailable);
    auto view = parse_course_response(*response, app.course_id);
    if (!may_be_saved(view.errors, false))
        co_return view;
    const auto grades = co_await get(
        "/api/course-grades?course=" + std::to_string(app.course_id) + "&page_size=1", given.token);
    if (const auto refusal = classify_gradebook_error(grades, view))
        view.errors.insert(view.errors.begin(), *refusal);
    if (!may_be_saved(view.errors, false))
        co_return view;
    auto error = co_await check_lesson_access(view.first_section, given.token);
    if (!error && view.learners_group)
        error = co_await check_search_access(view, given.token);
    if (error)
        view.errors.push_back(*error);
    co_return view;
}

// Follows the section `id` down to its first step, as far as the course has content.
async::task<std::optional<credential_problem>> stepik_course_client::check_lesson_access(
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
            break; // a step with pasted images
        const auto objects = parse_list_response(response, name);
        if (!objects)
            co_return classify_call_error(response, credential_problem::lessons_refused);
        id = objects->empty() ? std::nullopt : first_id(objects->front(), child);
    }
    co_return std::nullopt;
}

async::task<std::optional<credential_problem>> stepik_course_client::check_search_access(
    const stepik_course_view& view, const base::secret& token)
{
    const auto response = co_await get(
        stepik::student_search_path(*view.learners_group, "key-check@coursegate.invalid"), token);
    if (parse_list_response(response, "members"))
        co_return std::nullopt;
    // In a free course all students sign in with Stepik, so nobody has to be found.
    co_return classify_call_error(response, view.needs_plan ? credential_problem::learners_not_visible
                                                            : credential_problem::learner_search_refused);
}

async::task<stepik_search_result> stepik_course_client::find_students_by_email(
    stepik_application app, std::string email)
{
    const auto given = co_await fetch_token(app);
    if (given.token.empty())
        co_return failed_search(given.error);
    const auto course = co_await get("/api/courses/" + std::to_string(app.course_id), given.token);
    if (!course.has_value())
        co_return failed_search(credential_problem::stepik_unavailable);
    const auto view = parse_course_response(*course, app.course_id);
    if (!view.learners_group)
        co_return failed_search(view.errors.back());

    const auto found = co_await get(stepik::student_search_path(*view.learners_group, email), given.token);
    const auto learners =
        found.has_value() && found->status == 200 ? stepik::parse_student_ids(found->body) : std::nullopt;
    if (!learners)
        co_return failed_search(credential_problem::stepik_unavailable);
    std::string ids;
    stepik_search_result out;
    for (const auto id : *learners)
        if (out.people.size() < max_search_results) {
            out.people.push_back({id, {}});
            ids += (ids.empty() ? "?ids%5B%5D=" : "&ids%5B%5D=") + std::to_string(id);
        }
    if (out.people.empty())
        co_return out;

    const auto users = parse_list_response(co_await get("/api/users" + ids, given.token), "users");
    if (!users)
        co_return failed_search(credential_problem::stepik_unavailable);
    for (auto& person : out.people)
        for (const auto& u : *users)
            if (integer_member(u, "id") == person.id)
                person.name = string_or_empty(u, "full_name");
    co_return out;
}

} // namespace coursegate::web_gateway
