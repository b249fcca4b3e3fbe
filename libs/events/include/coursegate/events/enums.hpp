// The closed sets that events carry. Publishers, consumers and the tables that store these words share the enums.
// A fallback (base/enums.hpp) applies to rows and to `grant_cause`; any other event field must have a word of its schema.
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::events {

// What an access rule is set on. A module is a section at Stepik.
BOOST_DEFINE_ENUM_CLASS(rule_scope, course, module, lesson)

// Where a course's keys come from.
// Column: catalog.courses.source.
BOOST_DEFINE_ENUM_CLASS(course_source, environment, admin)

// What unlocked a lesson: one of the rules, tasks that were sent for review, a person, another slice's entitlement, or
// `backfill` (the pass is older than the account, than the video, or than our first sync of the course).
// `unknown` is never written.
BOOST_DEFINE_ENUM_CLASS(grant_cause, on_pass, on_review, always, on_enrollment, with_previous, after_days,
    manual, entitled, backfill, unknown)

constexpr grant_cause fallback_of(grant_cause)
{
    return grant_cause::unknown;
}

// A new pass goes before the old passes of a course that was just connected.
// Column: access.grants.priority, access.buyers.priority.
BOOST_DEFINE_ENUM_CLASS(call_priority, fresh, backfill)

constexpr call_priority fallback_of(call_priority)
{
    return call_priority::backfill;
}

// What web-gateway has recorded behind an event that asks another daemon for work.
// Column: accounts.requests.kind.
BOOST_DEFINE_ENUM_CLASS(work_request_kind, grant, revoke, reset, sync, audit, devices, takeover)

// A person's decision about one lesson of one student.
BOOST_DEFINE_ENUM_CLASS(manual_request_kind, grant, revoke, reset)

// What happens to a buyer that exists at Boomstream and that Coursegate did not add.
enum class buyer_resolution
{
    keep,  // it becomes the student's, and the lessons that it unlocked stay open
    rules, // it becomes the student's, and the course's rules decide
    leave, // all such buyers of the course are left alone
};
BOOST_DESCRIBE_ENUM(buyer_resolution, keep, rules, leave)

// Of a request to read one student's progress.
// Column: learning.sync_requests.outcome.
enum class sync_outcome
{
    checked,      // the student's row of the grade book was read
    cooldown,     // it was read moments ago
    not_enrolled, // there is no row
    failed,
};
BOOST_DESCRIBE_ENUM(sync_outcome, checked, cooldown, not_enrolled, failed)

constexpr sync_outcome fallback_of(sync_outcome)
{
    return sync_outcome::failed;
}

// Column: telegram.notifications.channel.
BOOST_DEFINE_ENUM_CLASS(notification_channel, telegram, email)

// Why a Telegram gift was not sent: telegram.v_gift_calls.reason, which gift_status_changed tells rewards to read.
enum class gift_reason
{
    // With the state 'refused':
    not_enough_stars,
    sold_out,
    bot_limit_reached, // Telegram's limit for one buyer
    gone,              // not in the bot's list any more
    receiver_declines,
    not_in_their_country,
    no_chat_with_bot, // also: the account has no Telegram, or is gone
    not_in_channel,
    price_changed,
    text_refused,
    refused_by_telegram, // `detail` has Telegram's message
    over_limit,          // GIFTS_MAX_STARS_PER_DAY

    // With the state 'unknown', and with 'not_completed' once the list of transactions has shown that nothing was paid.
    unknown,
    // With the state 'not_completed': no call could be made for a day (Telegram unreachable, the bot gone).
    not_sent,
};
BOOST_DESCRIBE_ENUM(gift_reason, not_enough_stars, sold_out, bot_limit_reached, gone, receiver_declines,
    not_in_their_country, no_chat_with_bot, not_in_channel, price_changed, text_refused, refused_by_telegram,
    over_limit, unknown, not_sent)

} // namespace coursegate::events
