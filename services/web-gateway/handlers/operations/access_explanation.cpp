#include "handlers/operations/access_explanation.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/users.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/event_log/feed.hpp"
#include "storage/operations/boomstream_write_pause.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/staff_explanation.hpp"
#include "coursegate/courses/student_facts.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr int max_events = 20;

trail_student to_trail_student(const user& account)
{
    trail_student out;
    out.user_id = account.id;
    out.email = account.email;
    out.stepik_user_id = account.stepik_user_id;
    out.has_code = account.has_code;
    out.locale = account.locale;
    return out;
}

// The course that was named, or the only one that has the lesson.
course resolve_lesson_course(db::transaction& tx, const staff_rights& rights,
    std::optional<std::int64_t> course_id, std::int64_t lesson_id)
{
    if (course_id) {
        require_can_view(rights, *course_id);
        return require_course(tx, *course_id, "course");
    }
    auto candidates = courses_with_lesson(tx, lesson_id);
    std::erase_if(candidates, [&](std::int64_t id) { return !rights.can_view(id); });
    if (candidates.empty())
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "No connected course has lesson " + std::to_string(lesson_id) + ".", "lesson");
    if (candidates.size() > 1)
        throw ambiguous_course_error(candidates);
    return require_course(tx, candidates.front(), "course");
}

// Finds the lesson and its predecessor in the course, skipping lessons that were removed on Stepik.
void set_trail_lesson(const std::vector<lesson>& structure, std::int64_t lesson_id, access_trail& trail)
{
    const auto found = std::find_if(
        structure.begin(), structure.end(), [&](const lesson& lesson) { return lesson.id == lesson_id; });
    if (found == structure.end())
        throw request_error(error_kind::not_found, slug::lesson_not_found,
            "The course has no lesson " + std::to_string(lesson_id) + ".", "lesson");
    trail.lesson = *found;
    for (auto before = found; before != structure.begin();)
        if (--before; !before->is_removed) {
            trail.previous = *before;
            return;
        }
}

trail_health translate_health(
    const texts::localizer& localizer, bool ok, const std::vector<texts::phrase>& problems)
{
    trail_health out;
    out.ok = ok;
    for (const auto& problem : problems) {
        auto& sentence = out.problems.emplace_back(translate(localizer, problem));
        // The provider's own words are in English, and `coursegate-ctl` has no other way to show them.
        if (const auto raw = problem.values.find("response");
            raw != problem.values.end() && !raw->second.empty() && localizer.language() == "en")
            sentence += " (" + raw->second + ")";
    }
    return out;
}

// `to_staff` localizes the problems of the course's connections.
void load_access_facts(db::transaction& tx, const texts::localizer& to_staff, access_trail& trail)
{
    const auto media = load_media_catalog(tx, trail.course);
    require_structure(tx, media, trail.course, "course");
    set_trail_lesson(media.structure, trail.lesson.id, trail);
    trail.rule = rule_for(trail.lesson, load_access_rules(tx, trail.course.id));
    std::copy_if(media.existing.begin(), media.existing.end(), std::back_inserter(trail.media),
        [&](const media_part& video) { return video.lesson_id == trail.lesson.id; });
    if (trail.student.user_id && !stepik_id_applies_to_course(tx, *trail.student.user_id, trail.course.id))
        trail.student.stepik_user_id.reset(); // an unverified Stepik ID that does not apply in this course
    if (trail.student.stepik_user_id) {
        trail.enrollment = enrollment_of(tx, trail.course.id, *trail.student.stepik_user_id);
        trail.progress = progress_of(tx, trail.course.id, *trail.student.stepik_user_id, trail.lesson.id);
    }
    if (trail.student.user_id) {
        trail.decision = find_access_decision(tx, *trail.student.user_id, trail.course.id, trail.lesson.id);
        trail.grants = grants_of_lesson(tx, *trail.student.user_id, trail.course.id, trail.lesson.id);
        mark_device_limit_reached(tx, *trail.student.user_id, trail.course.id, {&trail.grants});
    }
    evaluate_lesson_access(tx, trail);
    if (const auto h = health_of_course(tx, trail.course.id))
        trail.reading = translate_health(to_staff, h->ok, h->problems);
    if (const auto h = provider_health_of(tx, trail.course.id))
        trail.provider = translate_health(to_staff, h->ok, h->problems);
    if (const auto pause = find_write_pause(tx)) {
        trail.provider = trail.provider ? trail.provider : trail_health();
        trail.provider->is_paused = true;
        trail.provider->problems.push_back(
            to_staff.text(texts::msg("Boomstream updates were paused by {who} ({when}): {why}"),
                {{"when", to_staff.format_time(pause->since)}, {"who", pause->by}, {"why", pause->reason}}));
    }
    trail.events = recent_student_events(tx, trail.course.id, trail.lesson.id, trail.student.stepik_user_id,
        trail.student.user_id, max_events);
}

nlohmann::json trail_json(const access_trail& trail)
{
    nlohmann::json out;
    out["rule"] = json_of(trail.rule);
    out["progress"] = progress_json(trail);
    nlohmann::json stepik;
    stepik["last_viewed"] = trail.enrollment ? json_of(trail.enrollment->last_viewed) : nlohmann::json();
    stepik["last_read_at"] = trail.enrollment ? json_of(trail.enrollment->last_read_at) : nlohmann::json();
    out["stepik"] = std::move(stepik);
    out["media"] = nlohmann::json::array();
    for (const auto& m : trail.media) {
        auto entry = json_of(m);
        entry["subscription_code"] = json_of(subscription_of(trail, m));
        out["media"].push_back(std::move(entry));
    }
    out["opens_on"] = json_of(unlock_date(trail));
    out["unlock_not_before"] = json_of(trail.verdict.not_before);
    out["access_until"] = json_of(trail.verdict.ends_at);
    out["entitlement"] = nullptr;
    if (trail.entitlement)
        out["entitlement"] = {{"slice", trail.entitlement->slice}, {"source", trail.entitlement->source},
            {"cause", trail.entitlement->cause}, {"since", json_of(std::optional(trail.entitlement->since))},
            {"until", json_of(trail.entitlement->until)}};
    if (trail.decision) {
        nlohmann::json decision;
        decision["open"] = trail.decision->open;
        decision["reason"] = trail.decision->reason;
        decision["detail"] = describe_decision(trail, *trail.decision);
        decision["by"] = json_of(trail.decision->by);
        decision["staff_reason"] = json_of(trail.decision->note);
        decision["message_to_student"] = json_of(trail.decision->message_to_student);
        decision["decided_at"] = json_of(trail.decision->decided_at);
        out["decision"] = std::move(decision);
    }
    else
        out["decision"] = nullptr;
    out["grants"] = nlohmann::json::array();
    for (const auto& grant : trail.grants)
        out["grants"].push_back(json_of(grant));
    return out;
}

nlohmann::json operator_advice_json(const access_trail& trail, stage current_stage)
{
    nlohmann::json out;
    out["queues"] = queues_for_stage(current_stage);
    out["events"] = nlohmann::json::array();
    for (const auto& e : trail.events) {
        out["events"].push_back({{"event_id", base::to_string(e.event_id)}, {"type", e.type},
            {"recorded_at", base::to_iso8601(e.recorded_at)}});
    }
    out["course_problems"] = trail.reading ? trail.reading->problems : std::vector<std::string>{};
    out["provider_problems"] = trail.provider ? trail.provider->problems : std::vector<std::string>{};
    return out;
}

nlohmann::json explanation_json(const access_trail& trail, const texts::localizer& tr,
    const reader& student_reader, const std::string& link_stepik)
{
    const auto current_stage = stage_of(trail);
    nlohmann::json out;
    nlohmann::json student;
    const auto day = [&](base::time_point at) {
        return format_iso_date(at, student_reader);
    }; // as on the student's pages
    const auto explanation = explain_access(tr, trail, current_stage, day, link_stepik);
    student["sentence"] = explanation.sentence;
    student["action"] = explanation.action;
    student["link"] = json_of(explanation.link);
    student["language"] = tr.language();

    nlohmann::json student_data;
    student_data["user_id"] = json_of(trail.student.user_id);
    student_data["email"] = trail.student.user_id ? nlohmann::json(trail.student.email) : nlohmann::json();
    student_data["stepik_user_id"] = json_of(trail.student.stepik_user_id);

    nlohmann::json course;
    course["course_id"] = trail.course.id;
    course["title"] = trail.course.title;
    course["state"] = json_of(trail.course.state);

    auto lesson = json_of(trail.lesson);
    lesson["module_title"] = trail.lesson.module_title;

    out["sentence"] = explain_access_to_staff(tr, trail, current_stage);
    out["open"] = current_stage == stage::open;
    out["stage"] = to_string(current_stage);
    out["user"] = std::move(student_data);
    out["course"] = std::move(course);
    out["lesson"] = std::move(lesson);
    out["trail"] = trail_json(trail);
    out["student"] = std::move(student);
    out["ops"] = operator_advice_json(trail, current_stage);
    return out;
}

} // namespace

async::task<http::response> explain_access_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    const auto id_or_email = query.text("user");
    const auto stepik_user_id = query.id("stepik_user");
    const auto course_id = query.id("course");
    const auto lesson_id = query.required_id("lesson");
    const auto requested_language = query.language();
    query.reject_unread_fields();
    if (id_or_email && stepik_user_id)
        throw invalid("stepik_user", "Specify user or stepik_user, not both.");
    if (!id_or_email && !stepik_user_id)
        throw request_error(
            error_kind::invalid, slug::missing_field, "Specify user (ID or email) or stepik_user.", "user");

    reader student_reader;
    const auto trail = co_await app.db.snapshot([&](db::transaction& tx) {
        access_trail out;
        out.now = base::now();
        out.lesson.id = lesson_id;
        const auto scope = scope_of(call.staff);
        const auto known =
            stepik_user_id ? find_user_by_stepik_id(tx, *stepik_user_id) : std::optional<user>();
        if (id_or_email)
            out.student = to_trail_student(require_student(tx, scope, *id_or_email, "user"));
        else if (known && (scope.everybody || find_student_in_scope(tx, scope, known->id)))
            out.student = to_trail_student(*known);
        else
            out.student.stepik_user_id = stepik_user_id;
        out.course = resolve_lesson_course(tx, call.staff.rights, course_id, lesson_id);
        load_access_facts(
            tx, texts::localizer(app.pages.translations(), {requested_language.value_or("en")}), out);
        if (const auto profile = out.student.user_id ? load_profile(tx, *out.student.user_id) : std::nullopt)
            student_reader.time_zone = profile->time_zone;
        return out;
    });
    const auto language = response_language(call.request, requested_language, trail.student.locale);
    const texts::localizer tr(app.pages.translations(), {language, student_reader.time_zone});
    co_return http::response::json(
        200, explanation_json(trail, tr, student_reader, app.urls.link_stepik_url()));
}

} // namespace coursegate::web_gateway
