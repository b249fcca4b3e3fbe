// Students who have their pages open right now (accounts.v_lookers), oldest results first.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/course_row.hpp"
#include "storage/rows.hpp"

#include <chrono>
#include <cstdint>
#include <vector>

namespace coursegate::stepik_sync {

struct active_student
{
    std::int64_t stepik_user_id = 0;
    course_row course;
    base::time_point found_at{}; // the database's clock at found_here
    std::chrono::steady_clock::time_point found_here{};

    base::time_point database_time(std::chrono::steady_clock::time_point t) const
    {
        return found_at + std::chrono::duration_cast<base::duration>(t - found_here);
    }
};

class active_student_store
{
public:
    explicit active_student_store(db::pool& pool) : pool_(pool) {}

    // One entry per student and course, least recently read first. Skips results younger than `age`.
    async::task<std::vector<active_student>> who_looks(std::chrono::seconds age);
    async::task<bool> is_old(
        const active_student& who, std::chrono::seconds age); // the results are still older than `age`

    // Saves the rows as a sweep would: progress and its events in one transaction.
    async::task<rows_saved> save(const rows_to_save& rows);

private:
    db::pool& pool_;
};

} // namespace coursegate::stepik_sync
