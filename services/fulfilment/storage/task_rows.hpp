// Reads a task from its row. Private to storage/.
#pragma once

#include "storage/tasks.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::fulfilment {

// `row` has the columns of fulfilment.task_rows and fulfilment.task_topics.
task read_task(const pqxx::row& row);

// The task's target in the audit log. The course prefix lets the course's authors see the entry.
std::string task_audit_target(std::int64_t course_id, std::int64_t number);

} // namespace coursegate::fulfilment
