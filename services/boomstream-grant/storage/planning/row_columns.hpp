// The members that are read and written as the columns of the same names (libs/db's rows.hpp and bulk_write.hpp).
#pragma once

#include "domain/plan/request_responses.hpp"

#include <boost/describe/class.hpp>

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(grant, (),
    (grant_id, user_id, stepik_user_id, course_id, lesson_id, subscription_code, boom_media, videos, scopes,
        cause, entitled_by, adopted_at, priority, earliest_passed_at, latest_passed_at, seen_at, queued_at,
        state, playable_scopes, attempts, provider_reason, next_attempt_at, requested_at, request_deadline,
        failed_at, confirmed_at, buyer_id, end_date, closing, revocation_kind, revoked_by, revoke_reason,
        revoked_at))

BOOST_DESCRIBE_STRUCT(buyer, (),
    (buyer_id, course_id, subscription_code, scope, boom_media, state, boom_code_version, ends_at, end_date,
        priority, due_at, request_deadline, failures, unsent_count, reason, is_uncertain))

BOOST_DESCRIBE_STRUCT(published_verdict, (), (open, reason, detail, is_undeliverable))

BOOST_DESCRIBE_STRUCT(buyer_reschedule, (), (buyer_id, priority, boom_media, is_due_now))

BOOST_DESCRIBE_STRUCT(request_response, (), (state, detail, request_id))

} // namespace coursegate::boomstream_grant
