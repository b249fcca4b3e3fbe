#include "coursegate/testkit/process.hpp"

#include "coursegate/testkit/run.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>
#include <system_error>

namespace coursegate::testkit {

namespace {

[[noreturn]] void throw_errno(const std::string& operation)
{
    throw std::system_error(errno, std::generic_category(), operation);
}

std::vector<char*> to_argv(std::vector<std::string>& all)
{
    std::vector<char*> out;
    for (auto& argument : all)
        out.push_back(argument.data());
    out.push_back(nullptr);
    return out;
}

// The bound socket, or -1 when the address is in use.
template <class Address>
int bind_to(int family, const Address& address, std::size_t size)
{
    const int fd = ::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd >= 0 && ::bind(fd, reinterpret_cast<const sockaddr*>(&address), static_cast<socklen_t>(size)) == 0)
        return fd;
    if (errno != EADDRINUSE)
        throw_errno("free_port");
    ::close(fd);
    return -1;
}

bool is_port_free(int port)
{
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(static_cast<std::uint16_t>(port));
    const int fd = bind_to(AF_INET, address, sizeof address);
    return fd >= 0 && ::close(fd) == 0;
}

} // namespace

// An abstract Unix socket that stays open: the kernel ends the reservation with the process. tests/support/world.py
// uses the same names.
bool reserve_port(int port)
{
    const auto name = "coursegate-port-" + std::to_string(port);
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    name.copy(address.sun_path + 1, name.size());
    return bind_to(AF_UNIX, address, offsetof(sockaddr_un, sun_path) + 1 + name.size()) >= 0;
}

// The range lies below the ports of deploy/local/servers and below those that the kernel gives to outgoing connections.
int free_port()
{
    std::random_device random;
    std::uniform_int_distribution<int> any(12'000, 19'999);
    for (;;)
        if (const int port = any(random); is_port_free(port) && reserve_port(port))
            return port;
}

std::string built_program_path(const std::string& name)
{
    return (std::filesystem::read_symlink("/proc/self/exe").parent_path() / name).string();
}

process::process(process_options options) : options_(std::move(options))
{
    if (options_.output.empty()) {
        std::string path = (std::filesystem::temp_directory_path() / "coursegate-output-XXXXXX").string();
        const int fd = ::mkstemp(path.data());
        if (fd < 0)
            throw_errno("mkstemp");
        ::close(fd);
        options_.output = path;
        remove_output_ = true;
    }
    const int out = ::open(options_.output.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    if (out < 0)
        throw_errno(options_.output);

    // Everything is allocated before fork(): another thread may hold the allocator's lock.
    std::vector<std::string> arguments{options_.program};
    arguments.insert(arguments.end(), options_.arguments.begin(), options_.arguments.end());
    std::vector<std::string> environment;
    for (const auto& [name, value] : options_.environment)
        environment.push_back(name + "=" + value);
    for (const char* name :
        {"PATH", "HOME", "LANG", "ASAN_OPTIONS", "UBSAN_OPTIONS", "LSAN_OPTIONS", "TSAN_OPTIONS"})
        if (const char* value = std::getenv(name); value != nullptr && !options_.environment.contains(name))
            environment.push_back(std::string(name) + "=" + value);
    auto argv = to_argv(arguments);
    auto envp = to_argv(environment);
    const bool on_main_thread = ::syscall(SYS_gettid) == ::getpid();

    std::array<int, 2> report{};
    if (::pipe2(report.data(), O_CLOEXEC) != 0)
        throw_errno("pipe");
    pid_ = ::fork();
    if (pid_ == 0) {
        // PR_SET_PDEATHSIG fires when the forking thread ends, so set it only on the main thread.
        if (on_main_thread)
            ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        const int nothing = ::open("/dev/null", O_RDONLY);
        ::dup2(nothing, 0);
        ::dup2(out, 1);
        ::dup2(out, 2);
        ::signal(SIGPIPE, SIG_DFL); // the test program ignores it, which a new program would inherit
        ::execve(argv[0], argv.data(), envp.data());
        const int error_number = errno;
        [[maybe_unused]] const auto written = ::write(report[1], &error_number, sizeof error_number);
        ::_exit(127);
    }
    const int fork_error = errno;
    ::close(out);
    ::close(report[1]);
    int error_number = 0;
    const auto bytes_read = pid_ > 0 ? ::read(report[0], &error_number, sizeof error_number) : 0;
    ::close(report[0]);
    if (pid_ < 0)
        throw std::system_error(fork_error, std::generic_category(), "fork");
    if (bytes_read == static_cast<ssize_t>(sizeof error_number)) {
        ::waitpid(pid_, nullptr, 0);
        throw std::system_error(error_number, std::generic_category(), options_.program);
    }
}

process::~process()
{
    if (running()) {
        kill(SIGKILL);
        wait(std::chrono::seconds(10));
    }
    if (remove_output_) {
        std::error_code ignored;
        std::filesystem::remove(options_.output, ignored);
    }
}

bool process::running()
{
    if (ended_)
        return false;
    int status = 0;
    if (::waitpid(pid_, &status, WNOHANG) != pid_)
        return true;
    ended_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    return false;
}

void process::kill(int signal)
{
    if (running())
        ::kill(pid_, signal);
}

std::optional<int> process::wait(std::chrono::milliseconds limit)
{
    eventually(limit, [this] { return !running(); });
    return ended_;
}

int process::stop(std::chrono::milliseconds limit)
{
    kill(SIGTERM);
    if (!wait(limit)) {
        kill(SIGKILL);
        wait(std::chrono::seconds(10));
    }
    return ended_.value_or(-1);
}

std::string process::output() const
{
    std::ifstream in(options_.output, std::ios::binary);
    std::ostringstream all;
    all << in.rdbuf();
    return all.str();
}

bool process::wait_for_output(const std::string& text, std::chrono::milliseconds limit)
{
    const auto has = [&] { return output().contains(text); };
    eventually(limit, [&] { return has() || !running(); });
    return has();
}

std::optional<std::string> process::logged_field(const std::string& text, const std::string& member) const
{
    const std::string all = output();
    const auto at = all.rfind(text);
    if (at == std::string::npos)
        return std::nullopt;
    const auto begin = all.rfind('\n', at) == std::string::npos ? 0 : all.rfind('\n', at) + 1;
    const auto line = all.substr(begin, all.find('\n', at) - begin);
    const std::string key = "\"" + member + "\":";
    auto value = line.find(key);
    if (value == std::string::npos)
        return std::nullopt;
    value = line.find_first_not_of(' ', value + key.size());
    if (value == std::string::npos)
        return std::nullopt;
    if (line[value] == '"')
        return line.substr(value + 1, line.find('"', value + 1) - value - 1);
    return line.substr(value, line.find_first_of(",}", value) - value);
}

} // namespace coursegate::testkit
