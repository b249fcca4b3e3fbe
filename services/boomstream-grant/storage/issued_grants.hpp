// Builds grant events from changed rows. Shared by all code that changes a grant's state.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/event.hpp"
#include "storage/confirmations.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

inline constexpr std::string_view service_name = "boomstream-grant";

// Columns that `returning` must have for the functions below.
#define COURSEGATE_GRANT_COLUMNS                                                                             \
    "g.grant_id, g.user_id, g.stepik_user_id, g.course_id, g.lesson_id, g.subscription_code, g.cause, "      \
    "g.lane, g.attempts,"                                                                                    \
    " g.passed_after, g.passed_before, g.seen_at, g.wanted_at, g.asked_at, g.confirmed_at, g.failed_at, "    \
    "g.next_try_at,"                                                                                         \
    " g.provider_reason, g.revoked_at, g.revoked_by, g.revoke_reason, g.entitled_by"

// The same for tell_revoked(), plus the explanation that the student may read.
#define COURSEGATE_REVOKED_COLUMNS                                                                           \
    COURSEGATE_GRANT_COLUMNS                                                                                 \
    ", (select r.for_student from requests r where r.user_id = g.user_id and r.course_id = g.course_id"      \
    "   and r.lesson_id = g.lesson_id and r.kind = 'revoke' order by r.requested_at desc, r.request_id desc" \
    "   limit 1) as for_student"

// The tell_ functions append the grant's event, except for a trial: a grant that only monitor's entitlement
// opens publishes nothing (access.v_trials).
using news = std::vector<events::envelope>;
void tell_issued(news& to, const pqxx::row& grant);
void tell_failed(news& to, const pqxx::row& grant);
void tell_revoked(news& to, const pqxx::row& grant);

confirmation confirmation_of(const pqxx::row& grant);

} // namespace coursegate::boomstream_grant
