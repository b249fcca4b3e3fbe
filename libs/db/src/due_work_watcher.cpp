#include "due_work_watcher.hpp"

#include "coursegate/db/transaction.hpp"

#include <fmt/format.h>

#include <utility>

namespace coursegate::db {

void due_work_watcher::add(const due_condition& condition, std::function<void()> wake)
{
    const std::lock_guard lock(mutex_);
    entries_.push_back({condition, std::move(wake)});
}

bool due_work_watcher::begin_check()
{
    const std::lock_guard lock(mutex_);
    if (is_checking_)
        return false;
    ++elapsed_;
    for (auto& e : entries_) {
        e.should_wake = elapsed_.count() % e.condition.interval.count() == 0;
        is_checking_ = is_checking_ || e.should_wake;
    }
    return is_checking_;
}

void due_work_watcher::evaluate(transaction& tx)
{
    std::unique_lock lock(mutex_);
    std::vector<std::string> columns;
    std::vector<bool> turns;
    for (const auto& watched : entries_) {
        turns.push_back(watched.should_wake);
        // The subquery hides the turns from the planner, so that one plan serves all checks.
        columns.push_back(fmt::format("case when (select ($1::boolean[])[{}]) then {} end is true",
            turns.size(), watched.condition.sql));
    }
    lock.unlock();
    const auto sql = fmt::format("select {}", fmt::join(columns, ", "));
    const auto rows = tx.exec(statement{"db.find_due_work", sql}, turns);
    lock.lock();
    for (std::size_t i = 0; i < turns.size(); ++i)
        entries_[i].should_wake = rows[0][static_cast<int>(i)].as<bool>();
}

void due_work_watcher::end_check()
{
    const std::lock_guard lock(mutex_);
    is_checking_ = false;
    for (auto& e : entries_)
        if (std::exchange(e.should_wake, false))
            e.wake();
}

} // namespace coursegate::db
