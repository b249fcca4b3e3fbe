#include "handlers/catalog/setup_checklist.hpp"

#include "handlers/catalog/connection_test_pages.hpp"
#include "handlers/catalog/subscription_pages.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

struct checklist_step
{
    std::string sentence;
    std::string path;
    std::string_view action; // the label of the step's button, until the step is done
    bool is_done = false;
    bool is_begun = false;    // a begun step is less urgent than a step not yet begun
    bool is_critical = false; // shown in red
    std::string consent{};    // if set, the button posts to `path`, and this says what that does
    std::string hint{};
};

checklist_step connection_step(const page_translator& tr, const course& course,
    const std::optional<course_health>& sync_health, const probe_status& test)
{
    const auto keys_path = "/admin/courses/connect?course=" + std::to_string(course.id);
    if (sync_health && sync_health->token_state != stepik_token_state::ok &&
        sync_health->token_state != stepik_token_state::unknown)
        return {tr.text(msg("Stepik rejected the API keys")), keys_path, msg("Check API keys")};
    if (!course.has_boomstream_key)
        return {tr.text(msg("The Boomstream API key is missing")), keys_path, msg("Add API key")};
    checklist_step out{
        probe_status_text(tr, test), "/admin/courses/" + std::to_string(course.id) + "/probe", {}};
    if (test.is_running)
        return out;
    out.is_critical = !test.summary.is_good();
    out.is_done = test.summary.is_passed() || (test.awaits_videos && !out.is_critical);
    out.is_begun = !out.is_critical; // an untested connection holds up no other step
    out.action = msg("Run test");
    out.consent = tr.text(
        msg("The test creates two temporary subscriptions in Boomstream, with two of your videos and a "
            "few test buyers, and then deletes them."));
    return out;
}

checklist_step videos_checklist_step(
    const page_translator& tr, const std::string& path, const setup_checklist& checklist)
{
    checklist_step out;
    out.path = path + "/media/select";
    if (checklist.lessons == 0) {
        out.sentence = tr.text(msg("Videos: syncing lessons from Stepik…"));
        return out;
    }
    out.sentence = tr.text(msg("Videos: added to {n} of {all} lessons"),
        {{"n", tr.number(checklist.with_video)}, {"all", tr.number(checklist.lessons)}});
    out.is_done = checklist.with_video == checklist.lessons;
    out.is_begun = checklist.with_video > 0;
    out.action = msg("Select videos");
    return out;
}

checklist_step subscription_checklist_step(
    const page_translator& tr, const std::string& path, const subscription_status& status)
{
    checklist_step out;
    out.path = path + "/settings#subscription";
    out.sentence = subscription_summary(tr, status);
    out.is_critical = true;
    out.action = status.subscriptions_of_unknown_kind.empty() ? msg("Set up subscription")
                                                              : msg("Select subscription type");
    return out;
}

// We cannot see whether the links are in the lessons on Stepik, so the step is done when a student has opened one.
checklist_step links_checklist_step(
    const page_translator& tr, const std::string& path, const setup_checklist& checklist)
{
    checklist_step out{tr.text(msg("Put the links into your lessons")), path + "#lessons", msg("Show links"),
        checklist.has_used_link};
    out.hint = tr.text(msg(
        "With a link in the Stepik lesson, a video unlocks in seconds. This step is done when a student opens one."));
    return out;
}

// Without sign-in with Stepik, the author has to create the students' accounts.
checklist_step students_checklist_step(const page_translator& tr, const setup_checklist& checklist)
{
    const auto counted = [&](int n) {
        return tr.number(n) + (checklist.students == max_students_counted ? "+" : "");
    };
    checklist_step out;
    out.path = "/admin/students/import";
    out.sentence = checklist.students == 0
                       ? tr.text(msg("Students: none enrolled on Stepik yet"))
                       : tr.text(msg("Students: {n} of {all} can sign in"),
                             {{"n", counted(checklist.with_account)}, {"all", counted(checklist.students)}});
    out.is_done = checklist.with_account > 0;
    out.action = msg("Invite students");
    return out;
}

// In a course without a gradebook, importing students shows nothing: each one has to connect Stepik.
checklist_step connected_students_step(
    const page_translator& tr, const std::string& path, int students, bool has_sign_in)
{
    checklist_step out;
    out.path = path + "#student-tokens";
    out.sentence = has_sign_in
                       ? tr.text(msg("Students who have connected Stepik: {n}"), {{"n", tr.number(students)}})
                       : tr.text(msg("This course requires sign-in with Stepik, which is not set up"));
    out.action = has_sign_in ? msg("Invite students") : msg("View setup instructions");
    out.is_done = has_sign_in && students > 0;
    out.is_critical = !has_sign_in;
    return out;
}

} // namespace

nlohmann::json setup_checklist_json(const page_translator& tr, const gateway& app, const course& course,
    const setup_checklist& steps, const std::optional<course_health>& sync_health)
{
    const auto path = "/admin/courses/" + std::to_string(course.id);
    std::vector<checklist_step> all;
    all.push_back(connection_step(tr, course, sync_health, steps.last_probe));
    all.push_back(videos_checklist_step(tr, path, steps));
    if (steps.subscription.needs_attention())
        all.push_back(subscription_checklist_step(tr, path, steps.subscription));
    all.push_back({tr.text(msg("A video unlocks when its lesson is passed")), path + "/rules", {}, true});
    if (steps.lacks_school_name)
        all.push_back({tr.text(msg("Students see “Coursegate” instead of the name of your school")),
            "/admin/school", msg("Set school name")});
    if (sync_health && sync_health->grade_book_plan)
        all.push_back(connected_students_step(tr, path, steps.students, app.urls.has_stepik_sign_in));
    else if (!app.urls.has_stepik_sign_in)
        all.push_back(students_checklist_step(tr, steps));
    all.push_back(links_checklist_step(tr, path, steps));
    if (!app.urls.telegram_bot.empty())
        all.push_back({tr.text(msg("The bot notifies you when someone needs help")), "/profile/identities",
            msg("Link Telegram"), steps.has_telegram});

    const auto left =
        std::count_if(all.begin(), all.end(), [](const checklist_step& s) { return !s.is_done; });
    if (left == 0)
        return nullptr;
    const auto needs_action = [](const checklist_step& s) { return !s.is_done && !s.action.empty(); };
    auto next = std::find_if(
        all.begin(), all.end(), [&](const checklist_step& s) { return needs_action(s) && !s.is_begun; });
    if (next == all.end())
        next = std::find_if(all.begin(), all.end(), needs_action);

    nlohmann::json out;
    out["course_name"] = course.name();
    out["has_critical_step"] = std::ranges::any_of(all, &checklist_step::is_critical);
    out["course_path"] = path;
    out["steps_left"] = tr.plural(msg("{n} step to go"), msg("{n} steps to go"), left);
    out["steps"] = nlohmann::json::array();
    for (auto step = all.begin(); step != all.end(); ++step) {
        nlohmann::json item;
        item["sentence"] = step->sentence;
        item["path"] = step->path;
        item["is_done"] = step->is_done;
        item["is_critical"] = step->is_critical;
        if (needs_action(*step))
            item["action"] = {{"label", tr.text(step->action)}, {"is_next", step == next},
                {"consent", step->consent}, {"hint", step->hint}};
        out["steps"].push_back(std::move(item));
    }
    return out;
}

// One transaction: a crash before COMMIT changes nothing. Sending the form a second time changes nothing.
async::task<http::response> dismiss_checklist_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_id(request, "course_id");
    require_can_edit(viewer, id);
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        require_course(tx, id, "course");
        dismiss_setup_checklist(tx, by, id);
    });
    co_return http::response::redirect("/admin/courses/" + std::to_string(id));
}

} // namespace coursegate::web_gateway
