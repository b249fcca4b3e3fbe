#include "handlers/recording/recording_worker.hpp"

#include "clients/child_process.hpp"
#include "clients/ffmpeg_concat.hpp"
#include "clients/media_folder.hpp"
#include "clients/origin_client.hpp"
#include "storage/recording/recorder_jobs.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <memory>
#include <set>

namespace coursegate::stage {
namespace {

constexpr std::uintmax_t max_unneeded_segment_bytes = 32 << 20;
constexpr std::uintmax_t max_segment_bytes = 512 << 20; // of one show: half a minute at 140 Mbit/s
constexpr double typical_bytes_per_hour = 1.1e9;        // 2.5 Mbit/s

// Concatenation needs twice the segments' size beside them, so a third of the free space counts at most.
int recording_hours_left(double free_bytes, double reserve, const std::vector<recorded_segment>& segments)
{
    double bytes_per_hour = 0;
    for (const auto& p : segments)
        if (const auto seconds = p.written.ends - p.written.begins; p.is_being_written && seconds >= 10)
            bytes_per_hour += static_cast<double>(p.bytes) / seconds * 3600;
    return static_cast<int>(std::clamp(
        std::min(free_bytes - reserve, free_bytes / 3) / std::max(bytes_per_hour, typical_bytes_per_hour),
        0.0, 1e6));
}

class recorder
{
public:
    recorder(runtime::slice_daemon& daemon, const context& ctx, std::shared_ptr<async::thread_pool> files)
        : daemon_(daemon), ctx_(ctx), dir_(ctx.settings.media_dir), lock_(dir_),
          origin_(daemon.executor(), ctx.settings.origin_url, ctx.settings.media_token),
          files_(std::move(files))
    {}

    async::task<void> poll_media_folder();

private:
    using job = async::task<void> (recorder::*)();
    void start_job(const char* name, job work);
    async::task<void> run_job(const char* name, job work);

    async::task<void> sweep_segments(std::vector<recorded_segment> segments, bool is_paused);
    async::task<void> delete_stale_files();
    async::task<void> assemble_recording();
    async::task<void> send_notifications();
    async::task<void> upload_to_boomstream();

    runtime::slice_daemon& daemon_;
    const context& ctx_;
    std::filesystem::path dir_;
    folder_lock lock_;
    origin_client origin_;
    std::shared_ptr<async::thread_pool> files_; // deleting or flushing gigabytes takes seconds
    std::set<std::string> running_;
};

// Runs every second. All its state is in the database and the folder, so a crash loses nothing.
async::task<void> recorder::poll_media_folder()
{
    if (!lock_.try_acquire())
        co_return;
    auto segments = list_recorded_segments(dir_);
    const auto disk = std::filesystem::space(dir_);
    const auto free_bytes = static_cast<double>(disk.available);
    const auto one_percent =
        (static_cast<double>(disk.capacity - disk.free) + free_bytes) / 100; // as df counts
    const auto reserve = one_percent * ctx_.settings.recording_min_free_percent;
    const int hours = recording_hours_left(free_bytes, reserve, segments);
    static auto& hours_gauge = metrics::get_gauge(
        "coursegate_recording_hours_left", "Hours of recording that fit in the free space of MEDIA_DIR");
    hours_gauge.set(hours);
    const auto status = co_await ctx_.db.autocommit([&](db::transaction& tx) {
        return poll_recorder_status(
            tx, hours, /*is_full=*/free_bytes < reserve, /*has_space=*/free_bytes >= reserve * 1.1);
    });
    if (status.has_files_work)
        start_job("joining", &recorder::assemble_recording);
    if (status.has_notifications)
        start_job("recording notifications", &recorder::send_notifications);
    if (status.has_upload)
        start_job("upload", &recorder::upload_to_boomstream);
    // The origin cuts by the encoder's clock, so a stopped clock makes one segment that would fill the disk.
    const auto oversized_shows = shows_with_large_segments(dir_, max_segment_bytes);
    for (const auto& show_id : oversized_shows)
        co_await origin_.disconnect_publisher(base::to_string(show_id), std::nullopt);
    if (!segments.empty())
        co_await sweep_segments(std::move(segments), status.is_paused);
}

// Does nothing if the job is still running. A job is cancelled when the daemon stops.
void recorder::start_job(const char* name, job work)
{
    if (running_.insert(name).second)
        daemon_.background().spawn(name, [this, name, work] { return run_job(name, work); });
}

async::task<void> recorder::run_job(const char* name, job work)
{
    const std::shared_ptr<void> cleanup(nullptr, [this, name](void*) { running_.erase(name); });
    co_await (this->*work)();
}

// Deletes the closed segments that no recording needs: those of previews, those written while the disk was full, and
// those already concatenated. Only a committed row makes a segment unneeded, so no crash loses one. A segment that must
// not grow, or that holds the preview of a stream that is live now, is closed; nginx begins a new one at the next
// keyframe, and the viewers notice nothing.
async::task<void> recorder::sweep_segments(std::vector<recorded_segment> segments, bool is_paused)
{
    std::map<base::uuid, const recorded_segment*> newest;
    for (const auto& segment : segments)
        newest[segment.show_id] = &segment;
    std::map<base::uuid, std::vector<aired_span>> aired_spans;
    for (const auto& [show_id, segment] : newest) {
        aired_spans[show_id] = co_await ctx_.db.read_once(
            [id = show_id](db::transaction& tx) { return recording_time_spans(tx, id); });
    }
    for (const auto& segment : segments) {
        const auto& spans = aired_spans.at(segment.show_id);
        const bool is_needed = !spans_to_keep(segment, spans).empty();
        const bool has_preview =
            std::ranges::any_of(spans, [&](const auto& s) { return crosses_go_live(segment, s); });
        const bool is_too_large = is_paused || (!is_needed && segment.bytes > max_unneeded_segment_bytes);
        const auto remove = [file = segment.file] { return std::filesystem::remove(file); };
        if (!segment.is_being_written && !is_needed)
            co_await files_->run(remove);
        else if (segment.is_being_written && (is_too_large || has_preview) &&
                 newest.at(segment.show_id) == &segment)
            co_await origin_.get(
                "/control/record/stop?app=live&rec=&name=" + base::to_string(segment.show_id));
    }
}

async::task<void> recorder::delete_stale_files()
{
    const auto to_clean_up = co_await ctx_.db.read_once(recordings_to_clean_up);
    for (const auto& recording : to_clean_up) {
        const auto remove = [folder = recording_folder(dir_, recording.show_id),
                                version = recording.version] {
            delete_other_versions(folder, version);
            return true;
        };
        co_await files_->run(remove);
        co_await ctx_.db.transact([&](db::transaction& tx) { mark_recording_cleaned_up(tx, recording); });
    }
}

// A crash before the last COMMIT leaves the row `joining`, and the segments and the earlier version as they were: the
// next holder of the lock deletes the work files and begins again. The new files are checked and on the disk before
// that COMMIT. No page names the playlist while the row is not `ready`.
async::task<void> recorder::assemble_recording()
{
    co_await delete_stale_files();
    const auto claimed = co_await ctx_.db.transact(claim_concat_job);
    if (!claimed)
        co_return;
    const auto folder = recording_folder(dir_, claimed->show_id);
    const auto stem = (folder / base::to_string(claimed->next_version)).string();
    concat_result result;
    std::int64_t bytes = 0;
    try {
        std::vector<concat_input> inputs;
        if (claimed->version) {
            const auto earlier = folder / (base::to_string(*claimed->version) + ".mp4");
            inputs.push_back({earlier, whole_file, std::filesystem::file_size(earlier)});
        }
        for (const auto& segment : list_recorded_segments(dir_))
            if (segment.show_id == claimed->show_id)
                for (const auto& part : spans_to_keep(segment, claimed->times)) {
                    const auto scan = [file = segment.file, part] {
                        std::ifstream flv(file, std::ios::binary);
                        return summarize_flv(flv, part);
                    };
                    const auto summary = co_await files_->run(scan);
                    inputs.push_back({segment.file, part, segment.bytes, summary});
                }
        std::filesystem::create_directories(folder);
        result =
            co_await concat_segments(std::move(inputs), stem, /*skips_failures=*/claimed->attempt_count > 3);
        const auto flush = [stem] {
            publish_recording(stem);
            return static_cast<std::int64_t>(std::filesystem::file_size(stem + ".mp4"));
        };
        if (!result.problem)
            bytes = co_await files_->run(flush);
    }
    catch (const std::system_error& e) {
        result.problem = e.code() == std::errc::no_space_on_device ? recording_problem::storage_full
                                                                   : recording_problem::broken;
        result.detail = e.what();
    }
    if (!result.detail.empty())
        log::warning("could not concatenate recording segments",
            {{"show_id", base::to_string(claimed->show_id)},
                {"problem", result.problem ? base::name_of(*result.problem) : ""},
                {"message", result.detail}});
    co_await ctx_.db.transact([&](db::transaction& tx) {
        if (!result.problem)
            mark_recording_ready(tx, *claimed, result.seconds, bytes, result.skipped_segment_count,
                result.reencoded_segment_count);
        else
            mark_recording_failed(tx, *claimed, *result.problem, result.skipped_segment_count);
    });
    co_await delete_stale_files();
}

// Each transaction writes its notifications to the outbox together with the progress marker.
async::task<void> recorder::send_notifications()
{
    co_await ctx_.db.transact(
        [this](db::transaction& tx) { expire_recordings(tx, ctx_.settings.recording_keep_days); });
    for (bool more = true; more;)
        more = co_await ctx_.db.transact(notify_recording_ready);
}

// The upload is recorded before it begins and is never repeated. After a crash or an error web-gateway finds out from
// Boomstream whether the file has arrived. curl reads the file as it sends.
async::task<void> recorder::upload_to_boomstream()
{
    while (true) {
        const auto claimed = co_await ctx_.db.transact(claim_upload_job);
        if (!claimed)
            co_return;
        if (!claimed->version)
            continue;
        const auto file =
            recording_folder(dir_, claimed->show_id) / (base::to_string(*claimed->version) + ".mp4");
        std::vector<std::string> line{"curl", "--disable", "--silent", "--fail", "--globoff", "--proto",
            "=https,http", "--speed-limit", "1", "--speed-time", "600", "--output", "/dev/null", "--header",
            "Expect:", "--form", ctx_.settings.upload_field + "=@\"" + file.string() + "\";type=video/mp4",
            "--url", claimed->upload_url};
        const auto run = co_await run_process(std::move(line), {.time = std::chrono::hours(12)});
        if (!run.is_ok())
            log::warning("could not upload a recording to Boomstream",
                {{"show_id", base::to_string(claimed->show_id)}, {"curl_exit_code", run.status}});
    }
}

} // namespace

void start_recorder(wiring& wiring)
{
    if (wiring.ctx.settings.media_dir.empty())
        return;
    const auto files = std::make_shared<async::thread_pool>(async::thread_pool_settings{"recording files"});
    wiring.workers.push_back(files);
    const auto worker = std::make_shared<recorder>(wiring.daemon, wiring.ctx, files);
    wiring.daemon.run_periodically(
        std::chrono::seconds(1), "recorder", [worker] { return worker->poll_media_folder(); });
    wiring.daemon.run_periodically(std::chrono::hours(1), "purge-recordings",
        [&db = wiring.ctx.db]() -> async::task<void> { co_await db.transact(purge_recording_rows); });
}

} // namespace coursegate::stage
