#include "handlers/student/stalled_player.hpp"

#include "domain/student/playback_access.hpp"
#include "handlers/student/lesson_lookup.hpp"
#include "handlers/student/mini_app_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/player_statuses.hpp"
#include "storage/operations/boomstream_buyers.hpp"
#include "storage/student/playback_attempts.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/courses/access_explanation.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

struct stall_diagnosis
{
    bool is_pending = false;     // boomstream-grant has not finished the repair
    bool is_unconfirmed = false; // Boomstream did not confirm the repair that the student asked for
    bool is_at_device_limit = false;
    bool fails_for_others = false;
    bool has_stalled_before = false;
    int part = 1;
    std::optional<found_lesson> lesson{};
};

// A crash before COMMIT stores nothing, and the page asks again. After COMMIT the request is stored, and a
// retry finds it. Nullopt: the link does not exist, or was not used.
std::optional<stall_diagnosis> diagnose_stall(db::transaction& tx, const visitor& viewer, const actor& by,
    const std::string& id_hash, bool is_automatic)
{
    const auto link = find_play_link(tx, viewer.session_id, id_hash);
    if (!link || !link->is_used)
        return std::nullopt;
    const bool is_repeated = has_stalled_before(tx, *link);
    if (is_automatic && !is_repeated && load_player_status(tx, link->course_id) == player_status::silent)
        return stall_diagnosis{};
    const auto request_id =
        request_playback_repair(tx, by, viewer.user_id, link->course_id, link->lesson_id, is_automatic);
    if (!is_automatic)
        record_lookup_request(tx, link->link_id, request_id);
    const auto repair = find_buyer_request(tx, request_id);
    if (!repair || repair->state == request_state::pending)
        return stall_diagnosis{.is_pending = true};
    stall_diagnosis out;
    // An automatic repair may still be queued.
    out.is_unconfirmed = (!is_automatic || is_repeated) && repair->state == request_state::refused;
    out.is_at_device_limit =
        is_at_device_limit(tx, viewer.user_id, link->course_id, link->lesson_id, link->part);
    out.fails_for_others = is_playback_failing(tx, *link);
    out.has_stalled_before = is_repeated;
    out.part = link->part;
    out.lesson = find_lesson(read_student_snapshot(tx, viewer.user_id), link->course_id, link->lesson_id);
    return out;
}

BOOST_DEFINE_ENUM_CLASS(stall_remedy, retry, window, contact)

struct stall_advice
{
    std::string sentence;
    stall_remedy remedy = stall_remedy::retry;
};

std::optional<stall_advice> explain_known_cause(const texts::localizer& tr, const stall_diagnosis& found)
{
    if (!found.lesson)
        return std::nullopt;
    const auto* video = watchable_part(found.lesson->trail, found.part);
    const bool is_broken = video != nullptr && courses::prevents_playback(video->status) &&
                           video->status != courses::video_status::processing;
    const auto explain = [&](const access_trail& trail, stage current_stage) {
        const auto explanation = explain_access(
            tr, trail, current_stage, [&](base::time_point day) { return tr.format_day(day); });
        return stall_advice{explanation.sentence,
            explanation.to_author || is_broken ? stall_remedy::contact : stall_remedy::retry};
    };
    // The lesson's stage may be that of another part.
    if (found.lesson->current_stage != stage::open &&
        (video == nullptr || courses::is_unavailable(found.lesson->trail, *video)))
        return explain(found.lesson->trail, found.lesson->current_stage);
    if (found.is_at_device_limit)
        return stall_advice{
            tr.text(msg(
                "You have reached the device limit, so watch on a device that you have used before, or ask the author to allow more.")),
            stall_remedy::contact};
    // A student may still have the previous video of a replaced part, and that video has no status. If the repair has
    // failed, explain the status of its replacement instead.
    if (video != nullptr && (found.is_unconfirmed || found.has_stalled_before)) {
        auto trail = found.lesson->trail;
        trail.media = {*video};
        trail.media.front().previous_videos.clear();
        if (stage_of(trail) == stage::video_unavailable)
            return explain(trail, stage::video_unavailable);
    }
    if (found.is_unconfirmed)
        return stall_advice{
            tr.text(msg("Boomstream has not confirmed your access yet, so try again in a few minutes."))};
    if (found.fails_for_others)
        return stall_advice{tr.text(msg(
            "Other students could not start the player either, so try again later: the author can see this problem."))};
    return std::nullopt;
}

// The advice when no cause is known. A new window is recommended only after a repair has not helped. The wording allows
// for a video that does play, in a player that sends no reports.
stall_advice suggest_remedy(const texts::localizer& tr, const stall_diagnosis& found)
{
    if (found.has_stalled_before)
        return {tr.text(msg(
                    "You have access to this video, so open it in a new window if it does not start here.")),
            stall_remedy::window};
    return {tr.text(msg("You have access to this video, so try again if it does not start."))};
}

async::task<http::response> respond_to_stall(gateway& app, http::request& request)
{
    const auto id_hash = base::sha256(request.path_parameters.at("secret_id"));
    const auto viewer = request.path.starts_with("/app/") ? co_await find_app_viewer_of_link(app, id_hash)
                                                          : co_await find_viewer(app, request);
    if (!viewer)
        co_return http::response::text(404, "");
    const bool is_automatic = http::query::parse(request.body).get("automatic") == "1";
    const auto by = viewer->as_actor(request);
    const auto found = co_await app.db.transact(
        [&](db::transaction& tx) { return diagnose_stall(tx, *viewer, by, id_hash, is_automatic); });
    if (!found)
        co_return http::response::text(404, "");
    if (found->is_pending)
        co_return http::response::json(202, nlohmann::json::object());
    const texts::localizer tr(app.pages.translations(), reader_of(*viewer));
    const auto cause = explain_known_cause(tr, *found);
    const auto shown = cause.value_or(suggest_remedy(tr, *found));
    co_return http::response::json(
        200, {{"sentence", shown.sentence}, {"remedy", base::name_of(shown.remedy)},
                 {"is_failure", cause.has_value()}, {"lacks_devices", found->is_at_device_limit}});
}

} // namespace

async::task<http::response> stalled_player_route(gateway& app, http::request& request)
{
    auto out = http::response::text(503, "");
    try {
        out = co_await respond_to_stall(app, request);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

} // namespace coursegate::web_gateway
