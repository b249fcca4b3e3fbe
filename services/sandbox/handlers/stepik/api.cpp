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
    explicit impl(world& the_world) : w(the_world), objects(the_world) {}

    http::response get_courses(const http::request& r, const caller& c) const
    {
        const auto print = [&](std::int64_t id) { return objects.course_json(id, c); };
        if (auto out = respond_by_ids(r, w.settings, "courses", print, ",\"enrollments\":[]"))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto teacher = query_integer(r, "teacher");
        for (const auto& entry : w.classrooms())
            if (!teacher || entry->course.owner == *teacher)
                all.push_back(entry->course.id);
        return paginated_response(r, w.settings, "courses", all, print, ",\"enrollments\":[]");
    }

    // A course's summary has the course's id here, and all courses have the same reviews.
    http::response get_review_summaries(const http::request& r, const caller& c) const
    {
        const auto print = [&](std::int64_t id) {
            auto out = objects.course_json(id, c);
            if (out)
                out = json{{"id", id}, {"course", id}, {"average", 4.825}, {"count", 40},
                    {"distribution", {0, 0, 1, 5, 34}}};
            return out;
        };
        auto out = respond_by_ids(r, w.settings, "course-review-summaries", print);
        return out ? std::move(*out) : not_found();
    }

    http::response get_sections(const http::request& r) const
    {
        const auto print = [&](std::int64_t id) { return objects.section_json(id); };
        if (auto out = respond_by_ids(r, w.settings, "sections", print))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto of = query_integer(r, "course");
        for (const auto& entry : w.classrooms())
            for (const auto& s : entry->course.sections())
                if (!of || *of == entry->course.id)
                    all.push_back(s.id);
        return paginated_response(r, w.settings, "sections", all, print);
    }

    http::response get_units(const http::request& r) const
    {
        const auto print = [&](std::int64_t id) { return objects.unit_json(id); };
        if (auto out = respond_by_ids(r, w.settings, "units", print))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto of = query_integer(r, "course"), in = query_integer(r, "section"),
                   with = query_integer(r, "lesson");
        for (const auto& entry : w.classrooms())
            for (const auto& s : entry->course.sections())
                for (const auto& l : s.lessons)
                    if ((!of || *of == entry->course.id) && (!in || *in == s.id) && (!with || *with == l.id))
                        all.push_back(l.unit);
        return paginated_response(r, w.settings, "units", all, print);
    }

    http::response get_lessons(const http::request& r, const caller& c) const
    {
        const auto print = [&](std::int64_t id) { return objects.lesson_json(id, c); };
        if (auto out = respond_by_ids(r, w.settings, "lessons", print))
            return std::move(*out);
        std::set<std::int64_t> all;
        const auto of = query_integer(r, "course");
        for (const auto& entry : w.classrooms())
            for (const auto& s : entry->course.sections())
                for (const auto& l : s.lessons)
                    if (!of || *of == entry->course.id)
                        all.insert(l.id);
        std::vector<std::int64_t> ids(all.begin(), all.end());
        if (r.query.get("order") == "-id")
            std::ranges::reverse(ids);
        return paginated_response(r, w.settings, "lessons", ids, print);
    }

    http::response get_steps(const http::request& r, const caller& c) const
    {
        const auto print = [&](std::int64_t id) { return objects.step_json(id, c); };
        if (auto out = respond_by_ids(r, w.settings, "steps", print))
            return std::move(*out);
        std::vector<std::int64_t> all;
        const auto of = query_integer(r, "lesson");
        if (!of)
            return not_permitted(); // listing all steps of Stepik is not allowed
        for (const auto& entry : w.classrooms())
            if (const auto* const l = entry->course.find_lesson(*of);
                l != nullptr && objects.may_see_lesson(*entry, *l, c) && all.empty())
                for (const auto& st : l->steps)
                    all.push_back(st.id);
        return paginated_response(r, w.settings, "steps", all, print);
    }

    http::response get_step_sources(const http::request& r, const caller& c) const
    {
        if (c.account == 0)
            return not_authenticated();
        const auto print = [&](std::int64_t id) { return objects.step_source_json(id, c); };
        auto out = respond_by_ids(r, w.settings, "step-sources", print);
        return out ? std::move(*out) : not_permitted();
    }

    http::response get_users(const http::request& r) const
    {
        const auto print = [&](std::int64_t id) { return objects.user_json(id); };
        if (auto out = respond_by_ids(r, w.settings, "users", print))
            return std::move(*out);
        return not_permitted();
    }

    http::response get_members(const http::request& r, const caller& c) const
    {
        if (c.account == 0)
            return not_authenticated();
        const auto group = query_integer(r, "group");
        const auto* const entry = group ? objects.find_by_group(*group) : nullptr;
        if (entry == nullptr || !objects.may_see_learners(c, entry->course))
            return not_permitted();
        grade_query q; // the same people as in the gradebook, found the same way
        q.search = r.query.get("search").value_or("");
        q.include_unlisted = true;
        q.user = query_integer(r, "user");
        q.page_size = static_cast<int>(entry->grades.enrollments().size()) + 1;
        const auto rows = entry->grades.select_page(q).rows;
        std::vector<std::int64_t> all;
        const bool matches_parts = q.search.empty() || w.settings.false_assumption == "S5";
        for (const auto row : rows)
            if (matches_parts ||
                base::to_lower(entry->grades.enrollments()[row].person->email) == base::to_lower(q.search))
                all.push_back(static_cast<std::int64_t>(row));
        return paginated_response(
            r, w.settings, "members", all, [&](std::int64_t row) -> std::optional<json> {
                const auto& e = entry->grades.enrollments()[static_cast<std::size_t>(row)];
                return json{{"id", e.member_id}, {"group", *group}, {"user", e.person->id},
                    {"date_joined", format_stepik_time(e.joined_at)}};
            });
    }

    http::response get_groups(const http::request& r, const caller& c) const
    {
        if (c.account == 0)
            return not_authenticated();
        const auto print = [&](std::int64_t id) -> std::optional<json> {
            const auto* const entry = objects.find_by_group(id);
            if (entry == nullptr || !objects.may_see_learners(c, entry->course))
                return std::nullopt;
            auto people = json::array();
            for (const auto& e : entry->grades.enrollments())
                if (!e.has_left)
                    people.push_back(e.person->id);
            return json{{"id", id}, {"users", people}};
        };
        if (auto out = respond_by_ids(r, w.settings, "groups", print))
            return std::move(*out);
        return not_permitted();
    }

    http::response get_classes(const http::request& r, const caller& c) const
    {
        if (c.account == 0)
            return not_authenticated();
        const auto print = [&](std::int64_t id) -> std::optional<json> {
            for (const auto& entry : w.classrooms()) {
                const auto students = std::ranges::count_if(entry->grades.enrollments(),
                    [&](const enrollment& e) { return e.klass == id && !e.has_left; });
                if (id == 0 || students == 0 || !objects.is_staff(c, entry->course))
                    continue;
                return objects.class_json(id, entry->course, students);
            }
            return std::nullopt;
        };
        if (auto out = respond_by_ids(r, w.settings, "classes", print))
            return std::move(*out);
        return not_permitted();
    }

    http::response get_students(const http::request& r, const caller& c) const
    {
        if (c.account == 0)
            return not_authenticated();
        const auto klass = query_integer(r, "klass");
        std::vector<std::int64_t> all;
        const classroom* of = nullptr;
        for (const auto& entry : w.classrooms()) {
            if (!klass || *klass == 0 || !objects.is_staff(c, entry->course))
                continue;
            const auto& rows = entry->grades.enrollments();
            for (std::size_t i = 0; i < rows.size(); ++i)
                if (rows[i].klass == *klass && !rows[i].has_left && (of == nullptr || of == entry.get())) {
                    of = entry.get();
                    all.push_back(static_cast<std::int64_t>(i));
                }
        }
        if (of == nullptr)
            return not_permitted();
        return paginated_response(
            r, w.settings, "students", all, [&](std::int64_t row) -> std::optional<json> {
                const auto& e = of->grades.enrollments()[static_cast<std::size_t>(row)];
                return json{{"id", e.member_id - 70'000'000}, {"klass", e.klass}, {"user", e.person->id},
                    {"date_joined", format_stepik_time(e.joined_at)}};
            });
    }

    http::response get_current_user(const http::request&, const caller& c) const
    {
        const auto user = c.account == 0 ? std::nullopt : objects.user_json(c.account);
        if (!user && w.settings.refuses_quietly)
            return json_response(200, json::parse(R"({"meta": {"page": 1, "has_next": false},
                "stepics": [{"id": 1, "user": 1, "profile": 1}], "users": [{"id": 1, "is_guest": true}]})"));
        if (!user)
            return not_authenticated();
        const auto& p = *w.find_person(c.account);
        const json profile{{"id", p.id}, {"first_name", p.first_name}, {"last_name", p.last_name},
            {"is_guest", false}, {"email_addresses", json::array({p.id % 100'000'000})}};
        const json body{{"meta", {{"page", 1}, {"has_next", false}, {"has_previous", false}}},
            {"stepics", json::array({json{{"id", 1}, {"user", p.id}, {"profile", p.id}}})},
            {"users", json::array({*user})}, {"profiles", json::array({profile})}};
        return json_response(200, body);
    }

    // Only the caller's own address.
    http::response get_email_addresses(const http::request& r, const caller& c) const
    {
        const auto* const p = c.account == 0 ? nullptr : w.find_person(c.account);
        if (p == nullptr)
            return not_authenticated();
        const auto own = p->id % 100'000'000;
        const auto print = [&](std::int64_t id) -> std::optional<json> {
            if (id != own)
                return std::nullopt;
            return json{{"id", id}, {"user", p->id}, {"email", p->email}, {"is_verified", true},
                {"is_primary", true}};
        };
        if (auto out = respond_by_ids(r, w.settings, "email-addresses", print))
            return std::move(*out);
        return paginated_response(r, w.settings, "email-addresses", {own}, print);
    }

    http::response get_course_grades(const http::request& r, const caller& c, response_info& info) const
    {
        if (c.account == 0)
            return not_authenticated();
        const auto of = query_integer(r, "course");
        if (!of)
            return json_response(400, json{{"course", json::array({"This field is required."})}});
        auto* const entry = w.find_course(*of);
        if (entry == nullptr)
            return not_found();
        const bool is_filtered = entry->course.is_free && w.settings.refuses_quietly;
        if (!is_filtered && !objects.may_see_grades(c, entry->course))
            return not_permitted();
        const auto p = parse_page_params(r, w.settings);
        if (!p)
            return detail_response(404, "Invalid page.");
        grade_query q;
        q.user = query_integer(r, "user");
        q.klass = query_integer(r, "klass");
        if (const auto teacher = r.query.get("is_teacher"))
            q.is_teacher = *teacher == "true" || *teacher == "True" || *teacher == "1";
        q.search = r.query.get("search").value_or("");
        q.order = r.query.get("order").value_or("");
        if (!w.settings.order_by_last_viewed && q.order.find("last_viewed") != std::string::npos)
            q.order.clear();
        if (w.settings.shuffle_pages && !q.user && q.order.empty())
            q.shuffled_by = w.random.next();
        if (!q.user && p->page == w.settings.failing_page)
            return detail_response(500, "Server error.");
        q.page = p->page;
        q.page_size = p->size;
        const auto now = w.now();
        entry->grades.reveal_due_passes(now);
        const auto selected =
            is_filtered || w.settings.grade_book_empty ? grade_page{} : entry->grades.select_page(q);
        if (selected.rows.empty() && p->page > 1 && w.settings.strict_pages && !w.settings.endless_pages)
            return detail_response(404, "Invalid page.");
        auto body = list_json_prefix(
            "course-grades", p->page, selected.has_next || w.settings.endless_pages, selected.has_previous);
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
        info.detail = q.user ? "user " + std::to_string(*q.user)
                             : "page " + std::to_string(p->page) + ", " +
                                   std::to_string(selected.rows.size()) + " rows";
        return json_response(200, std::move(body));
    }

    http::response handle_get(const http::request& r, response_info& info) const
    {
        const auto c = objects.authenticate(r);
        if (!c)
            return not_authenticated();
        const auto at = r.path_parameters.find("object");
        const std::string object = at == r.path_parameters.end() ? "" : at->second;
        if (object == "course-grades" && !r.path_parameters.contains("item"))
            return get_course_grades(r, *c, info);
        if (const auto n = requested_ids(r).size(); n > 0)
            info.detail = std::to_string(n) + " ids";
        if (object == "courses")
            return get_courses(r, *c);
        if (object == "course-review-summaries")
            return get_review_summaries(r, *c);
        if (object == "sections")
            return get_sections(r);
        if (object == "units")
            return get_units(r);
        if (object == "lessons")
            return get_lessons(r, *c);
        if (object == "steps")
            return get_steps(r, *c);
        if (object == "progresses")
            return get_own_progress(w, r, c->account);
        if (object == "submissions")
            return get_submissions(w, objects, r, *c);
        if (object == "attempts")
            return get_attempts(w, objects, r, *c);
        if (object == "step-sources")
            return get_step_sources(r, *c);
        if (object == "members")
            return get_members(r, *c);
        if (object == "groups")
            return get_groups(r, *c);
        if (object == "users")
            return get_users(r);
        if (object == "classes")
            return get_classes(r, *c);
        if (object == "students")
            return get_students(r, *c);
        if (object == "stepics")
            return get_current_user(r, *c);
        if (object == "email-addresses")
            return get_email_addresses(r, *c);
        return not_found();
    }

    http::response handle_post(const http::request& r) const
    {
        const auto c = objects.authenticate(r);
        if (!c || c->account == 0)
            return not_authenticated();
        const auto parameter = [&](const char* name) {
            const auto at = r.path_parameters.find(name);
            return at == r.path_parameters.end() ? std::string() : at->second;
        };
        if (parameter("object") != "course-grades" || parameter("action") != "refresh")
            return detail_response(405, "Method \"POST\" not allowed.");
        const auto row = to_integer(parameter("item"));
        for (const auto& entry : w.classrooms())
            if (row && objects.may_see_grades(*c, entry->course) && entry->grades.refresh_row(*row, w.now()))
                return json_response(200, json::object());
        return not_found();
    }

    world& w;
    const stepik_objects objects;
};

stepik_api::stepik_api(world& w) : impl_(std::make_unique<impl>(w)) {}
stepik_api::~stepik_api() = default;

http::response stepik_api::handle_get(const http::request& r, response_info& info)
{
    auto out = impl_->handle_get(r, info);
    violate_stepik_assumption(impl_->w.settings.false_assumption, r, out);
    gzip_if_accepted(out, r, impl_->w.settings.gzip);
    return out;
}

http::response stepik_api::handle_post(const http::request& r, response_info&)
{
    return impl_->handle_post(r);
}

} // namespace coursegate::sandbox
