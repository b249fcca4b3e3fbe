#include "handlers/student/stalled_player.hpp"

#include "handlers/student/lesson_lookup.hpp"
#include "handlers/student/mini_app_auth.hpp"
#include "storage/access_grants.hpp"
#include "storage/catalog/player_statuses.hpp"
#include "storage/operations/boomstream_buyers.hpp"
#include "storage/student/playback_attempts.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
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
    std::optional<found_lesson> lesson{};
};

// A crash before COMMIT stores nothing, and the page asks again. After COMMIT the request is stored, and a
// retry finds it. Nullopt: the link does not exist, or was not used.
std::optional<stall_diagnosis> diagnose_stall(
    db::transaction& tx, const visitor& who, const actor& by, const std::string& id_hash, bool is_automatic)
{
    const auto link = find_play_link(tx, who.session_id, id_hash);
    if (!link || !link->is_used)
        return std::nullopt;
    if (is_automatic && load_player_status(tx, link->course_id) == player_status::silent)
        return stall_diagnosis{};
    const auto request_id =
        request_playback_repair(tx, by, who.user_id, link->course_id, link->lesson_id, is_automatic);
    if (!is_automatic)
        record_lookup_request(tx, link->link_id, request_id);
    const auto repair = find_buyer_request(tx, request_id);
    if (!repair || repair->state == request_state::pending)
        return stall_diagnosis{.is_pending = true};
    stall_diagnosis out;
    out.is_unconfirmed =
        !is_automatic && repair->state == request_state::refused; // an automatic repair may still be queued
    out.is_at_device_limit =
        is_at_device_limit(tx, who.user_id, link->course_id, link->lesson_id, link->part);
    out.fails_for_others = is_playback_failing(tx, *link);
    out.has_stalled_before = has_stalled_before(tx, *link);
    const auto view = read_student_snapshot(tx, who.user_id);
    for (const auto& c : view.courses)
        if (c.course.id == link->course_id)
            out.lesson = find_lesson(view, c, link->lesson_id);
    return out;
}

courses::access_explanation explanation_of(
    const texts::localizer& tr, std::string_view sentence, std::string_view action)
{
    courses::access_explanation out;
    out.sentence = tr.text(sentence);
    out.action = tr.text(action);
    return out;
}

std::optional<courses::access_explanation> explain_known_cause(
    const texts::localizer& tr, const stall_diagnosis& found)
{
    if (!found.lesson)
        return std::nullopt;
    const auto format_day = [&](base::time_point day) { return tr.format_day(day); };
    if (found.lesson->at != stage::open)
        return explain_access(tr, found.lesson->t, found.lesson->at, format_day);
    if (found.is_at_device_limit)
        return courses::explain_device_limit(tr, found.lesson->t.lesson.name());
    // A replaced video has no status. If it cannot be repaired, the student waits for its replacement.
    if (found.is_unconfirmed || found.has_stalled_before) {
        auto trail = found.lesson->t;
        for (auto& part : trail.media)
            part.previous_videos.clear();
        if (stage_of(trail) == stage::video_unavailable)
            return explain_access(tr, trail, stage::video_unavailable, format_day);
    }
    if (found.is_unconfirmed)
        return explanation_of(tr, texts::say("Boomstream has not confirmed your access yet. We keep trying."),
            texts::say("Try again in a few minutes."));
    if (found.fails_for_others)
        return explanation_of(tr, texts::say("Other students could not start the player either."),
            texts::say("No action is needed. The author can see this problem."));
    return std::nullopt;
}

// The browser is named only when a repair has not helped.
courses::access_explanation suggest_remedy(const texts::localizer& tr, const stall_diagnosis& found)
{
    return explanation_of(tr, texts::say("You have access to this video."),
        found.has_stalled_before
            ? texts::say(
                  "Open it in a new window. If that does not help, try another browser or disable your ad blocker.")
            : texts::say("We have renewed it with Boomstream, so please try again."));
}

async::task<http::response> respond_to_stall(gateway& g, http::request& request)
{
    const auto id_hash = base::sha256(request.path_parameters.at("secret_id"));
    const auto who = co_await (
        request.path.starts_with("/app/") ? find_app_visitor_of_link(g, id_hash) : find_visitor(g, request));
    if (!who)
        co_return http::response::text(404, "");
    const bool is_automatic = http::query::parse(request.body).get("automatic") == "1";
    const auto by = who->as_actor(request);
    const auto found = co_await g.db.transact(
        [&](db::transaction& tx) { return diagnose_stall(tx, *who, by, id_hash, is_automatic); });
    if (!found)
        co_return http::response::text(404, "");
    if (found->is_pending)
        co_return http::response::json(202, nlohmann::json::object());
    const texts::localizer tr(g.pages.translations(), reader_of(*who));
    const auto cause = explain_known_cause(tr, *found);
    const auto shown =
        cause.value_or(is_automatic ? courses::access_explanation{} : suggest_remedy(tr, *found));
    co_return http::response::json(
        200, {{"sentence", shown.sentence}, {"action", shown.action}, {"is_failure", cause.has_value()},
                 {"lacks_devices", found->is_at_device_limit}});
}

} // namespace

async::task<http::response> stalled_player_route(gateway& g, http::request& request)
{
    auto out = http::response::text(503, "");
    try {
        out = co_await respond_to_stall(g, request);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    out.headers.set("Cache-Control", "no-store");
    co_return out;
}

} // namespace coursegate::web_gateway
