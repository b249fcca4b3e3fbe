// An event only signals that there is work. web-gateway stores each request in the transaction that authorised it, and
// we check the event against that row: otherwise a forged event could unlock videos to anybody.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>

namespace coursegate::boomstream_grant {

struct recorded_request
{
    base::uuid request_id{};
    events::work_request_kind kind{};
    std::int64_t course_id = 0;
    std::optional<std::int64_t> lesson_id{};
    std::optional<base::uuid> user_id{};
    bool is_undone = false; // the request must also have been undone
};

// Whether web-gateway has stored exactly this request.
bool is_request_recorded(db::transaction& tx, const recorded_request& request);

} // namespace coursegate::boomstream_grant
