// notification_sent: a student was notified that videos are unlocked; once per notification and course. Published by
// telegram-bot, for Telegram and mail alike; read by web-gateway's feed.
#pragma once

#include "coursegate/events/enums.hpp"
#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct notification_sent
{
    static constexpr std::string_view type = "notification_sent";
    static constexpr int version = 1;

    base::uuid notification_id{}; // one message may cover several courses
    base::uuid user_id{};         // the account at Coursegate
    notification_channel channel{};
    std::int64_t course_id = 0;           // Stepik's id of the course
    std::vector<std::int64_t> lesson_ids; // the lessons whose videos the notification names, ascending
    base::time_point notified_at{};       // when Telegram or the mail server accepted the notification

    // "user/<id>"
    std::string subject() const { return subject_of_user(user_id); }
    void visit_fields(auto& fields)
    {
        fields.uuid("notification_id", notification_id);
        fields.uuid("user_id", user_id);
        fields.one_of("channel", channel);
        fields.id("course_id", course_id);
        fields.ids("lesson_ids", lesson_ids);
        fields.time("notified_at", notified_at);
    }
};

} // namespace coursegate::events
