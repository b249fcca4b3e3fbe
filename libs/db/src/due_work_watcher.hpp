// Evaluates the conditions of pool::wake_when() together, in one statement.
#pragma once

#include "coursegate/db/pool.hpp"

#include <chrono>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

namespace coursegate::db {

// Thread-safe. One check runs at a time: begin_check(), then evaluate(), then end_check().
class due_work_watcher
{
public:
    void add(const due_condition& condition, std::function<void()> wake);

    // Call this once a second. Returns false if no condition has its turn, or if the last check has not ended.
    bool begin_check();
    void evaluate(transaction& tx);
    // Wakes those whose turn it is, unless evaluate() has found their condition false. So a check that fails
    // leaves no work undone, and the workers report the error as their own.
    void end_check();

private:
    struct entry
    {
        due_condition condition;
        std::function<void()> wake;
        bool should_wake = false;
    };

    std::mutex mutex_;
    std::vector<entry> entries_;
    std::chrono::seconds elapsed_{0};
    bool is_checking_ = false;
};

} // namespace coursegate::db
