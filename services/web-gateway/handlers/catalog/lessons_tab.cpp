#include "handlers/catalog/lessons_tab.hpp"

#include "handlers/catalog/connection_test_pages.hpp"
#include "handlers/catalog/course_pages.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/lesson_table.hpp"
#include "handlers/catalog/setup_checklist.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/people/former_students.hpp"
#include "storage/stepik_progress.hpp"

#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// Everything that the tab shows, as one snapshot saw it.
struct lessons_tab_view
{
    lesson_table_view table;
    std::optional<course_health> sync_health{};
    std::optional<provider_health> provider{};
    int unenrolled = 0;                 // students who have left the course and still have videos
    std::vector<setup_checklist> steps; // of this course, while they are shown
    subscription_status subscription{};
    std::vector<subscription_dependents> dependents{};
    probe_status last_probe{};
};

lessons_tab_view read_lessons_tab(
    db::transaction& tx, const gateway& app, const visitor& viewer, std::int64_t id)
{
    lessons_tab_view view;
    view.table = read_lesson_table(tx, app, id);
    view.sync_health = health_of_course(tx, id);
    view.provider = provider_health_of(tx, id);
    view.unenrolled = count_former_students(tx, std::vector{id})[id];
    view.last_probe = probe_status_of(tx, id);
    view.steps = load_setup_checklists(tx, {id}, viewer.user_id);
    view.subscription = subscription_status_of(tx, id);
    view.dependents = list_subscription_dependents(tx, id);
    return view;
}

std::string missing_subscription_text(const page_translator& tr, const std::string& code)
{
    return tr.text(
        msg("Subscription {code} no longer exists in Boomstream, so the videos in it do not play."),
        {{"code", code}});
}

std::string_view subscription_dependents_text(const lessons_tab_view& view, const std::string& code)
{
    if (const auto found = std::ranges::find(view.dependents, code, &subscription_dependents::code);
        found != view.dependents.end())
    {
        if (found->has_free_lessons)
            return msg("Visitors watch free lessons through it. Keep it in Boomstream.");
        if (found->has_other_courses)
            return msg("Another course uses it. Keep it in Boomstream.");
        if (found->has_students)
            return msg("Students still watch videos through it. Keep it in Boomstream.");
    }
    return msg("Not used by any lesson.");
}

std::string subscription_usage_text(
    const page_translator& tr, const lessons_tab_view& view, const subscription_use& usage)
{
    const auto lessons = static_cast<std::int64_t>(usage.lessons.size());
    if (std::ranges::count(view.table.missing_subscriptions, usage.code) > 0)
        return missing_subscription_text(tr, usage.code);
    if (lessons == 0)
        return tr.text(subscription_dependents_text(view, usage.code));
    if (!usage.kind)
        return tr.text(msg("The subscription type is unknown, so its videos cannot be unlocked."));
    if (usage.exposed_lesson_count > 0)
        return tr.plural(
            msg("One code unlocks all its videos in Boomstream ({n} lesson). Only the player on this site "
                "keeps a lesson locked until it is passed."),
            msg("One code unlocks all its videos in Boomstream ({n} lessons). Only the player on this site "
                "keeps a lesson locked until it is passed."),
            usage.exposed_lesson_count);
    return tr.text(usage.kind == subscription_type::single
                       ? msg("Each student has a separate code for each video.")
                       : msg("Used by one lesson, so its code unlocks nothing else."));
}

nlohmann::json subscriptions_json(const page_translator& tr, const lessons_tab_view& view)
{
    auto out = nlohmann::json::array();
    for (const auto& usage : subscription_uses(view.table.media)) {
        nlohmann::json item;
        item["code"] = usage.code;
        const auto known = usage.kind == subscription_type::single ? msg("one video per code")
                                                                   : msg("one code for all videos");
        item["kind"] = tr.text(usage.kind ? known : msg("type unknown"));
        item["is_default"] = usage.is_default;
        item["lessons"] = usage.lessons.empty() ? ""
                                                : tr.plural(msg("{n} lesson"), msg("{n} lessons"),
                                                      static_cast<std::int64_t>(usage.lessons.size()));
        item["sentence"] = subscription_usage_text(tr, view, usage);
        out.push_back(std::move(item));
    }
    return out;
}

void add_course_notices(
    nlohmann::json& data, const gateway& app, const visitor& viewer, const lessons_tab_view& view)
{
    const page_translator tr(app.pages, viewer);
    const auto id = view.table.course.id;
    if (view.unenrolled > 0 && rights_of(viewer, right::students).can_view(id))
        data["former_students"] = {
            {"sentence", unenrolled_summary(tr, view.unenrolled)}, {"path", unenrolled_page_path(id)}};
    data["problems"] = connection_problems(
        tr, view.table.course.state == course_state::paused ? std::nullopt : view.sync_health, view.provider);
    for (const auto& code : view.table.missing_subscriptions)
        data["problems"].push_back(missing_subscription_text(tr, code));
    if (view.sync_health && view.sync_health->grade_book_plan)
        data["student_tokens"] = {{"plan", *view.sync_health->grade_book_plan}, {"address", app.urls.site},
            {"has_sign_in", app.urls.has_stepik_sign_in}};
    if (!view.steps.empty() && rights_of(viewer, right::owner).can_edit(id))
        data["first_steps"] =
            setup_checklist_json(tr, app, view.table.course, view.steps.front(), view.sync_health);
    else if (view.subscription.needs_attention() &&
             rights_of(viewer, right::course).can_view(id)) // hiding the checklist does not hide this
        data["exposed"] = subscription_summary(tr, view.subscription);
    if (data["first_steps"].is_null() && !view.last_probe.summary.is_good() &&
        rights_of(viewer, right::owner).can_view(id))
        data["failed_probe"] = probe_status_text(tr, view.last_probe);
}

std::string_view lessons_tab_message(const std::string& done)
{
    if (done == "videos")
        return msg("Videos saved.");
    if (done == "resumed")
        return msg("Course resumed. Lessons that were passed in the meantime will unlock.");
    if (done == "dates")
        return msg("Dates saved.");
    if (done == "rule")
        return msg("Rule saved.");
    return done.starts_with("connected") ? msg("API keys saved.") : msg("Saved.");
}

} // namespace

async::task<http::response> render_lessons_tab(
    gateway& app, http::request& request, const visitor& viewer, std::string error)
{
    const auto id = path_id(request, "course_id");
    require_can_view(viewer, id);
    query_reader query(request);
    const lesson_table_query table_query{query.id("lesson").value_or(0), query.text("show") == "problems"};
    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_lessons_tab(tx, app, viewer, id); });
    const page_translator tr(app.pages, viewer);
    auto data = course_header_json(app, view.table.course, view.table.summary, "lessons", viewer);
    data["form_error"] = error;
    if (const auto done = query.text("done")) {
        data["done"] = tr.text(lessons_tab_message(*done));
        if (*done == "connected_noted")
            data["note"] = tr.text(problem_message(credential_problem::learners_not_visible));
    }
    add_course_notices(data, app, viewer, view);
    if (!view.table.media.structure.empty())
        data["lesson_table"] = lesson_table_json(tr, view.table, table_query);
    data["live_path"] = table_query.path_in(id);
    data["site_url"] = app.urls.site;
    data["has_api_key"] = view.table.api_key.has_value();
    data["may_make_free"] = rights_of(viewer, right::free_access).can_edit(id);
    data["subscriptions"] = subscriptions_json(tr, view);
    data["has_subscriptions"] = !data["subscriptions"].empty();
    co_return render_admin_page(
        app, viewer, courses_path, "admin_course", std::move(data), error.empty() ? 200 : 422);
}

async::task<http::response> lessons_tab_page(gateway& app, http::request& request, const visitor& viewer)
{
    return render_lessons_tab(app, request, viewer, "");
}

} // namespace coursegate::web_gateway
