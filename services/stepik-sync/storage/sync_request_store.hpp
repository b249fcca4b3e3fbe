// Stores "Refresh progress" requests, their cooldown for each student, and their responses.
//
// learning.sync_requests keys everything by the request's id, so a message delivered twice, or again after a crash,
// ends in one response: the response's event commits with the row that marks the request as answered.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/envelope.hpp"
#include "coursegate/events/sync_requested.hpp"
#include "storage/course_row.hpp"
#include "storage/progress_snapshots.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::stepik_sync {

struct request_claim
{
    bool is_answered = true; // earlier, or just now because of the cooldown, so Stepik is not called
    course_row course;
    bool has_other_courses = false; // that share the budget
};

class request_store
{
public:
    request_store(db::pool& pool, std::chrono::seconds cooldown);

    // Stores the request (idempotent by its id) and checks the cooldown. Another request for the same student
    // within the cooldown is answered at once; a redelivery of the same request is not held back.
    async::task<request_claim> begin_request(const events::sync_requested& request, events::cause cause);

    // Saves the snapshot and responds "checked", in one transaction. For staff, who have no progress, and for a person
    // without a row, the response is "not_enrolled", with a message.
    async::task<rows_saved> complete_request(
        const events::sync_requested& request, const progress_snapshot& snapshot, events::cause cause);

    // Responds "failed", with a message.
    async::task<void> fail_request(
        const events::sync_requested& request, std::string detail, events::cause cause);

private:
    db::pool& pool_;
    std::chrono::seconds cooldown_;
};

} // namespace coursegate::stepik_sync
