// The page for streaming from a browser, and the route that receives its video chunks.
#include "handlers/browser_stream/relay_worker.hpp"
#include "handlers/browser_stream/routes.hpp"
#include "handlers/chat/routes.hpp"
#include "handlers/sales/routes.hpp"
#include "storage/browser_stream/ingest_sessions.hpp"
#include "storage/streams/streams.hpp"
#include "storage/studio/stream_actions.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::stage {
namespace {

async::task<http::response> browser_stream_page(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    co_return co_await ctx.db.transact([&](db::transaction& tx) {
        const auto stream = stream_for_staff_action(tx, viewer, show_id);
        nlohmann::json data{{"show_id", base::to_string(show_id)}, {"title", stream.title},
            {"may_stream_from_browser", may_encoder_publish(stream, base::now())}};
        std::vector<std::string> scripts{ctx.pages.asset_path("live_camera.js")};
        add_chat_data(tx, ctx, stream, viewer, data, scripts);
        if (may_encoder_publish(
                stream, base::now())) // the author can't leave this page, so it has the sales panel
            add_sales_data(tx, ctx, stream, viewer, data, scripts);
        auto part = ctx.pages.render_content("live_camera", data, reader_of(viewer));
        part.is_wide = true;
        part.scripts = std::move(scripts);
        return to_response(part);
    });
}

video_chunk parse_video_chunk(const site::multipart& form)
{
    constexpr std::int64_t max_value = 1'000'000'000;
    video_chunk chunk;
    chunk.browser_stream_id = site::validate_uuid(form.text("browser_stream_id"), "browser_stream_id");
    chunk.take = site::validate_number(form.text("take"), "take", 0, max_value);
    chunk.number = site::validate_number(form.text("chunk"), "chunk", 0, max_value);
    const auto type = form.text("type"); // as MediaRecorder names it
    if (!type.starts_with("video/webm") && !type.starts_with("video/x-matroska") &&
        !type.starts_with("video/mp4"))
        throw site::invalid("type", "The type must be video/webm, video/x-matroska or video/mp4.");
    chunk.container = type.starts_with("video/mp4") ? "mp4" : "matroska";
    chunk.is_h264 = type.contains("avc1") || type.contains("h264");
    chunk.bytes = form.content("bytes");
    return chunk;
}

// The page retries a chunk until it gets a response. The chunk number makes this idempotent.
async::task<http::response> receive_video_chunk(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto show_id = site::path_uuid(request, "id");
    const auto chunk = parse_video_chunk(
        site::multipart::parse(request.headers.get("Content-Type").value_or(""), request.body));
    co_return co_await ctx.db.transact([&](db::transaction& tx) {
        const auto stream = stream_for_staff_action(tx, viewer, show_id);
        if (chunk.number == 0)
            ensure_stream_row(tx, show_id);
        const auto outcome = may_encoder_publish(stream, base::now()) ? accept_chunk(tx, show_id, chunk)
                                                                      : chunk_outcome::ended;
        if (outcome == chunk_outcome::begun)
            audit_stream_action(tx, viewer.as_actor(request), stream, "stream.start_in_browser");
        return http::response::json(
            200, {{"answer", site::json_of(outcome)}, {"state", site::json_of(stream.state)},
                     {"is_late", stream.is_late(base::now())}});
    });
}

} // namespace

void wire_browser_stream(wiring& wiring)
{
    const auto by = site::with_context(wiring.ctx);
    wiring.add({{"GET", "/admin/events/{id}/live/browser-stream", by(browser_stream_page)},
        {"POST", "/admin/events/{id}/live/browser-stream", by(receive_video_chunk)}});
    wiring.daemon.run_periodically(std::chrono::hours(1), "purge-ingest-sessions",
        [&db = wiring.ctx.db] { return db.transact(purge_ingest_sessions); });
    if (!wiring.ctx.settings.media_dir.empty())
        wiring.workers.push_back(make_relay_worker(wiring.daemon.executor(), wiring.ctx));
}

} // namespace coursegate::stage
