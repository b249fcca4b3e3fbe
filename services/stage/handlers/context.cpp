#include "handlers/context.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/runtime/environment.hpp"

namespace coursegate::stage {
namespace {

// "https://school.example:8443/x" gives "school.example".
std::string host_from_url(const std::string& url)
{
    return std::string(base::split_url(url).host);
}

std::string read_rtmp_url(runtime::environment& env, const std::string& name, const std::string& description)
{
    auto text = env.text(name, description, "");
    const auto url = base::split_url(text);
    if (!text.empty() &&
        ((url.scheme != "rtmp" && url.scheme != "rtmps") || url.host.empty() || url.path.size() < 2))
        env.add_error(name + " must have the form rtmp://host[:port]/live, or the same with rtmps://");
    return text;
}

void read_relay_settings(runtime::environment& env, stage_settings& settings)
{
    settings.origin_rtmp_url = read_rtmp_url(env, "ORIGIN_RTMP_URL",
        "RTMP URL to which browser streams are relayed; empty: rtmp://HOST/live, with the host of "
        "ORIGIN_URL");
    if (settings.origin_rtmp_url.empty())
        settings.origin_rtmp_url = "rtmp://" + host_from_url(settings.origin_url) + "/live";
    settings.max_browser_streams = 4; // each runs ffmpeg, which can take a whole core
}

} // namespace

stage_settings read_stage_settings(runtime::environment& env)
{
    stage_settings settings;
    settings.inner = site::read_inner_settings(env);
    settings.gate_port = static_cast<int>(env.integer(
        "MEDIA_CALLBACK_PORT", "port for callbacks from the origin and edge servers", 0, 65'535, 8103));
    settings.media_token =
        env.secret("MEDIA_TOKEN", "secret shared by stage and the origin and edge servers");
    settings.site_url = env.url("APP_URL", "public URL of the site");
    settings.media_url =
        env.url("MEDIA_URL", "public URL of the live stream edge servers; empty: APP_URL", "");
    settings.rtmp_url = read_rtmp_url(env, "RTMP_URL",
        "server URL that authors enter in OBS; empty: rtmp://HOST/live, with the host of APP_URL");
    settings.origin_url =
        env.url("ORIGIN_URL", "internal URL of the live stream origin server", "http://127.0.0.1:8104");
    settings.media_dir = env.text("MEDIA_DIR",
        "media directory of the origin server; empty: another instance handles recordings and browser "
        "streams",
        "");
    settings.recording_min_free_percent = static_cast<int>(env.integer("RECORDING_MIN_FREE_PERCENT",
        "minimum free disk space in MEDIA_DIR; below it, recording pauses and the stream continues", 0, 100,
        10));
    settings.recording_keep_days = static_cast<int>(env.integer("RECORDING_RETENTION_DAYS",
        "how long a recording is kept after the last access to it expires", 0, 3650, 30));
    settings.upload_field = env.text(
        "BOOMSTREAM_UPLOAD_FIELD", "for tests: name of the file field in the Boomstream upload form", "file");
    if (settings.media_url.empty())
        settings.media_url = settings.site_url;
    if (settings.rtmp_url.empty())
        settings.rtmp_url = "rtmp://" + host_from_url(settings.site_url) + "/live";
    read_relay_settings(env, settings);
    return settings;
}

} // namespace coursegate::stage
