#include "handlers/catalog/unlock_preview.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "domain/user.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/media_view.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/lesson_access_batches.hpp"

#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_listed_people = 200;

std::string title_of(const media_catalog& media, std::int64_t lesson_id)
{
    const auto found = std::find_if(media.structure.begin(), media.structure.end(),
        [&](const lesson& lesson) { return lesson.id == lesson_id; });
    return found == media.structure.end() || found->title.empty() ? std::to_string(lesson_id) : found->title;
}

std::string lockable_text(const page_translator& tr, const std::vector<user_lesson>& lockable)
{
    std::set<base::uuid> students;
    for (const auto& student_lesson : lockable)
        students.insert(student_lesson.user_id);
    return tr.plural(msg("{n} student will lose videos ({total} in all)."),
        msg("{n} students will lose videos ({total} in all)."), std::ssize(students),
        {{"total", tr.number(std::ssize(lockable))}});
}

} // namespace

rule_place parse_rule_place(const std::string& key, std::int64_t course_id)
{
    rule_place out;
    out.scope_key = key;
    const auto colon = key.find(':');
    std::optional<std::int64_t> id;
    if (colon != key.npos)
        id = validate_number(key.substr(colon + 1), "place", 1, INT64_MAX);
    out.scope = validate_rule_scope(key.substr(0, colon));
    out.scope_id = validate_scope_id(course_id, out.scope, id);
    return out;
}

std::string scope_label(
    const page_translator& tr, const media_catalog& media, rule_scope scope, std::int64_t id)
{
    if (scope == rule_scope::course)
        return tr.text(msg("entire course"));
    if (scope == rule_scope::lesson)
        return title_of(media, id);
    const auto found = std::find_if(media.structure.begin(), media.structure.end(),
        [&](const lesson& lesson) { return lesson.module_id == id; });
    return tr.text(msg("module {title}"),
        {{"title", found == media.structure.end() ? std::to_string(id) : found->module_title}});
}

std::string path_of_rule_place(
    std::int64_t course_id, const media_catalog& media, const rule_place& place, const std::string& outcome)
{
    for (const auto& lesson : media.structure)
        if (!lesson.is_removed && place.scope != rule_scope::course &&
            place.scope_id == (place.scope == rule_scope::lesson ? lesson.id : lesson.module_id))
            return path_of_lesson_row(course_id, lesson.id, outcome);
    return path_of_course(course_id) + (outcome.empty() ? "" : "?done=" + outcome);
}

std::size_t visible_names_limit(const visitor& viewer, std::int64_t course_id)
{
    return rights_of(viewer, right::students).can_view(course_id) ? max_listed_people : 0;
}

void add_impact_data(nlohmann::json& data, const page_translator& tr, const media_catalog& media,
    const rule_impact& gains, const site::contact_links& links, bool names_people)
{
    data["nobody_gains"] = gains.people_count == 0;
    data["total"] = tr.plural(msg("{n} person would get access immediately."),
        msg("{n} people would get access immediately."), gains.people_count);
    if (gains.unenrolled_count > 0)
        data["unenrolled_count"] = tr.plural(msg("{n} of them is not enrolled in this course."),
            msg("{n} of them are not enrolled in this course."), gains.unenrolled_count);
    data["lessons"] = nlohmann::json::array();
    for (const auto& lesson : media.structure)
        if (const auto gained = gains.per_lesson.find(lesson.id); gained != gains.per_lesson.end()) {
            nlohmann::json item;
            item["lesson_title"] = title_of(media, lesson.id);
            item["people"] = tr.plural(msg("{n} person"), msg("{n} people"), gained->second);
            data["lessons"].push_back(std::move(item));
        }
    data["names_people"] = names_people;
    data["people"] = nlohmann::json::array();
    for (const auto& person : gains.people) {
        nlohmann::json item;
        links.add_with_email(item, person.user_id, person.email);
        std::string lessons;
        for (const auto id : person.lessons)
            lessons += (lessons.empty() ? "" : ", ") + title_of(media, id);
        item["gained"] = lessons;
        data["people"].push_back(std::move(item));
    }
    data["more"] = gains.people.size() == max_listed_people;
}

void add_lock_offer(nlohmann::json& data, const page_translator& tr, const visitor& viewer,
    std::int64_t course_id, const rule_impact& impact)
{
    if (impact.lockable.size() > max_lockable)
        data["has_too_many_to_lock"] = true;
    else if (!impact.lockable.empty() && rights_of(viewer, right::students).can_edit(course_id))
        data["lockable"] = lockable_text(tr, impact.lockable);
}

bool read_lock_option(site::form& submitted, const visitor& viewer, std::int64_t course_id)
{
    const bool locks = submitted.text_or("lock_unlocked", "") == "on";
    if (locks && !rights_of(viewer, right::students).can_edit(course_id))
        throw invalid("lock_unlocked", "Locking lessons requires the permission to manage students.");
    return locks;
}

void lock_lessons(db::transaction& tx, const actor& by, std::int64_t course_id, const rule_impact& impact)
{
    if (impact.lockable.size() > max_lockable)
        throw invalid("lock_unlocked", "Too many lessons would be locked at once.");
    reset_to_rules(tx, by, course_id, impact.lockable);
}

nlohmann::json impact_json(const rule_impact& gains, const site::contact_links& links)
{
    nlohmann::json out;
    out["people_count"] = gains.people_count;
    out["unenrolled_count"] = gains.unenrolled_count;
    out["lessons"] = nlohmann::json::array();
    for (const auto& [lesson_id, people] : gains.per_lesson) {
        nlohmann::json item;
        item["lesson_id"] = lesson_id;
        item["people"] = people;
        out["lessons"].push_back(std::move(item));
    }
    out["people"] = nlohmann::json::array();
    for (const auto& p : gains.people) {
        out["people"].push_back(
            {{"email", p.email}, {"name", links.name(p.user_id)}, {"lessons", p.lessons}});
    }
    return out;
}

} // namespace coursegate::web_gateway
