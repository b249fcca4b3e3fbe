#include "handlers/read_active_students.hpp"

#include "handlers/connection_watch.hpp"
#include "handlers/progress_metrics.hpp"

#include <iterator>
#include <utility>

namespace coursegate::stepik_sync {

namespace {

struct busy
{
    explicit busy(bool& flag) : flag_(flag) { flag_ = true; }
    ~busy() { flag_ = false; }
    busy(const busy&) = delete;
    bool& flag_;
};

} // namespace

read_active_students::read_active_students(stepik_client& stepik, const budget::call_budget& budget,
    active_student_store& store, const base::keyring& keys)
    : stepik_(&stepik), budget_(&budget), store_(&store), keys_(&keys)
{}

async::task<void> read_active_students::operator()()
{
    if (is_reading_)
        co_return;
    const busy reading{is_reading_};
    try {
        co_await read_all();
    }
    catch (const base::dependency_down&) {
        // Other components report the database outage; nothing waits for this reading.
    }
}

async::task<void> read_active_students::read_all()
{
    for (;;) {
        if (next_.empty()) {
            // Limit the rate of rounds, too: a student for whom Stepik returns no row keeps old results and
            // is found again.
            const auto now = std::chrono::steady_clock::now();
            if (now - round_began_ < least_age)
                co_return;
            auto found = co_await store_->who_looks(least_age);
            if (found.empty())
                co_return;
            round_began_ = now;
            next_.assign(std::make_move_iterator(found.begin()), std::make_move_iterator(found.end()));
        }
        const bool may = co_await budget_->is_spare();
        if (!may)
            co_return;
        const auto who = std::move(next_.front());
        next_.pop_front();
        const bool is_old = co_await store_->is_old(who, least_age);
        if (is_old) // another instance may have just read the student
            co_await read(who);
    }
}

// Ignores errors: the sweeps detect connection problems.
async::task<void> read_active_students::read(const active_student& who)
{
    const auto app = unseal(*keys_, who.course);
    if (!app.has_value())
        co_return;
    auto answer = co_await stepik_->grades_of(*app, who.stepik_user_id, lane::sweep);
    if (!answer.has_value())
        co_return;
    std::erase_if(answer->page.rows, [&](const grade_row& row) { return row.user != who.stepik_user_id; });
    rows_to_save rows;
    rows.course_id = who.course.course_id;
    rows.rows = &answer->page.rows;
    rows.read_at = who.database_time(answer->last_byte_at);
    rows.read_results = parse_results;
    const auto saved = co_await store_->save(rows);
    count_rows(saved, 0, "look", std::chrono::steady_clock::now() - answer->last_byte_at);
}

} // namespace coursegate::stepik_sync
