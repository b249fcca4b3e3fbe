// The recording's page and API for the staff, and its status for viewers.
#include "handlers/event_header.hpp"
#include "handlers/playback_auth/routes.hpp"
#include "handlers/recording/recording_worker.hpp"
#include "handlers/recording/routes.hpp"
#include "storage/playback_auth/viewing_sessions.hpp"
#include "storage/recording/recordings.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <functional>

namespace coursegate::stage {
namespace {

using texts::msg;
using recording_action = void (*)(db::transaction&, const site::actor&, const stream&);

std::string format_recording_length(int seconds)
{
    return fmt::format("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
}

nlohmann::json disk_space_view(const site::page_translator& tr, const recording& recording)
{
    nlohmann::json out{{"is_paused", recording.is_paused}, {"is_not_set_up", !recording.hours_left},
        {"space_left_text", ""}};
    if (recording.hours_left && !recording.is_paused) {
        out["is_low"] = *recording.hours_left < 3;
        out["space_left_text"] =
            *recording.hours_left == 0
                ? tr.text(msg("The disk has space for less than an hour."))
                : tr.plural(msg("The disk has space for about {n} hour."),
                      msg("The disk has space for about {n} hours."), *recording.hours_left);
    }
    return out;
}

nlohmann::json recording_warnings(const site::page_translator& tr, const recording& recording)
{
    auto out = nlohmann::json::array();
    const auto add = [&](std::string_view singular, std::string_view plural, int count) {
        if (count > 0)
            out.push_back({{"remark", tr.plural(singular, plural, count)}});
    };
    add(msg("{n} empty or damaged stream segment was skipped."),
        msg("{n} empty or damaged stream segments were skipped."), recording.skipped_segment_count);
    add(msg("{n} segment had a different video format and was converted."),
        msg("{n} segments had a different video format and were converted."),
        recording.reencoded_segment_count);
    add(msg("{n} minute of the stream is missing because the disk was full."),
        msg("{n} minutes of the stream are missing because the disk was full."),
        (recording.paused_seconds + 59) / 60);
    return out;
}

void add_lesson_options(
    db::transaction& tx, const stream& stream, const recording& recording, nlohmann::json& data)
{
    const auto lessons = list_lesson_options(tx, stream.course_id);
    data.update({{"may_add_to_lesson", true}, {"lessons", site::json_of(lessons)},
        {"has_lessons", !lessons.empty()},
        {"course_path", "/admin/courses/" + std::to_string(stream.course_id)}, {"lesson", ""},
        {"may_upload", !recording.upload || has_failed(*recording.upload)},
        {"lesson_id", recording.lesson_id.value_or(0)}, {"boom_media", recording.boom_media.value_or("")}});
    data["step"][std::string(recording.upload ? base::name_of(*recording.upload) : "none")] = true;
    for (const auto& lesson : lessons)
        if (lesson.lesson_id == recording.lesson_id)
            data["lesson"] = lesson.title;
}

nlohmann::json recording_page_data(
    db::transaction& tx, const context& ctx, const visitor& viewer, const stream& stream)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto recording = load_recording(tx, stream.show_id, ctx.settings.recording_keep_days);
    nlohmann::json data{{"show_id", base::to_string(stream.show_id)}, {"title", stream.title},
        {"own_path", stream.studio_path() + "/recording"},
        {"viewer_path", stream.is_cancelled ? "" : stream.viewer_page_path()},
        {"is_processing", recording.is_processing()},
        {"may_edit", rights_of(viewer).can_edit(stream.course_id)}, {"disk", disk_space_view(tr, recording)},
        {"length", format_recording_length(recording.seconds)},
        {"megabytes", tr.number((recording.bytes + 999'999) / 1'000'000)},
        {"remarks", recording_warnings(tr, recording)}};
    data["header"] = event_header_data(ctx, viewer, stream, "recording");
    data["recording_state"][std::string(base::name_of(recording.state))] = true;
    data["problem"][std::string(recording.problem ? base::name_of(*recording.problem) : "none")] = true;
    if (recording.watched_until && *recording.watched_until > tr.now())
        data["watched_until"] = tr.format_event_time(*recording.watched_until);
    if (recording.delete_at) {
        data["delete_at"] = tr.format_day(*recording.delete_at);
        if (const auto people = count_recording_audience(tx, stream.show_id); people > 0)
            data["access_loss_warning"] = tr.plural(msg("{n} viewer will lose access to it."),
                msg("{n} viewers will lose access to it."), people);
        const auto extended_until = tr.now() + std::chrono::days(retention_extension_days);
        if (*recording.delete_at < extended_until - std::chrono::days(1))
            data["kept_until"] = tr.format_day(extended_until);
    }
    if (recording.is_ready() && rights_of(viewer, site::right::course).can_edit(stream.course_id))
        add_lesson_options(tx, stream, recording, data);
    return data;
}

async::task<http::response> recording_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        return recording_page_data(tx, ctx, viewer, stream_for_staff_view(tx, viewer, id));
    });
    auto part = ctx.pages.render_content("live_recording", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part);
}

// An edge sends the file, so its bytes never pass through a daemon.
std::string issue_download_url(db::transaction& tx, const context& ctx, const visitor& viewer,
    const site::actor& by, const base::uuid& show_id)
{
    const auto stream = stream_for_staff_view(tx, viewer, show_id);
    const auto recording = load_recording(tx, show_id, /*keep_days=*/0);
    if (!recording.version)
        throw site::not_found("The recording is not ready.");
    if (viewer.user_id.is_nil())
        throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
            "Downloads require a user. Use the API key of a staff member.");
    const auto token = new_viewer_token(ctx, show_id);
    if (issue_playback_token(tx, stream, viewer, {.takes_over = true, .is_download = true}, token,
            /*devices_per_ticket=*/1)
            .verdict != token_verdict::watch)
        throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
            "Too many playback attempts. Try again in ten minutes.");
    audit_recording(tx, by, stream, "stream.recording_download");
    return fmt::format("{}/media/{}/{}/recording/{}.mp4?download=1", ctx.settings.media_url, token,
        base::to_string(show_id), base::to_string(*recording.version));
}

// A page links to the file, because web-gateway does not forward redirects to another host.
async::task<http::response> recording_download_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto url = co_await ctx.db.transact([&](db::transaction& tx) {
        return issue_download_url(tx, ctx, viewer, viewer.as_actor(request), id);
    });
    const nlohmann::json data{{"url", url}, {"show_id", base::to_string(id)}};
    co_return to_response(ctx.pages.render_content("live_download", data, reader_of(viewer)));
}

async::task<http::response> recording_download_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.transact([&](db::transaction& tx) {
        return nlohmann::json{{"url", issue_download_url(tx, ctx, viewer, viewer.as_actor(request), id)}};
    }));
}

async::task<http::response> handle_recording_form(
    recording_action action, const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    co_return http::response::redirect(co_await ctx.db.transact([&](db::transaction& tx) {
        const auto target_stream = lock_stream_for_staff(tx, viewer, id);
        action(tx, viewer.as_actor(request), target_stream);
        return target_stream.studio_path() + "/recording";
    }));
}

// Without an action, the route only reads.
async::task<http::response> recording_route(
    recording_action action, const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    if (!request.body.empty())
        site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        if (action != nullptr)
            action(tx, by, lock_stream_for_staff(tx, viewer, id));
        else
            stream_for_staff_view(tx, viewer, id);
        return site::json_response(
            200, site::json_of(load_recording(tx, id, ctx.settings.recording_keep_days)));
    });
}

BOOST_DEFINE_ENUM_CLASS(recording_access_state, none, processing, ready, expired, not_included)

struct recording_access
{
    recording_access_state state = recording_access_state::none;
    std::optional<base::time_point> until{};
};
BOOST_DESCRIBE_STRUCT(recording_access, (), (state, until))

// Someone without a ticket gets `none`, as for a show that does not exist.
recording_access load_recording_access(db::transaction& tx, const stream& stream, const visitor& viewer)
{
    using enum recording_access_state;
    const auto admitted = stream.is_over() && stream.has_begun()
                              ? find_viewer_access(tx, stream.show_id, viewer.user_id)
                              : std::nullopt;
    if (!admitted)
        return {none};
    const auto until = admitted->is_staff ? std::nullopt : admitted->recording_until;
    if (!admitted->is_staff && (!until || *until <= base::now()))
        return {until ? expired : not_included, until};
    const auto recording = load_recording(tx, stream.show_id, /*keep_days=*/0);
    if (recording.is_ready())
        return {ready, until};
    const bool may_be_retried = recording.problem && recording.problem != recording_problem::nothing;
    return {recording.is_processing() || may_be_retried ? processing : none};
}

async::task<http::response> viewer_recording_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "show_id");
    site::query_reader(request).reject_unread_fields();
    co_return http::response::json(200, co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto target_stream = find_stream(tx, id);
        return site::json_of(
            target_stream ? load_recording_access(tx, *target_stream, viewer) : recording_access{});
    }));
}

} // namespace

void add_recording_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data)
{
    const auto access = load_recording_access(tx, stream, viewer);
    const bool is_ready = access.state == recording_access_state::ready;
    data["recording"] = {{"file", is_ready ? "recording/index.m3u8" : ""},
        {"is_processing", access.state == recording_access_state::processing},
        {"has_ended", access.state == recording_access_state::expired},
        {"is_not_included", access.state == recording_access_state::not_included},
        {"is_missing", access.state == recording_access_state::none && stream.is_over()},
        {"until", is_ready && access.until ? site::page_translator(ctx.pages, viewer)
                                                 .format_event_time(*access.until, {stream.time_zone})
                                           : std::string()}};
}

void add_disk_space_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data)
{
    if (!stream.is_over())
        data["disk"] = disk_space_view(
            site::page_translator(ctx.pages, viewer), load_recording(tx, stream.show_id, /*keep_days=*/0));
}

void wire_recording(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    const auto action_handler = [&wiring](auto handler, recording_action action) {
        return std::bind_front(handler, action, std::cref(wiring.ctx));
    };
    const std::string page = "/admin/events/{id}/live/recording";
    const std::string api = "/v1/streams/{show_id}/recording";
    wiring.add({{"GET", page, by(recording_page)}, {"GET", page + "/download", by(recording_download_page)},
        {"POST", page + "/retry", action_handler(handle_recording_form, retry_recording_assembly)},
        {"POST", page + "/keep", action_handler(handle_recording_form, extend_recording_retention)},
        {"POST", page + "/delete", action_handler(handle_recording_form, delete_recording)},
        {"GET", api, action_handler(recording_route, nullptr)},
        {"DELETE", api, action_handler(recording_route, delete_recording)},
        {"POST", api + "/retry", action_handler(recording_route, retry_recording_assembly)},
        {"POST", api + "/keep", action_handler(recording_route, extend_recording_retention)},
        {"POST", api + "/download", by(recording_download_route)},
        {"GET", "/v1/me/streams/{show_id}/recording", by(viewer_recording_route)}});
    start_recorder(wiring);
}

} // namespace coursegate::stage
