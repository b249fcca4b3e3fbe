// What archiving a course would end.
#pragma once

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {

// The paid subscriptions that would stop renewing; 0 if the course is archived already. A bundle renews until its last
// course is archived.
std::int64_t count_ending_subscriptions(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::web_gateway
