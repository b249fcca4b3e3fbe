#include "clients/subprocess.hpp"

#include <boost/process.hpp>
#include <boost/process/extend.hpp>
#include <fmt/format.h>

#include <pwd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <thread>

namespace coursegate::ctl {
namespace {

namespace process = boost::process;

constexpr std::chrono::seconds daemon_timeout{60}; // for --help, for --check, and to stop
constexpr std::chrono::seconds termination_grace{1};
constexpr int timed_out_code = 124; // as timeout(1) has it

std::string find_program(const std::string& name)
{
    const auto path = process::search_path(name);
    if (path.empty())
        throw std::runtime_error(fmt::format("program '{}' not found", name));
    return path.string();
}

// A child's input or output. Unlike a pipe it never blocks, and a child that has changed its user can still open it
// as /dev/stdin. Unlike a temporary file it leaves no password on the disk.
class memory_file
{
public:
    memory_file() : fd_(::memfd_create("coursegate-ctl", MFD_CLOEXEC))
    {
        if (fd_ < 0)
            throw std::system_error(errno, std::generic_category(), "memfd_create");
    }
    ~memory_file() { ::close(fd_); }
    memory_file(const memory_file&) = delete;
    memory_file& operator=(const memory_file&) = delete;

    int fd() const { return fd_; }

    void fill(const std::string& bytes) const
    {
        if (::pwrite(fd_, bytes.data(), bytes.size(), 0) != std::ssize(bytes))
            throw std::system_error(errno, std::generic_category(), "could not store a program's input");
    }

    std::string content() const
    {
        std::string out;
        std::array<char, 16'384> part{};
        for (ssize_t n = 0; (n = ::pread(fd_, part.data(), part.size(), std::ssize(out))) > 0;)
            out.append(part.data(), static_cast<std::size_t>(n));
        return out;
    }

private:
    int fd_;
};

process::environment environment_with(const setting_values& settings)
{
    process::environment out;
    for (const auto& [name, value] : settings)
        out[name] = value;
    return out;
}

// Polls, because Boost.Process has deprecated its wait_for() as unreliable.
bool ends_within(process::child& program, std::chrono::seconds timeout)
{
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    std::error_code ignored;
    while (program.running(ignored)) {
        if (std::chrono::steady_clock::now() >= deadline)
            return false;
        std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
    return true;
}

process_result run_with_deadline(const std::string& path, const std::vector<std::string>& program_arguments,
    const process::environment& variables, const std::string& input, std::chrono::seconds timeout)
{
    const memory_file in, out;
    in.fill(input);
    const auto prepare_child = [&](auto&) {
        ::setpgid(0, 0);                    // so that we can stop its children, too
        ::prctl(PR_SET_PDEATHSIG, SIGTERM); // Ctrl-C does not reach that group
        ::dup2(in.fd(), STDIN_FILENO);
        ::dup2(out.fd(), STDOUT_FILENO);
        ::dup2(out.fd(), STDERR_FILENO);
    };
    std::error_code ec;
    process::child program(process::exe = path, process::args = program_arguments, process::env = variables,
        process::extend::on_exec_setup = prepare_child, ec);
    if (ec)
        throw std::runtime_error(fmt::format("could not start {}: {}", path, ec.message()));
    if (ends_within(program, timeout))
        return {program.exit_code(), out.content()};
    const auto group = -program.id();
    ::kill(group, SIGTERM);
    // Wait the full grace period even if a wrapper script ends at once: its `su` must still forward the signal.
    std::this_thread::sleep_for(termination_grace);
    ::kill(group, SIGKILL);
    ends_within(program, termination_grace);
    return {timed_out_code, fmt::format("{}{} did not finish within {} s, and was stopped\n", out.content(),
                                path, timeout.count())};
}

process_result ask_daemon(
    const std::string& daemon, const std::string& option, const setting_values& settings)
{
    return run_with_deadline(daemon_path(daemon), {option}, environment_with(settings), {}, daemon_timeout);
}

} // namespace

std::string daemon_path(const std::string& daemon)
{
    return (std::filesystem::read_symlink("/proc/self/exe").parent_path() / daemon).string();
}

std::vector<std::string> daemon_command_line(const std::string& daemon)
{
    const auto user = "coursegate-" + daemon;
    std::vector<std::string> out;
    if (::geteuid() == 0 && ::getpwnam(user.c_str()) != nullptr)
        out = {find_program("setpriv"), "--reuid=" + user, "--regid=" + user, "--clear-groups",
            "--no-new-privs"};
    if (daemon == "keep-queues") // a command of this program
        out.insert(out.end(), {daemon_path("coursegate-ctl"), daemon});
    else
        out.push_back(daemon_path(daemon));
    return out;
}

std::vector<std::string> declared_settings_of(const std::string& daemon, const setting_values& settings)
{
    const auto help = ask_daemon(daemon, "--help", settings);
    if (help.code == timed_out_code)
        throw std::runtime_error(help.output);
    std::istringstream lines(help.output);
    std::vector<std::string> out;
    for (std::string line; std::getline(lines, line);) {
        const auto end = line.find(' ', 2);
        const auto meaning = line.find_first_not_of(' ', std::min(end, line.size()));
        if (!line.starts_with("  ") ||
            line.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_", 2) != end || meaning == line.npos)
            continue;
        out.push_back(line.substr(2, end - 2));
    }
    if (out.empty())
        throw std::runtime_error(fmt::format("{} --help lists no settings", daemon_path(daemon)));
    return out;
}

std::string daemon_config_errors(const std::string& daemon, const setting_values& settings)
{
    const auto check = ask_daemon(daemon, "--check", settings);
    return check.code == 0 ? std::string() : check.output;
}

process_result run_program(
    const std::vector<std::string>& argv, const std::string& input, std::chrono::seconds timeout)
{
    const process::environment inherited = boost::this_process::environment();
    return run_with_deadline(find_program(argv.front()),
        std::vector<std::string>(argv.begin() + 1, argv.end()), inherited, input, timeout);
}

bool has_program(const std::string& name)
{
    return !process::search_path(name).empty();
}

struct temporary_daemon::impl
{
    process::child program;
};

temporary_daemon::temporary_daemon(const std::string& daemon, const setting_values& settings)
    : impl_(std::make_unique<impl>())
{
    const auto argv = daemon_command_line(daemon);
    impl_->program = process::child(process::exe = argv.front(),
        process::args = std::vector<std::string>(argv.begin() + 1, argv.end()),
        process::env = environment_with(settings),
        process::std_in<process::null, process::std_out> process::null);
}

temporary_daemon::~temporary_daemon()
{
    std::error_code ignored;
    if (impl_->program.running(ignored))
        ::kill(impl_->program.id(), SIGTERM);
    if (!ends_within(impl_->program, daemon_timeout))
        impl_->program.terminate(ignored);
}

bool temporary_daemon::is_running()
{
    std::error_code ignored;
    return impl_->program.running(ignored);
}

} // namespace coursegate::ctl
