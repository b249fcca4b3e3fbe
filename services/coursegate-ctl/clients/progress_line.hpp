// A progress line for long work, shown only on a terminal. A script sees none of it.
#pragma once

#include <cstdint>
#include <string>

namespace coursegate::ctl {

class progress
{
public:
    progress();
    ~progress(); // erases the line
    progress(const progress&) = delete;

    // `all` is the total; 0 if it is unknown.
    void show(const std::string& label, std::int64_t completed, std::int64_t all);

private:
    bool is_terminal_;
};

} // namespace coursegate::ctl
