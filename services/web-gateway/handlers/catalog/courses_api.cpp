#include "handlers/catalog/courses_api.hpp"

#include "domain/catalog/author_contact.hpp"
#include "domain/catalog/rule_validation.hpp"
#include "domain/errors.hpp"
#include "handlers/catalog/connect_course.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/key_change.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/media.hpp"
#include "storage/lifecycle/course_copies.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <map>
#include <set>

namespace coursegate::web_gateway {
namespace {

course_settings parse_course_settings(body_reader body, const http::request& request)
{
    course_settings desired;
    desired.id = path_id(request, "course_id");
    if (const auto title = body.optional_text("title"))
        desired.title = validate_line(*title, "title", 200);
    desired.state = body.optional_choice<course_state>("state");
    if (const auto id = body.optional_text("stepik_client_id"))
        desired.stepik_client_id = validate_key(*id, "stepik_client_id");
    if (const auto secret = body.optional_text("stepik_client_secret"))
        desired.stepik_client_secret = base::secret(validate_key(*secret, "stepik_client_secret"));
    if (const auto key = body.nullable_text("boomstream_api_key")) {
        desired.boomstream_api_key.emplace();
        if (*key)
            *desired.boomstream_api_key = base::secret(validate_key(**key, "boomstream_api_key"));
    }
    if (const auto code = body.nullable_text("default_subscription")) {
        desired.default_subscription.emplace();
        if (*code)
            *desired.default_subscription = validate_subscription_code(**code, "default_subscription");
    }
    if (const auto until = body.nullable_text("access_until")) {
        desired.access_until.emplace();
        if (*until)
            *desired.access_until = validate_time(**until, "access_until");
    }
    if (const auto seconds = body.nullable_integer("sweep_interval_seconds")) {
        desired.sweep_interval_seconds.emplace();
        if (*seconds)
            *desired.sweep_interval_seconds =
                static_cast<int>(validate_range(**seconds, "sweep_interval_seconds", 10, 86400));
    }
    if (const auto contact = body.nullable_text("contact"))
        desired.contact = validate_contact(contact->value_or(""), "contact");
    desired.unlock_on_review = body.optional_flag("unlock_on_review");
    if (const auto people = body.optional_integer("students_losing_access"))
        desired.students_losing_access = validate_range(*people, "students_losing_access", 0, INT32_MAX);
    body.reject_unread_fields();
    return desired;
}

// Everything of one course, as one transaction saw it.
struct course_resource
{
    web_gateway::course course;
    media_catalog media;
    std::vector<access_rule> rules;
    std::optional<course_health> sync_health;
    std::optional<provider_health> provider;
};

nlohmann::json lessons_by_module(const course_resource& resource)
{
    std::map<std::int64_t, nlohmann::json> media;
    for (const auto& m : resource.media.existing)
        media.try_emplace(m.lesson_id, nlohmann::json::array()).first->second.push_back(json_of(m));

    auto modules = nlohmann::json::array();
    for (const auto& lesson :
        resource.media.structure) // in course order: a module's lessons follow each other
    {
        if (modules.empty() || modules.back()["module_id"] != lesson.module_id) {
            modules.push_back({{"module_id", lesson.module_id}, {"title", lesson.module_title},
                {"position", lesson.module_position}, {"unlock_not_before", json_of(lesson.module_date)},
                {"lessons", nlohmann::json::array()}});
        }
        auto entry = json_of(lesson);
        const auto parts = media.find(lesson.id);
        entry["media"] = parts == media.end() ? nlohmann::json::array() : parts->second;
        entry["rule"] = json_of(rule_for(lesson, resource.rules));
        entry["unlock_not_before"] = json_of(lesson.not_before());
        modules.back()["lessons"].push_back(std::move(entry));
    }
    return modules;
}

nlohmann::json lesson_summary_json(const lesson& lesson)
{
    return {{"lesson_id", lesson.id}, {"title", lesson.title}, {"module_title", lesson.module_title}};
}

nlohmann::json course_details_json(const course_resource& resource)
{
    std::set<std::int64_t> with_video;
    for (const auto& m : resource.media.existing)
        with_video.insert(m.lesson_id);
    std::set<std::int64_t> present;
    auto without_video = nlohmann::json::array();
    auto nobody_can_pass = nlohmann::json::array();
    for (const auto& lesson : resource.media.structure) {
        if (lesson.is_removed)
            continue;
        present.insert(lesson.id);
        if (!with_video.contains(lesson.id))
            without_video.push_back(lesson_summary_json(lesson));
        if (lesson.gradable_steps == 0) {
            auto entry = lesson_summary_json(lesson);
            entry["rule"] = json_of(rule_for(lesson, resource.rules));
            nobody_can_pass.push_back(std::move(entry));
        }
    }
    auto without_lesson = nlohmann::json::array();
    for (const auto& m : resource.media.existing)
        if (!present.contains(m.lesson_id))
            without_lesson.push_back(json_of(m));

    auto out = json_of(resource.course);
    out["is_structure_synced"] = !resource.media.structure.empty();
    out["modules"] = lessons_by_module(resource);
    out["lessons_without_video"] = std::move(without_video);
    out["videos_without_lesson"] = std::move(without_lesson);
    out["lessons_nobody_can_pass"] = std::move(nobody_can_pass);
    out["subscriptions"] = json_of(subscription_uses(resource.media));
    out["rules"] = nlohmann::json::array();
    for (const auto& r : resource.rules)
        out["rules"].push_back(json_of(r));
    out["health"] = json_of(resource.sync_health);
    out["provider"] = json_of(resource.provider, resource.course);
    return out;
}

nlohmann::json key_update_json(const key_update& update)
{
    nlohmann::json out{{"course_id", update.holder.course_id},
        {"provider", base::name_of(update.holder.provider)}, {"is_changed", !update.problem}};
    if (update.problem) {
        out["problem"] = to_string(*update.problem);
        out["sentence"] = problem_message(*update.problem);
    }
    return out;
}

} // namespace

async::task<http::response> list_courses_route(gateway& app, api_call& call)
{
    query_reader query(call.request);
    const auto after = query.id("cursor").value_or(0); // the last course's id
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto out = co_await app.db.transact([&](db::transaction& tx) {
        const auto stepik_health = health_of_courses(tx);
        const auto provider = provider_health_of_courses(tx);
        nlohmann::json result;
        auto& courses = result["courses"] = nlohmann::json::array();
        result["next_cursor"] = nullptr;
        for (const auto& course : list_courses(tx)) { // sorted by id; there are not many
            if (course.id <= after || !call.staff.rights.can_view(course.id))
                continue;
            if (courses.size() == static_cast<std::size_t>(limit)) {
                result["next_cursor"] = std::to_string(courses.back()["course_id"].get<std::int64_t>());
                break;
            }
            const auto sync_health = stepik_health.find(course.id);
            const auto provider_state = provider.find(course.id);
            auto entry = json_of(course);
            entry["health"] = json_of(
                sync_health == stepik_health.end() ? std::nullopt : std::optional(sync_health->second));
            entry["provider"] = json_of(
                provider_state == provider.end() ? std::nullopt : std::optional(provider_state->second),
                course);
            courses.push_back(std::move(entry));
        }
        return result;
    });
    co_return http::response::json(200, out);
}

async::task<http::response> get_course_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto out = co_await app.db.transact([&](db::transaction& tx) {
        course_resource resource;
        resource.course = require_course(tx, id, "course_id");
        resource.media = load_media_catalog(tx, resource.course);
        resource.rules = load_access_rules(tx, id);
        resource.sync_health = health_of_course(tx, id);
        resource.provider = provider_health_of(tx, id);
        return course_details_json(resource);
    });
    co_return http::response::json(200, out);
}

async::task<http::response> request_sweep_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        request_sweep(tx, call.by, id);
        return json_response(202, {{"poll_path", "/v1/courses/" + std::to_string(id) +
                                                     "/sweeps?since=" + base::to_iso8601(base::now())}});
    });
}

async::task<http::response> sweep_status_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader query(call.request);
    const auto since = validate_time(query.required_text("since"), "since");
    query.reject_unread_fields();
    const auto health = co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, id, "course_id");
        return health_of_course(tx, id).value_or(course_health{});
    });
    nlohmann::json out;
    const bool is_done = health.last_good_sweep_at && *health.last_good_sweep_at > since;
    out["state"] = json_of(is_done ? request_state::done : request_state::running);
    out["finished_at"] = json_of(health.last_good_sweep_at);
    out["students"] = health.students;
    out["pages_done"] = health.pages_done;
    out["pages_expected"] = health.pages_expected;
    out["problems"] = json_of(std::optional(health))["problems"];
    co_return http::response::json(200, out);
}

async::task<http::response> verify_credentials_route(gateway& app, api_call& call)
{
    const auto desired = parse_course_settings(body_reader(call.request), call.request);
    const auto verification = co_await verify_course_settings(app, desired);
    nlohmann::json out;
    out["is_valid"] = may_be_saved(verification.problems, /*is_confirmed=*/false);
    out["title"] = verification.title;
    out["problems"] = nlohmann::json::array();
    for (const auto problem : verification.problems) {
        nlohmann::json item;
        item["problem"] = to_string(problem);
        item["sentence"] = problem_message(problem);
        out["problems"].push_back(std::move(item));
    }
    co_return http::response::json(200, out);
}

async::task<http::response> put_course_route(gateway& app, api_call& call)
{
    body_reader body(call.request);
    const bool dry_run = body.optional_flag("dry_run").value_or(false);
    const auto copy_from = body.optional_integer("copy_from");
    const bool may_drop_paywall = body.optional_flag("copy_without_paywall").value_or(false);
    const auto first_unlock_date = body.optional_text("first_unlock_date");
    if (first_unlock_date && !copy_from)
        throw invalid("first_unlock_date", "Only a copy has a first unlock date. Send it with copy_from.");
    const auto desired = parse_course_settings(std::move(body), call.request);
    const bool has_keys = desired.stepik_client_id || desired.stepik_client_secret ||
                          desired.boomstream_api_key || desired.default_subscription || copy_from;
    if (has_keys && !rights_of(call.viewer, right::owner).can_edit(desired.id))
        throw request_error(
            error_kind::forbidden, slug::forbidden, "Only the author can change the API keys of a course.");
    if (copy_from)
        require_can_edit(rights_of(call.viewer, right::owner), *copy_from, "copy_from");
    const auto source = credentials_source(desired, app.environment_course);
    auto updates = co_await verify_key_updates(app, call.viewer, desired, /*verifies_own_course=*/true);
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        if (!dry_run)
            save_key_updates(tx, app, call.viewer, call.by, desired.id, updates);
        const auto saved = put_course(tx, app.keys, call.by,
            copy_from ? with_copied_settings(tx, app.keys, call.by, *copy_from, desired) : desired, source,
            dry_run);
        if (copy_from && !dry_run)
            start_course_copy(tx, call.by, *copy_from, saved.course, saved.created, may_drop_paywall,
                first_unlock_date.value_or(""));
        auto out = json_of(saved.course);
        for (const auto& update : updates)
            out["other_courses"].push_back(key_update_json(update));
        if (dry_run) {
            out["students_losing_access"] = saved.students_losing_access;
            out["students_outlasting"] = nlohmann::json::array();
            for (const auto& student : saved.students_outlasting)
                out["students_outlasting"].push_back(
                    {{"user_id", json_of(student.user_id)}, {"access_until", json_of(student.access_until)}});
        }
        return json_response(saved.created && !dry_run ? 201 : 200, out);
    });
}

} // namespace coursegate::web_gateway
