// telegram.unsolicited_notifications: decides whether a notification that a course's staff caused may go out.
//
// The senders of such a notification are the course and all its authors, so a new course or a second author gives no
// new allowance. The decision is made here, long after the author has got a response, so no response shows a limit or
// a rejection. The row commits together with the notification: a crash before COMMIT counts nothing and sends nothing.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

// For each author, in 24 hours, to people who are not that author's students.
inline constexpr int daily_unsolicited_limit = 50;

enum class unsolicited_kind
{
    update, // a status update; any recipient can block it
    offer,  // an invitation or a gift; a non-student gets one per course
    video,  // about unlocked or expiring videos, which students always get
};

struct unsolicited_notification
{
    base::uuid user_id{};
    std::string deduplication_key; // a retry by another channel counts only once
    std::int64_t course_id = 0;
    unsolicited_kind kind = unsolicited_kind::update;
};

// The decision whether a notification may go out.
struct admission
{
    std::string drop_reason; // why the notification must not go out; empty: it may
    // For the link that blocks the senders; nullopt: the notification has no link.
    std::optional<base::uuid> token{};
    bool is_student = false; // the recipient is a student of the senders; set only with a token
};
admission check_sender_limits(db::transaction& tx, const unsolicited_notification& notification);

// Returns nullopt if no limit applies: the notification names no course, is a reply, or goes to the course's staff.
std::optional<unsolicited_notification> as_unsolicited(
    db::transaction& tx, const events::notification_requested& notification);

// The token that blocks the senders of an unsolicited notification_requested; nullopt for any other notification.
std::optional<base::uuid> find_block_token(db::transaction& tx, const base::uuid& notification_id);

// Whether the user has blocked the course or one of its authors.
bool has_blocked_course(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

} // namespace coursegate::telegram_bot
