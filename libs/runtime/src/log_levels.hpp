// Lists the names of the log levels.
#pragma once

#include "coursegate/log/log.hpp"

#include <string>

namespace coursegate::runtime {

// The accepted words, for help texts and errors.
inline std::string list_log_levels()
{
    std::string list;
    for (int level = 0; level < static_cast<int>(log::level::error); ++level)
        list += (list.empty() ? "" : ", ") + std::string(to_string(static_cast<log::level>(level)));
    return list + " or " + std::string(to_string(log::level::error));
}

} // namespace coursegate::runtime
