#include "handlers/catalog/free_lesson_pages.hpp"

#include "domain/catalog/subscription_change.hpp"
#include "handlers/catalog/access_loss_confirmation.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/rule_impact.hpp"
#include "storage/catalog/video_holders.hpp"

#include "coursegate/courses/syllabus.hpp"
#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_free_lessons = 1000;

std::string free_video_problem_text(const page_translator& tr, const free_video_problem& problem)
{
    static constexpr std::array<std::pair<std::string_view, std::string_view>, 6> explanations{{
        {"not_listed", msg("No subscription with this code was found in the project of this API key.")},
        {"not_single",
            msg("This is a “group” subscription, where one code unlocks all videos. Use a “single” "
                "subscription.")},
        {"device_ban",
            msg("This subscription blocks viewing on multiple devices at once, so visitors would interrupt "
                "each other. Disable that restriction in Boomstream.")},
        {"video_missing", msg("Video not found in this Boomstream subscription.")},
        {"buyer_missing", msg("Boomstream did not save the visitor access code.")},
        {"devices_limited",
            msg("Boomstream limits the number of visitor devices. Increase the number of activations in "
                "this subscription.")},
    }};
    for (const auto& [name, explanation] : explanations)
        if (problem.problem == name)
            return tr.text(explanation);
    return translate(tr, faults::describe_boomstream_error(problem.detail));
}

nlohmann::json free_lessons_json(const free_lesson_status& status)
{
    nlohmann::json out;
    out["subscription_code"] = json_of(status.subscription_code);
    out["free_lessons"] = status.ticked;
    out["playable_lesson_ids"] = status.playing;
    out["problems"] = nlohmann::json::array();
    for (const auto& p : status.problems)
        out["problems"].push_back({{"lesson_id", p.lesson_id}, {"boom_media", p.boom_media},
            {"problem", p.problem}, {"detail", p.detail}});
    return out;
}

// `entered` is the subscription code of a form that was rejected with `error`.
async::task<http::response> render_free_lesson_form(
    gateway& app, const http::request& request, const visitor& viewer, std::string entered, std::string error)
{
    const auto id = path_id(request, "course_id");
    free_lesson_status status;
    const auto view = co_await app.db.snapshot([&](db::transaction& tx) {
        auto loaded = read_media_view(tx, app, id);
        status = free_lesson_status_of(tx, id);
        return loaded;
    });
    const auto& lesson = require_course_lesson(view, path_id(request, "lesson_id"));
    const page_translator tr(app.pages, viewer);
    auto data = lesson_header_json(app, view.course, view.summary, lesson, viewer);
    data["may_change"] = rights_of(viewer, right::free_access).can_edit(id);
    data["subscription_code"] = error.empty() ? status.subscription_code.value_or("") : entered;
    data["form_error"] = error;
    if (request.query.get("done"))
        data["done"] = tr.text(msg("Saved."));
    const auto& code = status.subscription_code;
    data["asks_for_subscription"] = !error.empty() || !status.problems.empty() ||
                                    (code ? !view.media.created_subscriptions.contains(*code)
                                          : !status.ticked.empty() && !status.is_subscription_pending);
    if (std::ranges::binary_search(status.ticked, lesson.id))
        data["free"] = {{"blocker", free_lesson_blocker(tr, view, status, lesson)},
            {"plays", std::ranges::binary_search(status.playing, lesson.id)}};
    co_return render_admin_page(
        app, viewer, "/admin/courses", "course_lesson_free", std::move(data), error.empty() ? 200 : 422);
}

access_loss_question free_lesson_end_question(
    const page_translator& tr, int students, const std::string& back_path)
{
    return {students, tr.text(msg("Stop offering this lesson for free?")),
        tr.plural(msg("Visitors will lose the video, and so will {n} student who has not unlocked it."),
            msg("Visitors will lose the video, and so will {n} students who have not unlocked it."),
            students),
        tr.text(msg("Stop offering for free")), back_path};
}

// A free lesson ignores its unlock date. Counts the students who wait only for that date, and so would unlock the
// lesson permanently.
int count_students_gaining_if_free(db::transaction& tx, const course& course, std::int64_t lesson_id)
{
    const auto media = load_media_catalog(tx, course);
    auto lessons = media.structure;
    const auto freed = std::ranges::find(lessons, lesson_id, &lesson::id);
    if (freed == lessons.end() || freed->not_before() <= base::now())
        return 0;
    freed->is_free = true;
    const auto rules = load_access_rules(tx, course.id);
    return compute_rule_impact(
        tx, course, media, rules, rules, /*sees_everybody=*/false, /*limit=*/0, &lessons)
        .people_count;
}

access_loss_question early_free_lesson_question(
    const page_translator& tr, int students, const std::string& back_path)
{
    return {students, tr.text(msg("Make this lesson free before its unlock date?")),
        tr.plural(
            msg("{n} student who is waiting for that date will get the video now, and will keep it even if the lesson stops being free."),
            msg("{n} students who are waiting for that date will get the video now, and will keep it even if the lesson stops being free."),
            students),
        tr.text(msg("Make free")), back_path};
}

} // namespace

std::string free_lesson_blocker(
    const page_translator& tr, const media_view& view, const free_lesson_status& status, const lesson& lesson)
{
    if (std::ranges::find(view.media.existing, lesson.id, &media_part::lesson_id) ==
        view.media.existing.end())
        return tr.text(msg("The lesson has no video yet."));
    if (!view.course.has_boomstream_key)
        return tr.text(msg("The Boomstream API key is missing"));
    if (view.course.state == course_state::paused || view.course.has_ended(base::now()))
        return tr.text(msg("The course is paused, or access to it has expired."));
    const auto& code = status.subscription_code;
    if (!code)
        return status.is_subscription_pending
                   ? std::string()
                   : tr.text(msg("We could not create a subscription for visitors in Boomstream."));
    if (const auto obstacle = free_subscription_error(view.media, *code); !obstacle.empty())
        return tr.text(obstacle);
    if (!type_of_subscription(view.media, *code))
        return tr.text(
            msg("Boomstream has not reported the subscription type yet. If this persists, check the code "
                "or select the type under “Subscription”."));
    const auto problem = std::ranges::find(status.problems, lesson.id, &free_video_problem::lesson_id);
    return problem == status.problems.end() ? std::string() : free_video_problem_text(tr, *problem);
}

async::task<http::response> free_lesson_settings_page(
    gateway& app, http::request& request, const visitor& viewer)
{
    require_can_view(viewer, path_id(request, "course_id"));
    co_return co_await render_free_lesson_form(app, request, viewer, "", "");
}

// One transaction: a crash before COMMIT changes nothing. Sending the form again leaves the same lessons free.
async::task<http::response> free_lesson_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    const auto lesson_id = path_id(request, "lesson_id");
    auto submitted = submitted_form(request);
    const bool is_free = submitted.text("free") == "on";
    const auto entered = submitted.text_or("subscription_code", "");
    const int confirmed = read_confirmed_loss(submitted);
    submitted.reject_unread_fields();
    course edited;
    int affected = 0;
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
            std::optional<std::string> code;
            if (is_free && !entered.empty())
                code = validate_subscription_code(entered, "subscription_code");
            edited = require_course(tx, id, "course");
            lock_course(tx, id);
            auto lessons = free_lesson_status_of(tx, id).ticked;
            if (const bool was_free = std::erase(lessons, lesson_id) > 0; was_free != is_free)
                affected = is_free ? count_students_gaining_if_free(tx, edited, lesson_id)
                                   : count_free_viewers(tx, id, lesson_id);
            if (affected > confirmed)
                return;
            if (is_free)
                lessons.push_back(lesson_id);
            put_free_lessons(tx, by, id, lessons, code, "lesson");
        }));
    if (affected > confirmed) {
        const auto question = is_free ? early_free_lesson_question : free_lesson_end_question;
        co_return confirm_access_loss(app, request, viewer, edited, submitted,
            question(page_translator(app.pages, viewer), affected, request.path));
    }
    if (!error.empty())
        co_return co_await render_free_lesson_form(app, request, viewer, entered, error);
    co_return http::response::redirect(
        is_free ? request.path + "?done=saved" : path_of_lesson_row(id, lesson_id, "saved"));
}

async::task<http::response> free_lessons_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    query_reader(call.request).reject_unread_fields();
    const auto status = co_await app.db.snapshot([&](db::transaction& tx) {
        require_course(tx, id, "course_id");
        return free_lesson_status_of(tx, id);
    });
    co_return http::response::json(200, free_lessons_json(status));
}

async::task<http::response> put_free_lessons_route(gateway& app, api_call& call)
{
    const auto id = path_id(call.request, "course_id");
    body_reader body(call.request);
    std::vector<std::int64_t> lessons;
    for (auto& row : body.objects("lessons", max_free_lessons)) {
        lessons.push_back(validate_id(row.integer("lesson_id"), row.field_path("lesson_id")));
        row.reject_unread_fields();
    }
    const auto code = body.optional_text("subscription_code", validate_subscription_code);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        put_free_lessons(tx, call.by, id, lessons, code, "lessons");
        return json_response(200, free_lessons_json(free_lesson_status_of(tx, id)));
    });
}

} // namespace coursegate::web_gateway
