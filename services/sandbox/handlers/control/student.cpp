// Students: who is enrolled, what they have passed and what they can watch.
#include "domain/boomstream/moscow_time.hpp"
#include "domain/string_helpers.hpp"
#include "handlers/control/request_helpers.hpp"
#include "handlers/control/routes.hpp"

#include <cmath>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

constexpr std::int64_t max_students = 200'000;

int count_passable_lessons(const course& c)
{
    int out = 0;
    for (const auto& s : c.sections())
        for (const auto& l : s.lessons)
            out += l.slots() > 0 ? 1 : 0;
    return out;
}

world::student_request parse_student_request(fields& f, const course& of)
{
    world::student_request out;
    out.klass = f.integer("klass", 1, any_id).value_or(0);
    out.is_teacher = f.flag("is_teacher").value_or(false);
    out.viewed = f.flag("viewed").value_or(false);
    const auto all = count_passable_lessons(of);
    if (const auto lessons = f.integer("passed_lessons", 0, all))
        out.passed_lessons = static_cast<int>(*lessons);
    if (const auto share = f.number("passed_share", 0, 1))
        out.passed_lessons = static_cast<int>(std::lround(*share * all));
    out.joined_at = read_timestamp(f, "date_joined");
    out.viewed_at = read_timestamp(f, "last_viewed");
    return out;
}

http::response add_students(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    const auto count = f.integer("count", 1, max_students);
    const auto for_all = parse_student_request(f, c.course);
    auto list = f.objects("list");
    f.reject_unknown();
    if (count.has_value() == !list.empty())
        throw bad_field("count", "either count or list is required");
    std::vector<world::student_request> asked;
    for (auto& item : list) {
        auto one = parse_student_request(item, c.course);
        if (!item.has("klass"))
            one.klass = for_all.klass;
        if (!item.has("passed_lessons") && !item.has("passed_share"))
            one.passed_lessons = for_all.passed_lessons;
        one.viewed = one.viewed || for_all.viewed;
        one.user = item.integer("user", 1, any_id);
        one.first_name = item.text("first_name").value_or("");
        one.last_name = item.text("last_name").value_or("");
        one.email = item.text("email").value_or("");
        item.reject_unknown();
        asked.push_back(std::move(one));
    }
    for (std::int64_t i = 0; i < count.value_or(0); ++i)
        asked.push_back(for_all);
    auto students = json::array();
    for (const auto& one : asked) {
        const auto& e = w.add_student(c, one);
        students.push_back(json{{"user", e.person->id}, {"email", e.person->email},
            {"first_name", e.person->first_name}, {"last_name", e.person->last_name}});
    }
    return control_response(json{{"course", c.course.id}, {"students", students}}, 201);
}

http::response list_students(world& w, const http::request& r)
{
    const auto& c = require_classroom(w, r);
    const auto limit = static_cast<std::size_t>(query_number(r, "limit").value_or(100));
    const auto offset = static_cast<std::size_t>(query_number(r, "offset").value_or(0));
    grade_query q;
    q.search = r.query.get("q").value_or("");
    q.is_teacher = false;
    q.include_unlisted = true;
    q.page_size = static_cast<int>(c.grades.enrollments().size()) + 1;
    const auto rows = c.grades.select_page(q).rows;
    auto out = json::array();
    for (auto i = offset; i < rows.size() && i - offset < limit; ++i) {
        const auto& e = c.grades.enrollments()[rows[i]];
        int passed = 0;
        for (const auto& s : c.course.sections())
            for (const auto& l : s.lessons) {
                const auto p = c.grades.lesson_progress(e, l);
                passed += p.total > 0 && p.passed == p.total ? 1 : 0;
            }
        out.push_back(json{{"user", e.person->id}, {"name", e.person->first_name + " " + e.person->last_name},
            {"email", e.person->email}, {"passed_lessons", passed},
            {"last_viewed", time_or_null(e.viewed_at)}});
    }
    return control_response(json{{"course", c.course.id}, {"total", rows.size()}, {"students", out}});
}

// What the codes of this student's buyers (found by email, or by the code given) open right now.
json playable_videos_json(
    const world& w, const classroom& c, const std::string& email, const std::string& code)
{
    auto& p = project_of(w, c);
    auto out = json::array();
    for (const auto& s : p.subscriptions()) {
        for (const auto& b : s.buyers) {
            if (!b.live || (b.email != email && (code.empty() || b.hash != without_hyphens(code))))
                continue;
            auto videos = json::array();
            for (const auto& media : s.media) {
                const auto* const m = p.find_media(media);
                if (m != nullptr &&
                    p.check_playback(media, b.hash, "", w.now(), false) == playback_result::plays &&
                    (s.kind == subscription_kind::group || b.media == media))
                    videos.push_back(json{{"media", media}, {"lesson", m->lesson}, {"title", m->title}});
            }
            out.push_back(json{{"subscription", s.code}, {"name", s.name},
                {"kind", s.kind == subscription_kind::group ? "group" : "single"}, {"hash", b.hash},
                {"end", format_moscow_time(b.expires_at)}, {"recovery", b.recovery}, {"videos", videos}});
        }
    }
    return out;
}

http::response show_student(world& w, const http::request& r)
{
    const auto& c = require_classroom(w, r);
    const auto* const e = c.grades.find_enrollment(to_integer(r.path_parameters.at("user")).value_or(0));
    if (e == nullptr)
        throw not_found_error("user", "not enrolled in this course");
    auto lessons = json::array();
    for (const auto& s : c.course.sections())
        for (const auto& l : s.lessons) {
            const auto p = c.grades.lesson_progress(*e, l);
            auto steps = json::array();
            for (const auto& st : l.steps)
                if (st.slot >= 0 && e->passed.test(st.slot))
                    steps.push_back(st.id);
            lessons.push_back(
                json{{"lesson", l.id}, {"passed", p.passed}, {"total", p.total}, {"passed_steps", steps}});
        }
    return control_response(
        json{{"user", e->person->id}, {"name", e->person->first_name + " " + e->person->last_name},
            {"email", e->person->email}, {"enrolled", !e->has_left}, {"is_teacher", e->is_teacher},
            {"on_pages", e->on_pages}, {"date_joined", base::to_iso8601(e->joined_at)},
            {"last_viewed", time_or_null(e->viewed_at)}, {"lessons", lessons},
            {"access", playable_videos_json(w, c, e->person->email, r.query.get("code").value_or(""))}});
}

http::response update_student(world& w, const http::request& r)
{
    fields f(r.body);
    auto& c = require_classroom(w, f);
    gradebook::row_change asked;
    asked.enrolled = f.flag("enrolled");
    asked.is_teacher = f.flag("is_teacher");
    asked.on_pages = f.flag("on_pages");
    f.reject_unknown();
    const auto user = to_integer(r.path_parameters.at("user")).value_or(0);
    const auto done = c.grades.update_enrollment(user, asked, w.now());
    if (!done)
        throw_field_error("user", done.error());
    const auto& e = *c.grades.find_enrollment(user);
    return control_response(json{{"user", user}, {"enrolled", !e.has_left}, {"is_teacher", e.is_teacher},
        {"on_pages", e.on_pages}, {"date_joined", base::to_iso8601(e.joined_at)}});
}

} // namespace

std::vector<http::route> student_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "students", list_students},
        {"POST", "students", add_students},
        {"GET", "students/{user}", show_student},
        {"PUT", "students/{user}", update_student},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
