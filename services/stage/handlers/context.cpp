#include "handlers/context.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/runtime/environment.hpp"

namespace coursegate::stage {
namespace {

// "https://school.example:8443/x" gives "school.example".
std::string host_of_site(const std::string& url)
{
    return std::string(base::split_url(url).host);
}

void read_relay_settings(runtime::environment& env, stage_settings& s)
{
    s.origin_rtmp_url = env.text("ORIGIN_RTMP_URL",
        "where stage sends filmed streams; empty: rtmp://HOST/live, with the host of ORIGIN_URL", "");
    if (s.origin_rtmp_url.empty())
        s.origin_rtmp_url = "rtmp://" + host_of_site(s.origin_url) + "/live";
    s.most_takes = static_cast<int>(
        env.integer("FILMINGS_AT_ONCE", "pages that may film at once; each needs an ffmpeg", 0, 100, 4));
}

} // namespace

stage_settings read_stage_settings(runtime::environment& env)
{
    stage_settings s;
    s.inner = site::read_inner_settings(env);
    s.gate_port = static_cast<int>(
        env.integer("GATE_PORT", "port that the origin and the edges call", 0, 65'535, 8103));
    s.media_token = env.secret("MEDIA_TOKEN", "the secret that stage, the origin and the edges share");
    s.devices_per_ticket = static_cast<int>(env.integer(
        "DEVICES_PER_TICKET", "devices that may watch a live stream at once with one ticket", 1, 10, 1));
    s.site_url = env.url("APP_URL", "where people reach the site");
    s.media_url =
        env.url("MEDIA_URL", "where browsers reach the edges of live streams; empty: at APP_URL", "");
    s.rtmp_url = env.text("RTMP_URL",
        "the server that authors type into OBS; empty: rtmp://HOST/live, with the host of APP_URL", "");
    s.origin_url =
        env.url("ORIGIN_URL", "where stage reaches the origin of live streams", "http://127.0.0.1:8104");
    s.media_dir = env.text("MEDIA_DIR",
        "the origin's folder; empty: this instance leaves recordings and filming to another one", "");
    s.recording_min_free_percent = static_cast<int>(env.integer("RECORDING_MIN_FREE_PERCENT",
        "recording stops while less of the disk of MEDIA_DIR is free; the stream goes on", 0, 100, 10));
    s.recording_keep_days = static_cast<int>(env.integer("RECORDING_KEEP_DAYS",
        "a recording is deleted this long after the last right to it has ended", 0, 3650, 30));
    s.upload_field = env.text(
        "BOOMSTREAM_UPLOAD_FIELD", "the field of Boomstream's upload form that takes the file", "file");
    if (s.media_url.empty())
        s.media_url = s.site_url;
    if (s.rtmp_url.empty())
        s.rtmp_url = "rtmp://" + host_of_site(s.site_url) + "/live";
    read_relay_settings(env, s);
    return s;
}

} // namespace coursegate::stage
