#include "clients/media_folder.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <system_error>

namespace coursegate::stage {
namespace {

constexpr double segment_close_seconds = 15; // the origin drops a silent encoder after 10 s

void flush_to_disk(const std::filesystem::path& file)
{
    const int descriptor = ::open(file.c_str(), O_RDONLY | O_CLOEXEC);
    const int error = descriptor < 0 || ::fsync(descriptor) != 0 ? errno : 0;
    if (descriptor >= 0)
        ::close(descriptor);
    if (error != 0)
        throw std::system_error(error, std::generic_category(), "cannot flush " + file.string());
}

} // namespace

std::vector<recorded_segment> list_recorded_segments(const std::filesystem::path& media_dir)
{
    constexpr std::size_t id_length = 36; // "<show_id>-<seconds since 1970>.flv"
    std::vector<recorded_segment> out;
    if (!std::filesystem::exists(media_dir / "pieces"))
        return out;
    // Read before the files' times: against a later clock, any delay would make an open segment look closed.
    const std::chrono::duration<double> now = std::chrono::system_clock::now().time_since_epoch();
    for (const auto& entry : std::filesystem::directory_iterator(media_dir / "pieces")) {
        const auto name = entry.path().filename().string();
        const auto show_id = base::parse_uuid(name.substr(0, id_length));
        struct stat file_status = {};
        if (!show_id || !name.ends_with(".flv") || ::lstat(entry.path().c_str(), &file_status) != 0 ||
            !S_ISREG(file_status.st_mode))
            continue;
        const time_span written{static_cast<double>(std::strtoll(name.c_str() + id_length + 1, nullptr, 10)),
            static_cast<double>(file_status.st_mtim.tv_sec) +
                static_cast<double>(file_status.st_mtim.tv_nsec) / 1e9};
        out.push_back({entry.path(), *show_id, written, static_cast<std::uintmax_t>(file_status.st_size),
            now.count() - written.ends < segment_close_seconds});
    }
    std::sort(out.begin(), out.end(),
        [](const auto& a, const auto& b) { return a.written.begins < b.written.begins; });
    return out;
}

std::vector<base::uuid> shows_with_large_segments(
    const std::filesystem::path& media_dir, std::uintmax_t max_bytes)
{
    std::vector<base::uuid> out;
    std::error_code ignored;
    for (const auto& folder : std::filesystem::directory_iterator(media_dir / "hls", ignored)) {
        std::uintmax_t bytes = 0;
        for (const auto& file : std::filesystem::directory_iterator(folder.path(), ignored))
            if (struct stat file_status = {}; ::lstat(file.path().c_str(), &file_status) == 0)
                bytes += static_cast<std::uintmax_t>(file_status.st_size);
        const auto show_id = base::parse_uuid(folder.path().filename().string());
        if (show_id && bytes > max_bytes)
            out.push_back(*show_id);
    }
    return out;
}

std::filesystem::path recording_folder(const std::filesystem::path& media_dir, const base::uuid& show_id)
{
    return media_dir / "recordings" / base::to_string(show_id);
}

void delete_other_versions(const std::filesystem::path& folder, const std::optional<base::uuid>& version)
{
    if (!version)
        std::filesystem::remove_all(folder);
    else if (std::filesystem::exists(folder))
        for (const auto& entry : std::filesystem::directory_iterator(folder))
            if (entry.path().filename() != base::to_string(*version) + ".mp4" &&
                entry.path().filename() != "index.m3u8")
                std::filesystem::remove_all(entry.path());
}

void publish_recording(const std::string& stem)
{
    const auto folder = std::filesystem::path(stem).parent_path();
    flush_to_disk(stem + ".mp4");
    flush_to_disk(stem + ".m3u8");
    std::filesystem::rename(stem + ".m3u8", folder / "index.m3u8");
    flush_to_disk(folder);
    flush_to_disk(folder.parent_path());
}

folder_lock::~folder_lock()
{
    if (descriptor_ >= 0)
        ::close(descriptor_);
}

bool folder_lock::try_acquire()
{
    if (descriptor_ < 0)
        descriptor_ =
            ::open((media_dir_ / "recordings" / "lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0660);
    if (descriptor_ < 0 && errno != ENOENT)
        throw std::system_error(errno, std::generic_category(), "cannot write to MEDIA_DIR/recordings");
    return descriptor_ >= 0 && ::flock(descriptor_, LOCK_EX | LOCK_NB) == 0;
}

} // namespace coursegate::stage
