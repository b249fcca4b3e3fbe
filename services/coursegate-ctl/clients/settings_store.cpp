#include "clients/settings_store.hpp"

#include <fmt/format.h>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>

namespace coursegate::ctl {

std::string settings_path()
{
    const char* const other = std::getenv("COURSEGATE_SETTINGS");
    return other != nullptr && *other != '\0' ? other : "/etc/coursegate/coursegate.env";
}

namespace {

std::string read_settings_text()
{
    std::ifstream in{settings_path(), std::ios::binary};
    return {std::istreambuf_iterator<char>(in), {}};
}

} // namespace

setting_values read_settings_file()
{
    return parse_settings(read_settings_text());
}

void lock_settings_file()
{
    if (read_settings_file().empty())
        return; // there is nothing to lose, and containers have no such folder
    const auto path = settings_path() + ".lock"; // the file itself is replaced whenever it is saved
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0 || ::flock(file, LOCK_EX | LOCK_NB) != 0)
        throw std::runtime_error(fmt::format("could not lock {}: {}", path,
            errno == EWOULDBLOCK ? "another command is changing the settings" : std::strerror(errno)));
}

void update_settings_file(const setting_values& changes)
{
    save_settings_file(update_settings_text(read_settings_text(), changes));
}

setting_values environment_settings()
{
    setting_values out;
    for (char** entry = ::environ; entry != nullptr && *entry != nullptr; ++entry) {
        const std::string_view text{*entry};
        if (const auto equals = text.find('='); equals != text.npos)
            out.insert_or_assign(std::string(text.substr(0, equals)), std::string(text.substr(equals + 1)));
    }
    return out;
}

void export_settings_to_env()
{
    for (const auto& [name, value] : read_settings_file())
        ::setenv(name.c_str(), value.c_str(), /*overwrite*/ 0);
}

namespace {

void write_atomically(const std::string& path, const std::string& text, mode_t permissions)
{
    const auto temporary_path = path + ".new";
    std::filesystem::create_directories(std::filesystem::path(path).parent_path());
    const int file = ::open(temporary_path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    const bool is_written = file >= 0 && ::fchmod(file, permissions) == 0 &&
                            ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
                            ::fsync(file) == 0;
    const int error_number = errno;
    if (file >= 0)
        ::close(file);
    if (!is_written || std::rename(temporary_path.c_str(), path.c_str()) != 0)
        throw std::runtime_error(
            fmt::format("could not write {}: {}", path, std::strerror(is_written ? errno : error_number)));
}

} // namespace

void save_settings_file(const std::string& text)
{
    write_atomically(settings_path(), text, 0600);
}

void require_writable_settings()
{
    const auto copy = settings_path() + ".trial";
    write_atomically(copy, read_settings_text(), 0600);
    std::filesystem::remove(copy);
}

void save_daemon_settings(const std::string& path, const setting_values& part)
{
    write_atomically(std::filesystem::absolute(path), update_settings_text("", part), 0600);
}

void save_prometheus_targets(const std::string& text)
{
    write_atomically(std::filesystem::path(settings_path()).replace_filename("targets.json"), text, 0644);
}

} // namespace coursegate::ctl
