// Reads a task from its row. Private to storage/.
#pragma once

#include "storage/tasks.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::fulfilment {

#define TASK_COLUMNS                                                                                         \
    " t.task_id, t.number, t.package_id, p.course_id, p.title, p.category, t.user_id, t.address, t.words,"   \
    " t.fields, coalesce(f.name, '') as file, t.state, t.tries, t.created_at, t.free_at, t.due_at,"          \
    " t.ended_at, coalesce(l.said, '') as said, t.token, t.worker_id, coalesce(w.name, '') as worker,"       \
    " t.leased_until, t.begun"
#define WHAT_BELONGS_TO_TASK                                                                                 \
    " join fulfilment.packages p using (package_id) left join fulfilment.files f using (task_id)"            \
    " left join fulfilment.lease_ends l on l.token = t.token left join fulfilment.workers w on w.worker_id = t.worker_id"

task read_task(const pqxx::row& r);

// The task's target in the audit log. The course prefix lets the course's authors see the entry.
std::string target_of(std::int64_t course_id, std::int64_t number);

} // namespace coursegate::fulfilment
