#include "storage/active_students.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "storage/course_columns.hpp"

namespace coursegate::stepik_sync {

namespace {

constexpr db::statement find_active_students{"learning.find_lookers", R"(
    select l.stepik_user_id, clock_timestamp() as found_at, v.course_id,
      v.state, v.stepik_client_id, v.stepik_client_secret_box, v.sweep_seconds, v.changed_at
    from accounts.v_lookers l join enrolments e using (stepik_user_id)
    join catalog.v_courses v on v.course_id = e.course_id and v.state = 'connected'
    where e.left_at is null and not e.is_teacher and e.last_read_at < now() - $1::bigint * interval '1 second'
    order by e.last_read_at limit 100)"};

constexpr db::statement find_old{"learning.is_looker_old", R"(
    select exists (select from enrolments where course_id = $1 and stepik_user_id = $2
      and last_read_at < now() - $3::bigint * interval '1 second') as is_old)"};

} // namespace

async::task<bool> active_student_store::is_old(const active_student& who, std::chrono::seconds age)
{
    const auto body = [&](db::transaction& tx) {
        const auto seconds = static_cast<std::int64_t>(age.count());
        return db::get<bool>(
            tx.exec(find_old, who.course.course_id, who.stepik_user_id, seconds)[0], "is_old");
    };
    co_return co_await pool_.read_once(body);
}

async::task<std::vector<active_student>> active_student_store::who_looks(std::chrono::seconds age)
{
    const auto seconds = static_cast<std::int64_t>(age.count());
    const auto body = [seconds](db::transaction& tx) {
        std::vector<active_student> out;
        for (const auto& row : tx.exec(find_active_students, seconds)) {
            active_student one;
            one.stepik_user_id = db::get<std::int64_t>(row, "stepik_user_id");
            one.course = read_course(row, db::get<std::int64_t>(row, "course_id"));
            one.found_at = db::get<base::time_point>(row, "found_at");
            one.found_here = std::chrono::steady_clock::now();
            out.push_back(std::move(one));
        }
        return out;
    };
    co_return co_await pool_.read_once(body);
}

async::task<rows_saved> active_student_store::save(const rows_to_save& rows)
{
    const auto body = [&](db::transaction& tx) {
        auto saved = save_rows(tx, rows);
        outbox::add_envelopes(tx, saved.events);
        return saved;
    };
    co_return co_await pool_.transact(body);
}

} // namespace coursegate::stepik_sync
