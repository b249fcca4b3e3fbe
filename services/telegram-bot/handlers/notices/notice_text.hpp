// The texts of notices, for Telegram and for mail: videos have opened, videos close soon, and notices that
// other daemons request.
#pragma once

#include "handlers/conversation/turn.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/events/notice_wanted.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct opened_video
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string title;                          // as Stepik has it
    std::string path;                           // of its page: "/lessons/501"
    std::optional<std::chrono::seconds> took{}; // see time_to_open
};

// The summary of a course in which many videos opened at once: how many are open now.
struct opened_course
{
    std::string title;
    std::int64_t videos = 0;
};

struct opened
{
    std::vector<opened_video> videos;
    std::vector<opened_course> courses;
};

// A course whose videos close soon.
struct closing_course
{
    std::string title;
    base::time_point closes_at{};
};

// Has one ▶, for the first video.
message notice_message(const tools& with, const texts::voice& voice, const opened& what);

struct letter_text
{
    std::string subject;
    std::string text;
};
letter_text notice_letter(const tools& with, const texts::voice& voice, const opened& what);

message closing_message(const tools& with, const texts::voice& voice, const closing_course& what);
letter_text closing_letter(const tools& with, const texts::voice& voice, const closing_course& what);

// The end of a course is a notice of its own, told once.
events::notice_wanted course_finished(
    const base::uuid& user_id, std::int64_t course_id, const std::string& title);

message wanted_message(const tools& with, const texts::voice& voice, const events::notice_wanted& what);
letter_text wanted_letter(const tools& with, const texts::voice& voice, const events::notice_wanted& what);

// Adds the button and the link by which the reader refuses the notice's sender (storage/unasked_notices.hpp).
void offer_refusal(const tools& with, const texts::voice& voice, const base::uuid& token,
    message& by_telegram, letter_text& by_mail);

} // namespace coursegate::telegram_bot
