#include "wake_up.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <system_error>

namespace coursegate::amqp {

wake_up::wake_up() : fd_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC))
{
    if (fd_ < 0)
        throw std::system_error(errno, std::generic_category(), "eventfd");
}

wake_up::~wake_up()
{
    ::close(fd_);
}

void wake_up::notify() noexcept
{
    const std::uint64_t one = 1;
    [[maybe_unused]] const auto written = ::write(fd_, &one, sizeof one); // if full, a wake-up is pending
}

void wake_up::clear() noexcept
{
    std::uint64_t count = 0;
    [[maybe_unused]] const auto bytes_read = ::read(fd_, &count, sizeof count);
}

void wait_for_work(int socket, bool for_writing, wake_up& wake, std::chrono::milliseconds timeout)
{
    pollfd watched[2] = {
        {wake.fd(), POLLIN, 0}, {socket, static_cast<short>(POLLIN | (for_writing ? POLLOUT : 0)), 0}};
    const nfds_t count = socket < 0 ? 1 : 2;
    const auto max_wait = static_cast<int>(std::clamp<std::int64_t>(timeout.count(), 0, 3'600'000));
    if (::poll(watched, count, max_wait) > 0 && (watched[0].revents & POLLIN) != 0)
        wake.clear();
}

} // namespace coursegate::amqp
