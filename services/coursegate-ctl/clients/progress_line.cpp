#include "clients/progress_line.hpp"

#include <fmt/format.h>

#include <unistd.h>

#include <algorithm>
#include <cstdio>

namespace coursegate::ctl {

progress::progress() : is_terminal_(::isatty(STDERR_FILENO) == 1) {}

progress::~progress()
{
    if (is_terminal_)
        fmt::print(stderr, "\r\033[K");
}

void progress::show(const std::string& label, std::int64_t completed, std::int64_t all)
{
    constexpr std::int64_t width = 30;
    if (!is_terminal_)
        return;
    if (all <= 0) {
        fmt::print(stderr, "\r\033[K{} …", label);
    }
    else {
        const auto part = std::clamp<std::int64_t>(completed * width / all, 0, width);
        fmt::print(
            stderr, "\r\033[K[{:=<{}}{:<{}}] {} of {} {}", "", part, "", width - part, completed, all, label);
    }
    std::fflush(stderr);
}

} // namespace coursegate::ctl
