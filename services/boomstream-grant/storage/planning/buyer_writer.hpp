// Stores what plans change about buyers. A buyer's row is also its next call: `due_at` puts it into the queue.
#pragma once

#include "coursegate/db/bulk_write.hpp"
#include "domain/plan/diff_buyers.hpp"
#include "storage/planning/student_rows.hpp"

namespace coursegate::boomstream_grant {

class buyer_writer
{
public:
    buyer_writer();

    // Queues the writes for one student. New buyers get their access codes from `codes`, and these are appended to
    // `student.codes`.
    void add(loaded_student& student, const buyer_changes& changes, access_code_chooser& codes);

    db::bulk_write updates, inserts;
    std::set<call_priority> queues_with_calls;

private:
    int added_count_ = 0;
};

} // namespace coursegate::boomstream_grant
