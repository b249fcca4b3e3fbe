// Decides how a notification offers its reader to get no more of its kind.
#pragma once

#include "coursegate/events/notification_requested.hpp"

#include <string_view>

namespace coursegate::telegram_bot {

enum class opt_out
{
    none,
    settings,
    block_sender,
};

// Whether the topic has no switch in the settings.
inline bool is_fixed_topic(std::string_view topic)
{
    return topic == events::topics::purchases || topic == events::topics::account;
}

// Everybody must have a way to stop unsolicited messages. Students are pointed to the settings where the topic has a
// switch, because blocking the sender would also silence their own course.
inline opt_out choose_opt_out(std::string_view topic, bool is_unsolicited, bool is_student)
{
    const bool is_fixed = is_fixed_topic(topic);
    if (is_unsolicited && (!is_student || is_fixed || topic == events::topics::news))
        return opt_out::block_sender;
    // Messages about lessons are the most frequent ones, so they stay short.
    return is_fixed || topic == events::topics::lessons ? opt_out::none : opt_out::settings;
}

} // namespace coursegate::telegram_bot
