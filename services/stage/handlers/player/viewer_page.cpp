// /live/{id}: one URL from the announcement to the recording. The other features add their parts to it.
#include "handlers/analytics/routes.hpp"
#include "handlers/chat/routes.hpp"
#include "handlers/playback_auth/routes.hpp"
#include "handlers/player/routes.hpp"
#include "handlers/recording/routes.hpp"
#include "handlers/sales/routes.hpp"
#include "storage/playback_auth/viewing_sessions.hpp"
#include "storage/player/live_audience.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <cstdint>

namespace coursegate::stage {
namespace {

std::int64_t epoch_milliseconds(base::time_point instant)
{
    return instant.time_since_epoch() / std::chrono::milliseconds(1);
}

nlohmann::json stream_header_view(const context& ctx, const stream& stream, const visitor& viewer)
{
    const bool is_on_air = stream.state == stream_state::live || stream.state == stream_state::interrupted;
    return {{"show_id", base::to_string(stream.show_id)}, {"title", stream.title},
        {"path", stream.viewer_page_path()}, {"show_path", stream.show_page_path()},
        {"when",
            site::page_translator(ctx.pages, viewer).format_event_time(stream.starts_at, {stream.time_zone})},
        {"poster", stream.poster_path.value_or("")}, {"is_waiting", !is_on_air && !stream.is_over()},
        {"is_on_air", is_on_air}, {"is_over", stream.is_over()}, {"is_cancelled", stream.is_cancelled}};
}

// The parts that only an admitted viewer gets.
void add_viewer_sections(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts)
{
    add_player_data(tx, ctx, stream, viewer, data, scripts);
    add_offer_data(tx, ctx, stream, viewer, data, scripts);
    add_recording_data(tx, ctx, stream, viewer, data);
    add_rating_data(tx, stream, viewer, data);
    add_chat_data(tx, ctx, stream, viewer, data, scripts);
}

http::response render_viewer_page(db::transaction& tx, const context& ctx, const visitor& viewer,
    const base::uuid& show_id, const std::string& source)
{
    const auto stream = find_stream(tx, show_id);
    const bool is_admitted = stream && find_viewer_access(tx, show_id, viewer.user_id);
    // A show for a course's students and a wrong id get the same response.
    if (!stream || (!is_admitted && is_show_hidden_from(tx, show_id, viewer.user_id))) {
        if (viewer.is_authenticated())
            throw site::not_found("Event not found.");
        const nlohmann::json data{{"path", "/live/" + base::to_string(show_id)}};
        return to_response(ctx.pages.render_content("live_hidden", data, reader_of(viewer)), 404);
    }
    auto data = stream_header_view(ctx, *stream, viewer);
    data["source"] = base::percent_encode(source);
    std::vector<std::string> scripts;
    const bool is_missed = !stream->is_over() && !may_encoder_publish(*stream, base::now());
    data["is_missed"] = is_missed;
    if (is_admitted && !stream->is_cancelled && !is_missed)
        add_viewer_sections(tx, ctx, *stream, viewer, data, scripts);
    auto part = ctx.pages.render_content("live", data, reader_of(viewer));
    part.scripts = std::move(scripts);
    part.is_unlisted = true; // search engines have the show's own page
    return to_response(part);
}

async::task<http::response> viewer_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto source = request.query.get("from").value_or(""); // box-office checks it
    co_return co_await ctx.db.transact(
        [&](db::transaction& tx) { return render_viewer_page(tx, ctx, viewer, id, source); });
}

// "Live now" leads straight to the stream if the user has only one.
async::task<http::response> live_now_page(const context& ctx, http::request&, const visitor& viewer)
{
    std::vector<viewer_recording> recordings;
    const auto streams = co_await ctx.db.snapshot([&](db::transaction& tx) {
        recordings = list_viewer_recordings(tx, viewer.user_id);
        return list_viewer_streams(tx, viewer.user_id);
    });
    if (streams.size() == 1 && recordings.empty())
        co_return http::response::redirect(streams.front().viewer_page_path());
    nlohmann::json data{{"none", streams.empty() && recordings.empty()}};
    const site::page_translator tr(ctx.pages, viewer);
    for (const auto& recording : recordings)
        data["recordings"].push_back({{"title", recording.title}, {"path", recording.path},
            {"when", tr.format_expiry(recording.until, {recording.time_zone})}});
    for (const auto& listed_stream : streams)
        data["streams"].push_back(stream_header_view(ctx, listed_stream, viewer));
    co_return to_response(ctx.pages.render_content("live_list", data, reader_of(viewer)));
}

} // namespace

void add_player_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts)
{
    const auto admitted = find_viewer_access(tx, stream.show_id, viewer.user_id);
    data["player"] = stream_header_view(ctx, stream, viewer);
    data["player"].update({{"state", site::json_of(stream.state)}, {"now", epoch_milliseconds(base::now())},
        {"starts", epoch_milliseconds(stream.starts_at)}, {"is_staff", admitted && admitted->is_staff}});
    add_playback_auth_data(tx, ctx, stream, viewer, data, scripts);
    scripts.push_back(ctx.pages.asset_path("live.js"));
}

void wire_player(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"GET", "/live", by(live_now_page)}, {"GET", "/live/{id}", by(viewer_page)}});
    wiring.daemon.run_periodically(std::chrono::seconds(5), "notify-live-audience",
        [&db = wiring.ctx.db] { return notify_live_audience(db); });
}

} // namespace coursegate::stage
