#include "handlers/catalog/video_remedies.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "handlers/catalog/access_loss_confirmation.hpp"
#include "handlers/catalog/boomstream_lookup.hpp"
#include "handlers/catalog/lessons_tab.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/video_holders.hpp"

#include <algorithm>
#include <limits>

namespace coursegate::web_gateway {
namespace {

// After a crash between the call and the commit, the video's next check finds it in the subscription.
async::task<void> add_to_subscription(gateway& app, const actor& by, const media_view& view, std::string code)
{
    const auto video = std::ranges::find(view.media.existing, code, &media_part::boom_media);
    if (video == view.media.existing.end())
        throw site::validation_error("video", msg("This lesson no longer has a video."));
    const auto& subscription = subscription_of(view.media, *video);
    std::optional problem =
        view.api_key ? credential_problem::subscription_not_found : credential_problem::wrong_api_key;
    if (view.api_key && subscription)
        problem = co_await app.checks.boomstream.add_video(*view.api_key, *subscription, code);
    if (problem)
        throw site::validation_error("video", problem_message(*problem));
    co_await app.db.transact(
        [&](db::transaction& tx) { record_added_to_subscription(tx, by, view.course.id, *video); });
}

// The ticked lessons, or else the one in the field `lesson`. Never empty.
std::vector<std::int64_t> named_lessons(form& sent)
{
    std::vector<std::int64_t> out;
    for (const auto& id : sent.checked_boxes("lesson_"))
        out.push_back(site::validate_number(id, "lesson", 1, std::numeric_limits<std::int64_t>::max()));
    return out.empty() ? std::vector{sent.id("lesson")} : out;
}

access_loss_question move_question(const page_translator& tr, int students, std::string back_path)
{
    return {students, tr.text(msg("Move the video to a lesson that students have already earned?")),
        tr.plural(msg("{n} more student will get this video, and will keep it even if you move it back."),
            msg("{n} more students will get this video, and will keep it even if you move it back."),
            students),
        tr.text(msg("Move video")), std::move(back_path)};
}

} // namespace

async::task<http::response> video_remedy_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto course_id = path_id(request, "course_id");
    require_can_edit(viewer, course_id);
    auto submitted = submitted_form(request, form::signed_in_limits);
    const auto action = site::validate_one_of(
        submitted.text("action"), "action", {"add_to_subscription", "move", "needs_no_video"});
    const bool adds = action == "add_to_subscription", moves = action == "move";
    const auto video = adds ? submitted.text("video") : std::string();
    const auto lessons = adds ? std::vector<std::int64_t>{0} : named_lessons(submitted);
    const auto lesson_id = lessons.front();
    const auto target_id = moves ? submitted.id("to_lesson") : 0;
    const int confirmed = moves ? read_confirmed_loss(submitted) : 0;
    submitted.reject_unread_fields();

    const auto view =
        co_await app.db.snapshot([&](db::transaction& tx) { return read_media_view(tx, app, course_id); });
    const auto by = viewer.as_actor(request);
    int gaining = 0;
    auto save = [&](db::transaction& tx) {
        if (!moves)
            return mark_as_needing_no_video(tx, by, course_id, lessons);
        gaining = count_students_gaining_by_move(tx, course_id, lesson_id, target_id);
        if (gaining <= confirmed)
            move_videos(tx, by, view.course, lesson_id, target_id);
    };
    auto remedy = adds ? add_to_subscription(app, by, view, video) : app.db.transact(save);
    auto error = co_await catch_form_error_text(app.pages, viewer, std::move(remedy));
    if (!error.empty())
        co_return co_await render_lessons_tab(app, request, viewer, std::move(error));
    if (gaining > confirmed)
        co_return confirm_access_loss(app, request, viewer, view.course, submitted,
            move_question(
                page_translator(app.pages, viewer), gaining, "/admin/courses/" + std::to_string(course_id)));
    const auto shown = adds
                           ? std::ranges::find(view.media.existing, video, &media_part::boom_media)->lesson_id
                       : moves ? target_id
                               : lesson_id;
    co_return http::response::redirect(path_of_lesson_row(course_id, shown, "videos"));
}

} // namespace coursegate::web_gateway
