#include "handlers/stepik/object_json.hpp"

#include "domain/string_helpers.hpp"
#include "embedded.hpp"
#include "handlers/images/placeholder_image.hpp"
#include "handlers/stepik/step_source_generator.hpp"

#include <algorithm>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// "Модуль 2" → "Модуль-2-561993"
std::string slug(std::string title, std::int64_t id)
{
    std::ranges::replace(title, ' ', '-');
    return title + "-" + std::to_string(id);
}

json subscriptions_json(const std::string& type, std::int64_t id)
{
    const auto tail = type + "-" + std::to_string(id);
    return json::array({"31-" + tail, "30-" + tail});
}

// As in a recorded response to the owner of a free course.
void restrict_to_basic_plan(json& course)
{
    course["course_type"] = "basic";
    course["is_paid"] = false;
    for (const auto* action : {"view_grade_book", "manage_permissions", "edit_reports", "edit_lti"})
        course["actions"][action] = {{"enabled", false}, {"needs_plan", "enterprise"}};
}

// A date applies to the objects inside, whose *_source stays null. The recorded `grading_policy` is inherited like that.
void set_dates(json& object, const section_dates& dates, bool are_own, base::time_point now)
{
    const auto put = [&](const std::string& name, std::optional<base::time_point> date) {
        if (!date)
            return;
        object[name] = format_stepik_time(*date);
        if (are_own)
            object[name + "_source"] = format_stepik_time(*date);
    };
    put("begin_date", dates.begin_date);
    put("end_date", dates.end_date);
    put("soft_deadline", dates.soft_deadline);
    put("hard_deadline", dates.hard_deadline);
    if (dates.soft_deadline || dates.hard_deadline)
        object["grading_policy"] = "halved";
    object["is_active"] = dates.is_active(now);
}

} // namespace

std::string format_stepik_time(base::time_point time)
{
    const auto text = base::to_iso8601(time);
    return text.substr(0, text.substr(20, 3) == "000" ? 19 : 23) + "Z";
}

stepik_objects::stepik_objects(world& state)
    : world_(state), templates_(json::parse(embedded_file("course/templates.json")))
{}

std::optional<caller> stepik_objects::authenticate(const http::request& request) const
{
    const auto header = request.headers.get("Authorization");
    if (!header)
        return caller{0, absolute_url(request, "")};
    if (!header->starts_with("Bearer "))
        return std::nullopt;
    const auto account = world_.account_of_token(header->substr(7));
    if (!account && !world_.settings.refuses_quietly)
        return std::nullopt;
    return caller{account.value_or(0), absolute_url(request, "")};
}

bool stepik_objects::is_staff(const caller& requester, const sandbox::course& course) const
{
    return requester.account != 0 && requester.account == course.owner;
}

bool stepik_objects::may_see_grades(const caller& requester, const sandbox::course& course) const
{
    return is_staff(requester, course) && !course.is_free && world_.settings.grade_book_enabled;
}

bool stepik_objects::may_see_learners(const caller& requester, const sandbox::course& course) const
{
    return is_staff(requester, course) && world_.settings.learners_group_visible;
}

classroom* stepik_objects::find_by_group(std::int64_t group) const
{
    const auto at = std::ranges::find_if(
        world_.classrooms(), [&](const auto& c) { return c->course.learners_group == group; });
    return at == world_.classrooms().end() ? nullptr : at->get();
}

std::optional<json> stepik_objects::course_json(std::int64_t id, const caller& requester) const
{
    const auto* const entry = world_.find_course(id);
    if (entry == nullptr)
        return std::nullopt;
    const auto& from = entry->course;
    auto out = templates_.at("course");
    auto sections = json::array();
    int units = 0, quizzes = 0, challenges = 0, learners = 0;
    for (const auto& section : from.sections()) {
        sections.push_back(section.id);
        units += static_cast<int>(section.lessons.size());
        for (const auto& l : section.lessons)
            for (const auto& step : l.steps)
                (step.review ? challenges : quizzes) += step.is_theory() ? 0 : 1;
    }
    for (const auto& e : entry->grades.enrollments())
        learners += e.is_teacher || e.has_left ? 0 : 1;
    const auto text = std::to_string(id);
    out["id"] = id;
    out["cover"] = requester.base_url + "/media/cache/images/courses/" + text + "/cover.png";
    out["instructors"] = json::array({from.owner});
    out["authors"] = json::array({from.owner});
    out["owner"] = from.owner;
    out["sections"] = sections;
    out["total_units"] = units;
    out["lessons_count"] = units;
    out["quizzes_count"] = quizzes;
    out["challenges_count"] = challenges;
    out["learners_count"] = learners;
    out["review_summary"] = id;
    out["subscriptions"] = subscriptions_json("78", id);
    out["last_step"] = "78-" + text;
    out["continue_url"] = "/course/" + text + "/continue";
    out["canonical_url"] = "https://stepik.org/course/" + text + "/";
    out["title"] = from.title;
    out["slug"] = slug(from.title, id);
    if (const auto* const student = entry->grades.find_enrollment(requester.account);
        student != nullptr && !student->has_left)
    {
        out["enrollment"] = id;
        if (student->is_teacher)
            out["actions"]["assist_course"] = "#";
    }
    if (!from.sections().empty() && !from.sections().front().lessons.empty()) {
        out["first_lesson"] = from.sections().front().lessons.front().id;
        out["first_unit"] = from.sections().front().lessons.front().unit;
    }
    if (is_staff(requester, from)) {
        for (auto& [name, action] : out["actions"].items())
            if (action.contains("needs_permission"))
                action["enabled"] = true;
        out["actions"]["view_grade_book"]["enabled"] = world_.settings.grade_book_enabled;
        out["actions"]["view_grade_book_page"]["enabled"] = world_.settings.grade_book_enabled;
        for (const auto* action : {"assist_course", "admin_course"})
            out["actions"][action] = "#";
        if (from.is_free)
            restrict_to_basic_plan(out);
        out["progress"] = "78-" + text;
        // A course's group ids are 10,000 apart: learners, testers, moderators, …
        std::int64_t offset = 0;
        for (const auto* group : {"learners_group", "testers_group", "moderators_group", "assistants_group",
                 "teachers_group", "admins_group"})
        {
            out[group] = from.learners_group + offset;
            offset += 10'000;
        }
        if (!world_.settings.learners_group_visible)
            out["learners_group"] = nullptr;
    }
    return out;
}

std::optional<json> stepik_objects::section_json(std::int64_t id) const
{
    for (const auto& entry : world_.classrooms()) {
        int position = 0;
        for (const auto& section : entry->course.sections()) {
            ++position;
            if (section.id != id)
                continue;
            auto out = templates_.at("section");
            auto units = json::array();
            for (const auto& l : section.lessons)
                units.push_back(l.unit);
            out["id"] = id;
            out["course"] = entry->course.id;
            out["units"] = units;
            out["position"] = position;
            out["progress"] = "79-" + std::to_string(id);
            out["title"] = section.title;
            out["slug"] = slug(section.title, id);
            set_dates(out, section.dates, /*are_own=*/true, world_.now());
            return out;
        }
    }
    return std::nullopt;
}

std::optional<json> stepik_objects::unit_json(std::int64_t id) const
{
    for (const auto& entry : world_.classrooms()) {
        for (const auto& section : entry->course.sections()) {
            int position = 0;
            for (const auto& lesson : section.lessons) {
                ++position;
                if (lesson.unit != id)
                    continue;
                auto out = templates_.at("unit");
                auto assignments = json::array();
                for (const auto& step : lesson.steps)
                    assignments.push_back(step.id + 115'000); // invented, one per step
                out["id"] = id;
                out["section"] = section.id;
                out["lesson"] = lesson.id;
                out["assignments"] = assignments;
                out["position"] = position;
                set_dates(out, section.dates, /*are_own=*/false, world_.now());
                return out;
            }
        }
    }
    return std::nullopt;
}

std::optional<json> stepik_objects::lesson_json(std::int64_t id, const caller& requester) const
{
    const sandbox::lesson* found = nullptr;
    auto courses = json::array();
    auto units = json::array();
    bool is_visible = false;
    bool is_public = false;
    int passed_by = 0, viewed_by = 0;
    std::int64_t owner = 0;
    for (const auto& entry : world_.classrooms()) {
        const auto* const lesson = entry->course.find_lesson(id);
        if (lesson == nullptr)
            continue;
        const auto& first = entry->course.sections().front();
        is_public = is_public || (!first.lessons.empty() && first.lessons.front().id == id);
        if (found == nullptr)
            owner = entry->course.owner;
        found = lesson;
        courses.push_back(entry->course.id);
        units.push_back(lesson->unit);
        is_visible = is_visible || is_staff(requester, entry->course);
        for (const auto& step : lesson->steps) {
            const auto n = entry->grades.count_passed_by(step);
            viewed_by = std::max(viewed_by, n);
            passed_by = passed_by == 0 ? n : std::min(passed_by, n);
        }
    }
    if (found == nullptr)
        return std::nullopt;
    auto out = templates_.at("lesson");
    auto steps = json::array();
    if (is_visible || is_public)
        for (const auto& step : found->steps)
            steps.push_back(step.id);
    out["id"] = id;
    out["steps"] = steps;
    out["actions"] = is_visible || is_public ? json{{"learn_lesson", "#"}} : json::object();
    out["progress"] = requester.account == 0 ? json(nullptr) : json("76-" + std::to_string(id));
    out["subscriptions"] = subscriptions_json("76", id);
    out["viewed_by"] = viewed_by;
    out["passed_by"] = passed_by;
    out["time_to_complete"] = 45 * static_cast<int>(found->steps.size());
    out["courses"] = courses;
    out["units"] = units;
    out["owner"] = owner;
    out["is_public"] = is_public;
    out["canonical_url"] = "https://stepik.org/lesson/" + std::to_string(id) + "/";
    out["title"] = found->title;
    out["slug"] = slug(found->title, id);
    out["discussion_proxy"] = "76-" + std::to_string(id) + "-1";
    out["discussion_threads"] = json::array({"76-" + std::to_string(id) + "-1"});
    return out;
}

std::optional<json> stepik_objects::step_json(std::int64_t id, const caller& requester) const
{
    for (const auto& entry : world_.classrooms()) {
        const auto location = entry->course.find_step(id);
        if (location.step == nullptr || !may_see_lesson(*entry, *location.lesson, requester))
            continue;
        const auto text = std::to_string(id);
        auto out = templates_.at("step");
        out["id"] = id;
        out["lesson"] = location.lesson->id;
        out["position"] = location.step->position;
        out["is_enabled"] = location.step->is_enabled;
        out["block"]["name"] = location.step->block;
        out["block"]["text"] = location.step->is_theory() ? "<p>Текст шага.</p>" : "<p>Текст задания.</p>";
        out["actions"] =
            location.step->is_theory() ? json{{"comment", "#"}} : json{{"submit", "#"}, {"comment", "#"}};
        out["progress"] = "77-" + text;
        out["subscriptions"] = subscriptions_json("77", id);
        out["viewed_by"] = entry->grades.count_passed_by(*location.step);
        out["passed_by"] = entry->grades.count_passed_by(*location.step);
        out["worth"] = location.step->worth;
        if (location.step->is_theory())
            out["correct_ratio"] = nullptr;
        if (location.step->review)
            out["instruction_type"] = "peer";
        // Without a restriction, max_submissions_count keeps the recorded 3.
        if (location.step->max_submissions > 0) {
            out["has_submissions_restrictions"] = true;
            out["max_submissions_count"] = location.step->max_submissions;
        }
        out["discussion_proxy"] = "77-" + text + "-1";
        out["discussion_threads"] = json::array({"77-" + text + "-1"});
        return out;
    }
    return std::nullopt;
}

std::optional<json> stepik_objects::step_source_json(std::int64_t id, const caller& requester) const
{
    for (const auto& entry : world_.classrooms())
        if (const auto location = entry->course.find_step(id);
            location.step != nullptr && is_staff(requester, entry->course))
        {
            auto out = step_json(id, requester).value();
            out["cost"] = location.step->worth;
            out["block"].update(generate_step_source(*location.step));
            return out;
        }
    return std::nullopt;
}

bool stepik_objects::may_see_lesson(
    const classroom& course_state, const sandbox::lesson& lesson, const caller& requester) const
{
    if (is_staff(requester, course_state.course))
        return true;
    const auto& first = course_state.course.sections().front();
    return !first.lessons.empty() && first.lessons.front().id == lesson.id;
}

std::optional<json> stepik_objects::user_json(std::int64_t id) const
{
    const auto* const person = world_.find_person(id);
    if (person == nullptr)
        return std::nullopt;
    auto out = templates_.at("user");
    out["id"] = id;
    out["profile"] = id;
    out["first_name"] = person->first_name;
    out["last_name"] = person->last_name;
    out["full_name"] = person->first_name + " " + person->last_name;
    out["avatar"] = "https://stepik.org/users/" + std::to_string(id) + "/deadbeef/avatar.svg";
    out["join_date"] = format_stepik_time(person->joined_at);
    out["knowledge"] = id % 1000;
    out["solved_steps_count"] = id % 1000;
    return out;
}

json stepik_objects::class_json(std::int64_t id, const sandbox::course& course, std::int64_t students) const
{
    auto out = templates_.at("class");
    out["id"] = id;
    out["course"] = course.id;
    out["owner"] = course.owner;
    out["students_count"] = students;
    return out;
}

} // namespace coursegate::sandbox
