#include "admission.hpp"

#include "codecs.hpp"

#include "coursegate/base/error.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <thread>

namespace coursegate::images {
namespace {

constexpr std::int64_t max_bytes_without_lock = 8 << 20;
constexpr std::int64_t bytes_per_scaled_pixel = 24; // the scaler's sums, its result, and the upright copy
constexpr std::chrono::seconds lock_timeout{15};
constexpr std::chrono::milliseconds lock_retry_interval{20};

// Each daemon has its own user and no writable folder, but all can read the folder of their programs. The kernel
// releases the lock of a process that crashes. On a file system without locks, only the limit of each image holds.
std::shared_ptr<void> lock_program_folder()
{
    std::error_code ignored;
    const auto folder = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
    const int file = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (file < 0)
        return nullptr;
    std::shared_ptr<void> lock(nullptr, [file](void*) { ::close(file); });
    const auto deadline = std::chrono::steady_clock::now() + lock_timeout;
    while (::flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        if (std::chrono::steady_clock::now() >= deadline)
            throw base::dependency_down("timed out waiting for other large images");
        std::this_thread::sleep_for(lock_retry_interval);
    }
    return lock;
}

} // namespace

std::shared_ptr<void> admit_image(dimensions stored, dimensions scaled, std::int64_t decoder_bytes)
{
    if (std::int64_t{stored.width} * stored.height > max_pixels ||
        std::max(stored.width, stored.height) > max_side)
        throw refusal{errc::too_large};
    if (decoder_bytes > max_decoder_bytes)
        throw refusal{errc::needs_too_much_memory};
    const auto bytes = decoder_bytes + bytes_per_scaled_pixel * scaled.width * scaled.height;
    return bytes > max_bytes_without_lock ? lock_program_folder() : nullptr;
}

} // namespace coursegate::images
