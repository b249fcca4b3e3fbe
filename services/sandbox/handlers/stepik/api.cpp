#include "handlers/stepik/api.hpp"

#include "coursegate/base/text.hpp"
#include "domain/string_helpers.hpp"
#include "handlers/stepik/false_assumptions.hpp"
#include "handlers/stepik/object_json.hpp"
#include "handlers/stepik/pagination.hpp"
#include "handlers/stepik/progresses.hpp"
#include "handlers/stepik/responses.hpp"
#include "handlers/stepik/submissions.hpp"

#include <algorithm>
#include <set>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

struct stepik_api::impl
{
    explicit impl(world& simulated) : state(simulated), objects(simulated) {}

    http::response get_courses(const http::request& request, const caller& requester) const
    {
        const auto print = [&](std::int64_t id) { return objects.course_json(id, requester); };
        if (auto out = respond_by_ids(request, state.settings, "courses", print, ",\"enrollments\":[]"))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto teacher = query_integer(request, "teacher");
        for (const auto& entry : state.classrooms())
            if (!teacher || entry->course.owner == *teacher)
                all.push_back(entry->course.id);
        return paginated_response(request, state.settings, "courses", all, print, ",\"enrollments\":[]");
    }

    // A course's summary has the course's id here, and all courses have the same reviews.
    http::response get_review_summaries(const http::request& request, const caller& requester) const
    {
        const auto print = [&](std::int64_t id) {
            auto out = objects.course_json(id, requester);
            if (out)
                out = json{{"id", id}, {"course", id}, {"average", 4.825}, {"count", 40},
                    {"distribution", {0, 0, 1, 5, 34}}};
            return out;
        };
        auto out = respond_by_ids(request, state.settings, "course-review-summaries", print);
        return out ? std::move(*out) : not_found();
    }

    http::response get_sections(const http::request& request) const
    {
        const auto print = [&](std::int64_t id) { return objects.section_json(id); };
        if (auto out = respond_by_ids(request, state.settings, "sections", print))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto course_id = query_integer(request, "course");
        for (const auto& entry : state.classrooms())
            for (const auto& s : entry->course.sections())
                if (!course_id || *course_id == entry->course.id)
                    all.push_back(s.id);
        return paginated_response(request, state.settings, "sections", all, print);
    }

    http::response get_units(const http::request& request) const
    {
        const auto print = [&](std::int64_t id) { return objects.unit_json(id); };
        if (auto out = respond_by_ids(request, state.settings, "units", print))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto course_id = query_integer(request, "course"),
                   section_id = query_integer(request, "section"),
                   lesson_id = query_integer(request, "lesson");
        for (const auto& entry : state.classrooms())
            for (const auto& s : entry->course.sections())
                for (const auto& l : s.lessons)
                    if ((!course_id || *course_id == entry->course.id) &&
                        (!section_id || *section_id == s.id) && (!lesson_id || *lesson_id == l.id))
                        all.push_back(l.unit);
        return paginated_response(request, state.settings, "units", all, print);
    }

    http::response get_lessons(const http::request& request, const caller& requester) const
    {
        const auto print = [&](std::int64_t id) { return objects.lesson_json(id, requester); };
        if (auto out = respond_by_ids(request, state.settings, "lessons", print))
            return std::move(*out);
        std::set<std::int64_t> all;
        const auto course_id = query_integer(request, "course");
        for (const auto& entry : state.classrooms())
            for (const auto& s : entry->course.sections())
                for (const auto& l : s.lessons)
                    if (!course_id || *course_id == entry->course.id)
                        all.insert(l.id);
        std::vector<std::int64_t> ids(all.begin(), all.end());
        if (request.query.get("order") == "-id")
            std::ranges::reverse(ids);
        return paginated_response(request, state.settings, "lessons", ids, print);
    }

    http::response get_steps(const http::request& request, const caller& requester) const
    {
        const auto print = [&](std::int64_t id) { return objects.step_json(id, requester); };
        if (auto out = respond_by_ids(request, state.settings, "steps", print))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto lesson_id = query_integer(request, "lesson");
        if (!lesson_id)
            return not_permitted(); // listing all steps of Stepik is not allowed
        for (const auto& entry : state.classrooms())
            if (const auto* const l = entry->course.find_lesson(*lesson_id);
                l != nullptr && objects.may_see_lesson(*entry, *l, requester) && all.empty())
                for (const auto& step : l->steps)
                    all.push_back(step.id);
        return paginated_response(request, state.settings, "steps", all, print);
    }

    http::response get_step_sources(const http::request& request, const caller& requester) const
    {
        if (requester.account == 0)
            return not_authenticated();
        const auto print = [&](std::int64_t id) { return objects.step_source_json(id, requester); };
        auto out = respond_by_ids(request, state.settings, "step-sources", print);
        return out ? std::move(*out) : not_permitted();
    }

    http::response get_users(const http::request& request) const
    {
        const auto print = [&](std::int64_t id) { return objects.user_json(id); };
        if (auto out = respond_by_ids(request, state.settings, "users", print))
            return std::move(*out);
        return not_permitted();
    }

    http::response get_members(const http::request& request, const caller& requester) const
    {
        if (requester.account == 0)
            return not_authenticated();
        const auto group = query_integer(request, "group");
        const auto* const entry = group ? objects.find_by_group(*group) : nullptr;
        if (entry == nullptr || !objects.may_see_learners(requester, entry->course))
            return not_permitted();
        grade_query query; // the same people as in the gradebook, found the same way
        query.search = request.query.get("search").value_or("");
        query.include_unlisted = true;
        query.user = query_integer(request, "user");
        query.page_size = static_cast<int>(entry->grades.enrollments().size()) + 1;
        const auto rows = entry->grades.select_page(query).rows;
        std::vector<std::int64_t> all;
        const bool matches_parts = query.search.empty() || state.settings.false_assumption == "S5";
        for (const auto row : rows)
            if (matches_parts || base::to_lower(entry->grades.enrollments()[row].person->email) ==
                                     base::to_lower(query.search))
                all.push_back(static_cast<std::int64_t>(row));
        return paginated_response(
            request, state.settings, "members", all, [&](std::int64_t row) -> std::optional<json> {
                const auto& e = entry->grades.enrollments()[static_cast<std::size_t>(row)];
                return json{{"id", e.member_id}, {"group", *group}, {"user", e.person->id},
                    {"date_joined", format_stepik_time(e.joined_at)}};
            });
    }

    http::response get_groups(const http::request& request, const caller& requester) const
    {
        if (requester.account == 0)
            return not_authenticated();
        const auto print = [&](std::int64_t id) -> std::optional<json> {
            const auto* const entry = objects.find_by_group(id);
            if (entry == nullptr || !objects.may_see_learners(requester, entry->course))
                return std::nullopt;
            auto people = json::array();
            for (const auto& e : entry->grades.enrollments())
                if (!e.has_left)
                    people.push_back(e.person->id);
            return json{{"id", id}, {"users", people}};
        };
        if (auto out = respond_by_ids(request, state.settings, "groups", print))
            return std::move(*out);
        return not_permitted();
    }

    http::response get_classes(const http::request& request, const caller& requester) const
    {
        if (requester.account == 0)
            return not_authenticated();
        const auto print = [&](std::int64_t id) -> std::optional<json> {
            for (const auto& entry : state.classrooms()) {
                const auto students = std::ranges::count_if(entry->grades.enrollments(),
                    [&](const enrollment& student) { return student.class_id == id && !student.has_left; });
                if (id == 0 || students == 0 || !objects.is_staff(requester, entry->course))
                    continue;
                return objects.class_json(id, entry->course, students);
            }
            return std::nullopt;
        };
        if (auto out = respond_by_ids(request, state.settings, "classes", print))
            return std::move(*out);
        return not_permitted();
    }

    http::response get_students(const http::request& request, const caller& requester) const
    {
        if (requester.account == 0)
            return not_authenticated();
        const auto class_id = query_integer(request, "klass");
        std::vector<std::int64_t> all;
        const classroom* class_course = nullptr;
        for (const auto& entry : state.classrooms()) {
            if (!class_id || *class_id == 0 || !objects.is_staff(requester, entry->course))
                continue;
            const auto& rows = entry->grades.enrollments();
            for (std::size_t i = 0; i < rows.size(); ++i)
                if (rows[i].class_id == *class_id && !rows[i].has_left &&
                    (class_course == nullptr || class_course == entry.get()))
                {
                    class_course = entry.get();
                    all.push_back(static_cast<std::int64_t>(i));
                }
        }
        if (class_course == nullptr)
            return not_permitted();
        return paginated_response(
            request, state.settings, "students", all, [&](std::int64_t row) -> std::optional<json> {
                const auto& e = class_course->grades.enrollments()[static_cast<std::size_t>(row)];
                return json{{"id", e.member_id - 70'000'000}, {"klass", e.class_id}, {"user", e.person->id},
                    {"date_joined", format_stepik_time(e.joined_at)}};
            });
    }

    http::response get_current_user(const http::request&, const caller& requester) const
    {
        const auto user = requester.account == 0 ? std::nullopt : objects.user_json(requester.account);
        if (!user && state.settings.refuses_quietly)
            return json_response(200, json::parse(R"({"meta": {"page": 1, "has_next": false},
                "stepics": [{"id": 1, "user": 1, "profile": 1}], "users": [{"id": 1, "is_guest": true}]})"));
        if (!user)
            return not_authenticated();
        const auto& person = *state.find_person(requester.account);
        const json profile{{"id", person.id}, {"first_name", person.first_name},
            {"last_name", person.last_name}, {"is_guest", false},
            {"email_addresses", json::array({person.id % 100'000'000})}};
        const json body{{"meta", {{"page", 1}, {"has_next", false}, {"has_previous", false}}},
            {"stepics", json::array({json{{"id", 1}, {"user", person.id}, {"profile", person.id}}})},
            {"users", json::array({*user})}, {"profiles", json::array({profile})}};
        return json_response(200, body);
    }

    // Only the caller's own address.
    http::response get_email_addresses(const http::request& request, const caller& requester) const
    {
        const auto* const person = requester.account == 0 ? nullptr : state.find_person(requester.account);
        if (person == nullptr)
            return not_authenticated();
        const auto own = person->id % 100'000'000;
        const auto print = [&](std::int64_t id) -> std::optional<json> {
            if (id != own)
                return std::nullopt;
            return json{{"id", id}, {"user", person->id}, {"email", person->email}, {"is_verified", true},
                {"is_primary", true}};
        };
        if (auto out = respond_by_ids(request, state.settings, "email-addresses", print))
            return std::move(*out);
        return paginated_response(request, state.settings, "email-addresses", {own}, print);
    }

    http::response get_course_grades(
        const http::request& request, const caller& requester, response_info& info) const
    {
        if (requester.account == 0)
            return not_authenticated();
        const auto course_id = query_integer(request, "course");
        if (!course_id)
            return json_response(400, json{{"course", json::array({"This field is required."})}});
        auto* const entry = state.find_course(*course_id);
        if (entry == nullptr)
            return not_found();
        const bool is_filtered = entry->course.is_free && state.settings.refuses_quietly;
        if (!is_filtered && !objects.may_see_grades(requester, entry->course))
            return not_permitted();
        const auto requested = parse_page_params(request, state.settings);
        if (!requested)
            return detail_response(404, "Invalid page.");
        grade_query query;
        query.user = query_integer(request, "user");
        query.class_id = query_integer(request, "klass");
        if (const auto teacher = request.query.get("is_teacher"))
            query.is_teacher = *teacher == "true" || *teacher == "True" || *teacher == "1";
        query.search = request.query.get("search").value_or("");
        query.order = request.query.get("order").value_or("");
        if (!state.settings.order_by_last_viewed && query.order.contains("last_viewed"))
            query.order.clear();
        if (state.settings.shuffle_pages && !query.user && query.order.empty())
            query.shuffled_by = state.random.next();
        if (!query.user && requested->page == state.settings.failing_page)
            return detail_response(500, "Server error.");
        query.page = requested->page;
        query.page_size = requested->size;
        const auto now = state.now();
        entry->grades.reveal_due_passes(now);
        const auto selected =
            is_filtered || state.settings.grade_book_empty ? grade_page{} : entry->grades.select_page(query);
        if (selected.rows.empty() && requested->page > 1 && state.settings.strict_pages &&
            !state.settings.endless_pages)
            return detail_response(404, "Invalid page.");
        auto body = list_json_prefix("course-grades", requested->page,
            selected.has_next || state.settings.endless_pages, selected.has_previous);
        // A row of the sample course with results has 61 KB at most; reserve that, because a growing body
        // would be copied.
        body.reserve(body.size() +
                     selected.rows.size() * static_cast<std::size_t>(entry->course.slots() * 118 + 1024));
        bool first = true;
        for (const auto row : selected.rows) {
            if (!first)
                body += ',';
            first = false;
            entry->grades.append_row(body, row, now, info.served);
        }
        body += "]}";
        info.grades = &entry->grades;
        info.detail = query.user ? "user " + std::to_string(*query.user)
                                 : "page " + std::to_string(requested->page) + ", " +
                                       std::to_string(selected.rows.size()) + " rows";
        return json_response(200, std::move(body));
    }

    http::response handle_get(const http::request& request, response_info& info) const
    {
        const auto requester = objects.authenticate(request);
        if (!requester)
            return not_authenticated();
        const auto at = request.path_parameters.find("object");
        const std::string object = at == request.path_parameters.end() ? "" : at->second;
        if (object == "course-grades" && !request.path_parameters.contains("item"))
            return get_course_grades(request, *requester, info);
        if (const auto n = requested_ids(request).size(); n > 0)
            info.detail = std::to_string(n) + " ids";
        if (object == "courses")
            return get_courses(request, *requester);
        if (object == "course-review-summaries")
            return get_review_summaries(request, *requester);
        if (object == "sections")
            return get_sections(request);
        if (object == "units")
            return get_units(request);
        if (object == "lessons")
            return get_lessons(request, *requester);
        if (object == "steps")
            return get_steps(request, *requester);
        if (object == "progresses")
            return get_own_progress(state, request, requester->account);
        if (object == "submissions")
            return get_submissions(state, objects, request, *requester);
        if (object == "attempts")
            return get_attempts(state, objects, request, *requester);
        if (object == "step-sources")
            return get_step_sources(request, *requester);
        if (object == "members")
            return get_members(request, *requester);
        if (object == "groups")
            return get_groups(request, *requester);
        if (object == "users")
            return get_users(request);
        if (object == "classes")
            return get_classes(request, *requester);
        if (object == "students")
            return get_students(request, *requester);
        if (object == "stepics")
            return get_current_user(request, *requester);
        if (object == "email-addresses")
            return get_email_addresses(request, *requester);
        return not_found();
    }

    http::response handle_post(const http::request& request) const
    {
        const auto requester = objects.authenticate(request);
        if (!requester || requester->account == 0)
            return not_authenticated();
        const auto parameter = [&](const char* name) {
            const auto at = request.path_parameters.find(name);
            return at == request.path_parameters.end() ? std::string() : at->second;
        };
        if (parameter("object") != "course-grades" || parameter("action") != "refresh")
            return detail_response(405, "Method \"POST\" not allowed.");
        const auto row = to_integer(parameter("item"));
        for (const auto& entry : state.classrooms())
            if (row && objects.may_see_grades(*requester, entry->course) &&
                entry->grades.refresh_row(*row, state.now()))
                return json_response(200, json::object());
        return not_found();
    }

    world& state;
    const stepik_objects objects;
};

stepik_api::stepik_api(world& state) : impl_(std::make_unique<impl>(state)) {}
stepik_api::~stepik_api() = default;

http::response stepik_api::handle_get(const http::request& request, response_info& info)
{
    auto out = impl_->handle_get(request, info);
    violate_stepik_assumption(impl_->state.settings.false_assumption, request, out);
    gzip_if_accepted(out, request, impl_->state.settings.gzip);
    return out;
}

http::response stepik_api::handle_post(const http::request& request, response_info&)
{
    return impl_->handle_post(request);
}

} // namespace coursegate::sandbox
