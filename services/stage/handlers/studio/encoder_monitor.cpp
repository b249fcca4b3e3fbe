// The origin's callbacks, and the loop that reconciles streams with the origin's /stat. Callbacks report changes
// immediately; the loop covers lost callbacks.
#include "clients/child_process.hpp"
#include "clients/origin_client.hpp"
#include "domain/ingest/rtmp_preamble.hpp"
#include "handlers/studio/routes.hpp"
#include "storage/studio/encoder_state.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/request_error.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace coursegate::stage {
namespace {

struct rtmp_callback
{
    base::uuid show_id{};
    std::int64_t client_id = 0;
    std::string secret;
};

// The origin appends the encoder's own arguments to its form, so a second `name`, `app`, `call` or `clientid` is an
// attack; form::parse rejects it. The origin uses the name as a folder name, so only the canonical spelling of a UUID
// is accepted.
std::optional<rtmp_callback> parse_rtmp_callback(const http::request& request)
try {
    auto form = site::form::parse(request.body);
    const auto& name = form.text("name");
    const auto show_id = base::parse_uuid(name);
    if (!show_id || base::to_string(*show_id) != name)
        return std::nullopt;
    return rtmp_callback{*show_id, form.id("clientid"), form.text("key")};
}
catch (const site::request_error&) {
    return std::nullopt;
}

void count_publish_request(bool is_admitted)
{
    metrics::get_counter("coursegate_encoders_total", "Publish requests from encoders",
        {{"outcome", is_admitted ? "admitted" : "refused"}})
        .increment();
}

// The RTMP guard asks this before nginx sees an encoder. The stream keeps its state until nginx's own callback.
async::task<http::response> handle_key_check(const context& ctx, http::request& request)
{
    const auto key = parse_stream_key(request.body);
    auto body = [&](db::transaction& tx) {
        const bool is_valid = key && is_stream_key_valid(tx, ctx.keys, key->show_id, key->secret);
        if (is_valid)
            record_key_accepted(tx, key->show_id);
        return is_valid;
    };
    if (co_await ctx.db.transact(body))
        co_return http::response::text(200, "");
    count_publish_request(false);
    co_return http::response::text(403, "");
}

// nginx's on_publish callback. Every rejection is a bare 403. After a crash the origin retries; if it gives up after
// the COMMIT, poll_origin() finds that the encoder is missing.
async::task<http::response> handle_publish_start(
    const context& ctx, std::shared_ptr<origin_client> origin, http::request& request)
{
    const auto call = parse_rtmp_callback(request);
    auto body = [&](db::transaction& tx) {
        return authorize_encoder(tx, ctx.keys, call->show_id, call->secret, call->client_id);
    };
    bool is_admitted = false;
    if (call)
        is_admitted = co_await ctx.db.transact(body);
    count_publish_request(is_admitted);
    if (!is_admitted)
        co_return http::response::text(403, "");
    // Drops the stream's previous connection, which may be hanging.
    co_await origin->disconnect_publisher(base::to_string(call->show_id), std::nullopt);
    co_return http::response::text(200, "");
}

// The origin also calls this for connections that were rejected or replaced.
async::task<http::response> handle_publish_done(const context& ctx, http::request& request)
{
    const auto call = parse_rtmp_callback(request);
    auto body = [&](db::transaction& tx) { record_encoder_disconnect(tx, call->show_id, call->client_id); };
    if (call)
        co_await ctx.db.transact(body);
    co_return http::response::text(200, "");
}

using segments_by_name = std::map<std::string, std::vector<playlist_segment>>;

// A crash loses one measurement.
async::task<void> measure_audio_level(const context& ctx, segments_by_name& segments)
{
    const auto names = co_await ctx.db.autocommit(claim_audio_checks);
    for (const auto& name : names) {
        std::string files;
        const std::span all(segments[name]);
        for (const auto& segment : all.last(std::min<std::size_t>(all.size(), 3)))
            files +=
                (files.empty() ? "concat:" : "|") +
                (ctx.settings.media_dir / "hls" / name / (std::to_string(segment.began_ms) + ".ts")).string();
        if (files.empty())
            continue;
        std::vector<std::string> arguments{"ffmpeg", "-hide_banner", "-nostats", "-threads", "1",
            "-filter_threads", "1", "-protocol_whitelist", "concat,file", "-codec_whitelist",
            "h264,aac,mp3float", "-max_pixels", "16777216", "-f", "mpegts", "-i", files, "-vn", "-af",
            "volumedetect", "-f", "null", "-"};
        const auto result = co_await run_process(std::move(arguments));
        const auto peak = parse_peak_volume(result.errors);
        auto body = [&](db::transaction& tx) { save_audio_level(tx, name, *peak); };
        if (peak)
            co_await ctx.db.autocommit(body);
    }
}

// Each step is idempotent, so after a crash the next round of any instance does what is left.
async::task<void> poll_origin(const context& ctx, origin_client& origin, const streams_snapshot& streams)
{
    const auto xml = co_await origin.get("/stat");
    auto publishers = parse_publishers(xml.value_or(""));
    if (!publishers) {
        co_await ctx.db.transact(record_origin_outage);
        co_return;
    }
    co_await ctx.db.autocommit(
        [&](db::transaction& tx) { record_origin_worker(tx, parse_origin_worker(*xml), streams.now); });
    segments_by_name segments;
    std::map<std::string, encoder_timing> timings;
    for (const auto& publisher : *publishers) {
        const auto encoder = streams.encoders.find(publisher.name);
        if (encoder == streams.encoders.end() || encoder->second.encoder_id != publisher.client_id)
            continue;
        const auto playlist = co_await origin.get("/hls/" + publisher.name + "/index.m3u8");
        segments[publisher.name] = parse_segments(playlist.value_or(""),
            encoder->second.encoder_connected_at.time_since_epoch() / std::chrono::milliseconds(1));
        timings[publisher.name] = assess_timing(encoder->second.timing, segments[publisher.name]);
    }
    const auto to_disconnect = co_await ctx.db.autocommit(
        [&](db::transaction& tx) { return reconcile_with_origin(tx, *publishers, timings, streams.now); });
    for (const auto& publisher : to_disconnect)
        co_await origin.disconnect_publisher(publisher.name, publisher.client_id);
    if (!segments.empty() && !ctx.settings.media_dir.empty())
        co_await measure_audio_level(ctx, segments);
}

async::task<std::chrono::microseconds> poll_streams(const context& ctx, std::shared_ptr<origin_client> origin)
{
    auto streams = co_await ctx.db.transact(advance_stream_states);
    if (!streams.counts_by_state.empty() || !streams.encoders.empty())
        co_await poll_origin(ctx, *origin, streams);
    for (const auto& [state, name] : base::enumerators<stream_state>)
        if (state != stream_state::ended)
            metrics::get_gauge("coursegate_streams", "Streams that are live or start within three hours",
                {{"state", std::string(name)}})
                .set(static_cast<double>(streams.counts_by_state[state]));
    co_return std::chrono::seconds(streams.encoders.empty() ? 10 : 2);
}

} // namespace

void start_encoder_monitor(wiring& wiring)
{
    const auto& ctx = wiring.ctx;
    const auto origin = std::make_shared<origin_client>(
        wiring.daemon.executor(), ctx.settings.origin_url, ctx.settings.media_token);
    wiring.media_routes.push_back(
        {"POST", "/hooks/check-key", std::bind_front(handle_key_check, std::cref(ctx))});
    wiring.media_routes.push_back(
        {"POST", "/hooks/publish", std::bind_front(handle_publish_start, std::cref(ctx), origin)});
    wiring.media_routes.push_back(
        {"POST", "/hooks/published", std::bind_front(handle_publish_done, std::cref(ctx))});
    const auto watch = std::make_shared<async::loop>(
        wiring.daemon.executor(), "encoder-watch", std::bind_front(poll_streams, std::cref(ctx), origin));
    ctx.db.on_commit(encoders_changed, watch->waker());
    wiring.workers.push_back(watch);
    wiring.daemon.run_periodically(std::chrono::hours(24), "purge-stream-states",
        [&ctx] { return ctx.db.transact(purge_stream_states); });
}

} // namespace coursegate::stage
