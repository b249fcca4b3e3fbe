#include "coursegate/db/listener.hpp"

#include "conninfo.hpp"
#include "coursegate/base/backoff.hpp"
#include "coursegate/log/log.hpp"

#include <boost/asio/post.hpp>
#include <fmt/format.h>
#include <libpq-fe.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <system_error>
#include <thread>
#include <vector>

namespace coursegate::db {

namespace asio = boost::asio;

namespace {

// The timeout of one statement. statement_timeout runs on the server; this limit covers a server that has
// stopped responding.
constexpr std::chrono::seconds response_timeout{5};

struct closer
{
    void operator()(PGconn* link) const { PQfinish(link); }
};
using handle = std::unique_ptr<PGconn, closer>;

struct result_deleter
{
    void operator()(PGresult* result) const { PQclear(result); }
};

std::string first_line_of(const char* message)
{
    std::string out = message;
    return out.substr(0, out.find('\n'));
}

} // namespace

// Uses libpq directly: libpqxx 6 would reconnect silently and lose the notifications sent meanwhile.
struct listener::impl : std::enable_shared_from_this<impl>
{
    impl(async::executor runs_on, const settings& configured, std::chrono::milliseconds quiet)
        : ex(std::move(runs_on)), options(connection_string(configured)), ping_after_idle(quiet)
    {
        wake_fd = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
        if (wake_fd < 0)
            throw std::system_error(errno, std::generic_category(), "eventfd");
    }
    ~impl() { ::close(wake_fd); }

    struct channel
    {
        std::vector<std::function<void()>> wakes;
        std::atomic<bool> posted{false};
    };

    // Coalesces a burst of notifications into one call. A notification that arrives after the call began
    // causes another call.
    void dispatch_notification(channel& notified)
    {
        if (notified.posted.exchange(true))
            return;
        asio::post(ex, [self = shared_from_this(), &notified] {
            notified.posted = false;
            if (!self->stopping)
                for (const auto& wake : notified.wakes)
                    wake();
        });
    }

    void set_state(bool ok, std::string detail)
    {
        const std::lock_guard lock(mutex);
        connected = ok;
        last_error = std::move(detail);
    }

    // True when woken to stop.
    bool wait_for_socket_or_stop(int fd, int limit_ms, bool& readable)
    {
        pollfd fds[2] = {{wake_fd, POLLIN, 0}, {fd, POLLIN, 0}};
        const int n = ::poll(fds, fd < 0 ? 1 : 2, limit_ms);
        readable = n > 0 && fd >= 0 && fds[1].revents != 0;
        return stopping;
    }

    // Runs `sql` and returns the error, or "" on success. Does not use PQexec, which has no timeout.
    std::string exec_with_timeout(PGconn* link, const std::string& sql)
    {
        if (PQsendQuery(link, sql.c_str()) == 0)
            return first_line_of(PQerrorMessage(link));
        const auto give_up_at = std::chrono::steady_clock::now() + response_timeout;
        for (;;) {
            while (PQisBusy(link) != 0) {
                const auto left = std::chrono::ceil<std::chrono::milliseconds>(
                    give_up_at - std::chrono::steady_clock::now());
                bool readable = false;
                if (wait_for_socket_or_stop(
                        PQsocket(link), static_cast<int>(std::max<std::int64_t>(left.count(), 0)), readable))
                    return "stopped";
                if (!readable)
                    return fmt::format("no response within {} s", response_timeout.count());
                if (PQconsumeInput(link) == 0)
                    return first_line_of(PQerrorMessage(link));
            }
            const std::unique_ptr<PGresult, result_deleter> result(PQgetResult(link));
            if (!result)
                return {};
            const auto status = PQresultStatus(result.get());
            if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK)
                return first_line_of(PQresultErrorMessage(result.get()));
        }
    }

    void run_reconnect_loop()
    {
        base::backoff pause({std::chrono::milliseconds(100), std::chrono::milliseconds(5'000)});
        bool logged = false;
        while (!stopping) {
            std::string problem = listen(pause, logged);
            if (stopping)
                break;
            set_state(false, problem);
            if (!logged)
                log::warning("LISTEN connection lost", {{"error", problem}});
            logged = true;
            bool readable = false;
            wait_for_socket_or_stop(-1, static_cast<int>(pause.next().count()), readable);
        }
        set_state(false, "stopped");
        ended = true;
    }

    // Serves one connection until it ends; returns why it ended.
    std::string listen(base::backoff& pause, bool& logged)
    {
        const handle link(PQconnectdb(options.c_str()));
        if (PQstatus(link.get()) != CONNECTION_OK)
            return first_line_of(PQerrorMessage(link.get()));
        for (const auto& [name, unused] : channels) {
            char* quoted = PQescapeIdentifier(link.get(), name.data(), name.size());
            const std::string sql = std::string("listen ") + (quoted != nullptr ? quoted : "");
            PQfreemem(quoted);
            if (auto problem = exec_with_timeout(link.get(), sql); !problem.empty())
                return problem;
        }
        pause.reset();
        logged = false;
        set_state(true, {});
        for (auto& [name, channel] : channels) // notifications may have been sent before LISTEN
            dispatch_notification(channel);

        for (;;) {
            bool readable = false;
            if (wait_for_socket_or_stop(
                    PQsocket(link.get()), static_cast<int>(ping_after_idle.count()), readable))
                return "stopped";
            if (!readable) // the ping detects a connection that died silently
                if (auto problem = exec_with_timeout(link.get(), "select 1"); !problem.empty())
                    return problem;
            if (PQconsumeInput(link.get()) == 0)
                return first_line_of(PQerrorMessage(link.get()));
            while (PGnotify* notification = PQnotifies(link.get())) {
                if (const auto found = channels.find(notification->relname); found != channels.end())
                    dispatch_notification(found->second);
                PQfreemem(notification);
            }
            if (PQstatus(link.get()) != CONNECTION_OK)
                return "connection closed by the server";
        }
    }

    void begin_stop()
    {
        stopping = true;
        const std::uint64_t one = 1;
        [[maybe_unused]] const auto written = ::write(wake_fd, &one, sizeof one);
    }

    void join()
    {
        if (thread.joinable())
            thread.join();
    }

    async::executor ex;
    const std::string options;
    const std::chrono::milliseconds ping_after_idle;
    std::map<std::string, channel> channels;
    int wake_fd = -1;
    std::atomic<bool> stopping{false};
    std::atomic<bool> ended{false};
    std::thread thread;

    std::mutex mutex;
    bool connected = false;
    std::string last_error = "not connected yet";
};

listener::listener(async::executor ex, settings options, std::chrono::milliseconds ping_after_idle)
    : impl_(std::make_shared<impl>(std::move(ex), options, ping_after_idle))
{}

listener::~listener()
{
    impl_->begin_stop();
    impl_->join();
}

void listener::on_notification(std::string channel, std::function<void()> wake)
{
    impl_->channels[std::move(channel)].wakes.push_back(std::move(wake));
}

async::task<void> listener::start()
{
    if (!impl_->thread.joinable() && !impl_->stopping)
        impl_->thread = std::thread([self = impl_.get()] { self->run_reconnect_loop(); });
    co_return;
}

async::task<void> listener::stop()
{
    const auto self = impl_;
    self->begin_stop();
    // At once, unless the thread is just connecting to a host that does not respond (connect_timeout).
    while (self->thread.joinable() && !self->ended)
        co_await async::sleep_for(std::chrono::milliseconds(2));
    self->join();
}

async::health listener::check() const
{
    async::health out;
    const std::lock_guard lock(impl_->mutex);
    out.ok = impl_->connected;
    out.detail = impl_->last_error;
    return out;
}

} // namespace coursegate::db
