#include "clients/child_process.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <system_error>
#include <utility>

namespace coursegate::stage {
namespace {

// The pipes are polled: a few programs run at a time, and nothing that they do needs a faster response.
constexpr std::chrono::milliseconds child_poll_interval{20};
constexpr std::size_t max_stdout_bytes = 1 << 20;
constexpr std::size_t max_stderr_bytes = 2'000;
constexpr int pipe_capacity_bytes = 1 << 18;

struct child_pipe
{
    child_pipe()
    {
        if (::pipe2(ends.data(), O_CLOEXEC) != 0)
            throw std::system_error(errno, std::generic_category(), "pipe");
    }
    ~child_pipe()
    {
        for (const int end : ends)
            if (end >= 0)
                ::close(end);
    }
    child_pipe(const child_pipe&) = delete;
    child_pipe& operator=(const child_pipe&) = delete;

    // Hands one end over to the daemon, non-blocking, and enlarges the pipe.
    int release_end(std::size_t end)
    {
        ::fcntl(ends.at(end), F_SETFL, O_NONBLOCK);
        ::fcntl(ends.at(end), F_SETPIPE_SZ, pipe_capacity_bytes);
        return std::exchange(ends.at(end), -1);
    }

    std::array<int, 2> ends{};
};

// This and the next function run between fork() and exec(), where only async-signal-safe calls are allowed.
bool limit_this_process(const process_limits& limits)
{
    if (limits.niceness > 0)
        ::setpriority(PRIO_PROCESS, 0, limits.niceness);
    const auto seconds = static_cast<rlim_t>(limits.processor_time.count());
    const rlimit processor{seconds, seconds};
    const rlimit memory{limits.memory_bytes, limits.memory_bytes};
    return ::setrlimit(RLIMIT_CPU, &processor) == 0 && ::setrlimit(RLIMIT_DATA, &memory) == 0;
}

[[noreturn]] void exec_in_child(char* const* arguments, char* const* environment, std::array<int, 3> streams,
    pid_t parent, const process_limits& limits)
{
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent || !limit_this_process(limits))
        ::_exit(126);
    ::setpgid(0, 0); // Ctrl+C in a terminal reaches the daemon alone
    sigset_t none;
    ::sigemptyset(&none);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    for (std::size_t i = 0; i < streams.size(); ++i)
        ::dup2(streams[i], static_cast<int>(i));
    ::closefrom(3);
    ::execvpe(arguments[0], arguments, environment);
    constexpr std::string_view missing = "the program is not installed";
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, missing.data(), missing.size());
    ::_exit(127);
}

// Reads at most one pipe's capacity, so that a program that writes without end can't hold the event loop.
std::string read_from_child(int descriptor)
{
    std::string bytes;
    std::array<char, 16'384> buffer{};
    while (bytes.size() < std::size_t{pipe_capacity_bytes}) {
        const auto bytes_read = ::read(descriptor, buffer.data(), buffer.size());
        if (bytes_read <= 0)
            break;
        bytes.append(buffer.data(), static_cast<std::size_t>(bytes_read));
    }
    return bytes;
}

} // namespace

child_process::child_process(const std::vector<std::string>& arguments, const process_limits& limits)
    : deadline_(std::chrono::steady_clock::now() + limits.time)
{
    auto copies = arguments;
    std::vector<char*> pointers;
    pointers.reserve(copies.size() + 1);
    for (auto& argument : copies)
        pointers.push_back(argument.data());
    pointers.push_back(nullptr);
    std::string path = "PATH=/usr/local/bin:/usr/bin:/bin";
    // Debian's ffmpeg may load OpenBLAS, which would reserve memory for each processor.
    std::string blas_threads = "OPENBLAS_NUM_THREADS=1";
    const std::array<char*, 3> environment{path.data(), blas_threads.data(), nullptr};

    child_pipe input;
    child_pipe output;
    child_pipe errors;
    const pid_t parent = ::getpid();
    pid_ = ::fork();
    if (pid_ < 0)
        throw std::system_error(errno, std::generic_category(), "fork");
    if (pid_ == 0)
        exec_in_child(pointers.data(), environment.data(), {input.ends[0], output.ends[1], errors.ends[1]},
            parent, limits);
    input_ = input.release_end(1);
    output_ = output.release_end(0);
    errors_ = errors.release_end(0);
}

child_process::~child_process()
{
    if (pid_ > 0) {
        ::kill(pid_, SIGKILL);
        while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
        }
    }
    close_input();
    ::close(output_);
    ::close(errors_);
}

void child_process::close_input()
{
    if (input_ >= 0)
        ::close(std::exchange(input_, -1));
}

async::task<bool> child_process::write(std::string_view bytes, std::chrono::milliseconds timeout)
{
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while (!bytes.empty()) {
        const auto n = ::write(input_, bytes.data(), bytes.size());
        if (n > 0) {
            bytes.remove_prefix(static_cast<std::size_t>(n));
            continue;
        }
        if ((errno != EAGAIN && errno != EINTR) || has_ended() ||
            std::chrono::steady_clock::now() >= deadline)
            co_return false;
        co_await async::sleep_for(child_poll_interval);
    }
    co_return true;
}

bool child_process::has_ended()
{
    int status = 0;
    if (pid_ > 0 && ::waitpid(pid_, &status, WNOHANG) == pid_) {
        pid_ = -1;
        result_.status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    }
    if (pid_ > 0 && std::chrono::steady_clock::now() >= deadline_) {
        result_.is_timed_out = true;
        ::kill(pid_, SIGKILL);
    }
    // Makes the child the OOM killer's first victim. The child can't do this itself: until exec() it is not dumpable,
    // like the daemon, and its files belong to root.
    if (pid_ > 0 && !is_first_oom_victim_)
        is_first_oom_victim_ =
            (std::ofstream("/proc/" + std::to_string(pid_) + "/oom_score_adj") << "1000" << std::flush)
                .good();
    result_.output += read_from_child(output_);
    result_.output.resize(std::min(result_.output.size(), max_stdout_bytes));
    result_.errors += read_from_child(errors_);
    if (result_.errors.size() > max_stderr_bytes) {
        // Drops whole lines, because a caller could not redact a stream key that is cut in half.
        const auto line_end = result_.errors.find('\n', result_.errors.size() - max_stderr_bytes);
        result_.errors.erase(0, line_end == std::string::npos ? line_end : line_end + 1);
    }
    return pid_ < 0;
}

async::task<process_result> child_process::close_input_and_wait(std::chrono::milliseconds timeout)
{
    close_input();
    deadline_ = std::min(deadline_, std::chrono::steady_clock::now() + timeout);
    while (!has_ended())
        co_await async::sleep_for(child_poll_interval);
    co_return result_;
}

async::task<process_result> run_process(std::vector<std::string> arguments, process_limits limits)
{
    child_process program{arguments, limits};
    co_return co_await program.close_input_and_wait(limits.time);
}

} // namespace coursegate::stage
