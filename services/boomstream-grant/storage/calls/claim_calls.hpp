// Takes due calls from the queue, and commits them as in flight before they are sent.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"
#include "domain/fair_scheduler.hpp"
#include "storage/calls/call.hpp"
#include "storage/courses/course_settings.hpp"

namespace coursegate::boomstream_grant {

struct claim_options
{
    call_priority priority = call_priority::fresh; // the queue
    int max_calls = 0;
    std::chrono::milliseconds duration{}; // until the outcome of a claimed call counts as unknown
    fair_scheduler scheduler{}; // courses take turns in its order; record the calls after the commit
    course_limiter limiter{};
    std::string placeholder_domain = default_placeholder_domain; // of made-up email addresses
};

struct claimed_calls
{
    std::vector<call> calls;
    bool has_more = false; // something due may be left
};

// Claims calls that are due in one queue. No call of a student's buyer goes out in any other way. Courses whose key does
// not work or can't be decrypted are skipped (flag_unreadable_api_keys reports it to the author). Students whose row
// another transaction has locked are left for a later round.
claimed_calls claim_calls(db::transaction& tx, const base::keyring& keys,
    const std::vector<course_row>& courses, claim_options options);

} // namespace coursegate::boomstream_grant
