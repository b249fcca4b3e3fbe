// An interface for reading one student's progress from Stepik. Both sources produce the same kind of row, so they
// share the rule for "passed", the storage and the events.
#pragma once

#include "clients/call_priorities.hpp"
#include "storage/progress_snapshots.hpp"

namespace coursegate::stepik_sync {

class progress_source
{
public:
    virtual ~progress_source() = default;

    // Stores no progress, so a crash only costs the calls. Errors: stepik_errc.
    virtual async::task<base::result<progress_snapshot>> read(
        const student_context& context, call_priority priority) = 0;
};

} // namespace coursegate::stepik_sync
