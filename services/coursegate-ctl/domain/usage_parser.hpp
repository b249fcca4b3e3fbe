// Parses a command's usage line, the same text that people read:
//
//   grants unlock USER COURSE LESSON --reason TEXT [--message-to-student TEXT]
//
// Lower-case words are the name, upper-case words are arguments, and words in brackets are optional.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::ctl {

struct usage_argument
{
    std::string field; // "message_to_student", "user"
    std::string flag;  // "--message-to-student"; empty: a positional argument
    bool is_required = false;
    bool is_switch = false; // a flag without a value
};

struct usage
{
    std::string name; // "grants unlock"
    std::vector<usage_argument> args;
};

usage parse_usage(std::string_view line);

} // namespace coursegate::ctl
