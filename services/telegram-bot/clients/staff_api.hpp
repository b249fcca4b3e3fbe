// The gateway calls behind the /admin screens, made on behalf of the staff member. The gateway enforces that
// person's permissions.
#pragma once

#include "clients/gateway_client.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/states.hpp"
#include "coursegate/events/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// A value, or the gateway's error code ("forbidden", "user_not_found", …).
template <class T>
struct gateway_result
{
    std::optional<T> value{};
    std::string error_code{};

    explicit operator bool() const { return value.has_value(); }
    const T& operator*() const { return *value; }
    const T* operator->() const { return &*value; }
};

// The content of the site's page Today, in the staff member's language.
struct today_summary
{
    struct line
    {
        std::string sentence;
        std::string facts; // may be empty
        std::string label; // of the most likely next step
        std::string page;  // where that step is done: a path on the site
        bool is_news = false;
    };
    std::string headline;
    std::vector<line> lines;
};

struct failure_group
{
    std::int64_t course_id = 0;
    std::string reason;               // Boomstream's response; may be empty
    bool needs_manual_action = false; // false: retried automatically
    std::int64_t videos = 0;
    std::int64_t people = 0;
    std::optional<base::time_point> since{};

    std::string short_id() const; // a short id for a button; equal for equal causes
};

struct dead_letter_queue
{
    std::string queue;
    std::int64_t messages = 0;

    std::string short_id() const;
};

struct found_student
{
    base::uuid id{};
    std::string email;
    std::string name;
    std::string telegram_username;
    std::optional<std::int64_t> stepik_user_id{};
    bool has_code = false;

    std::string display_name() const { return name.empty() ? email : name; }
};

struct student_lesson
{
    std::int64_t id = 0;
    std::string title;
    courses::display_state state = courses::display_state::locked;
};

struct student_course
{
    std::int64_t id = 0;
    std::string title;
    std::vector<student_lesson> lessons; // in course order
    bool is_closed = false;              // for this student
};

struct lesson_grant
{
    std::string subscription;
    courses::grant_state state = courses::grant_state::pending;
    std::string provider_reason;
    std::optional<base::time_point> next_attempt_at{};
    std::optional<base::time_point> confirmed_at{};
    std::string revoked_by;
    std::string revoke_reason;
};

struct lesson_trail
{
    bool open = false;
    std::string student;
    std::string course_title;
    std::string lesson_title;
    std::string sentence;   // as the student reads it
    bool is_paused = false; // the course
    bool is_closed = false; // the course, for this student
    bool has_ended = false; // the student's access
    bool has_video = false;
    bool has_subscription = false; // a Boomstream subscription unlocks one of its videos
    std::int64_t steps_passed = 0;
    std::int64_t steps_total = 0;
    std::optional<base::time_point> latest_passed_at{};
    std::optional<base::time_point> last_read_at{};
    std::vector<lesson_grant> grants;
    std::string decided_by; // who unlocked or locked it manually; empty: nobody
    std::string decision_reason;
    bool was_unlocked_manually = false;
    std::vector<std::string> problems; // of the connections to Stepik and Boomstream
};

struct staff_request
{
    std::optional<events::manual_request_kind> kind{}; // nullopt: it is not about one lesson
    courses::request_state state = courses::request_state::pending;
    std::string detail;
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::optional<base::uuid> user_id{};
};

// Every call may throw base::dependency_down (gateway_client). A write carries its update's idempotency key, so
// repeating it after a crash is safe.
class staff_api
{
public:
    staff_api(gateway_client& gateway, const base::uuid& actor_id) : gateway_(gateway), actor_id_(actor_id) {}

    async::task<gateway_result<today_summary>> fetch_today_summary(
        std::string language, std::string time_zone);
    async::task<gateway_result<std::vector<failure_group>>> list_failures();         // the largest first
    async::task<gateway_result<std::vector<dead_letter_queue>>> list_dead_letters(); // for ops

    async::task<gateway_result<std::vector<found_student>>> find_students(std::string search, int limit);
    async::task<gateway_result<found_student>> fetch_student(base::uuid id);
    async::task<gateway_result<std::vector<student_course>>> list_lessons(
        base::uuid id, std::string language);
    async::task<gateway_result<lesson_trail>> explain_access(
        base::uuid id, std::int64_t course_id, std::int64_t lesson_id, std::string language);

    // Returns the id of the request, for fetch_request(). An empty `message_to_student` selects the default sentence.
    async::task<gateway_result<base::uuid>> request_lock_or_unlock(bool is_unlock, base::uuid id,
        std::int64_t course_id, std::int64_t lesson_id, std::string reason, std::string message_to_student,
        std::string key);
    async::task<gateway_result<staff_request>> fetch_request(base::uuid request_id);

    // Returns how many lessons were requested again.
    async::task<gateway_result<std::int64_t>> retry_failures(
        failure_group group, std::string reason, std::string key);
    async::task<gateway_result<bool>> redrive_dead_letters(
        std::string queue, std::string reason, std::string key);

private:
    async::task<gateway_response> get(std::string path);
    async::task<gateway_response> post(std::string path, nlohmann::json body, std::string key);

    gateway_client& gateway_;
    base::uuid actor_id_;
};

} // namespace coursegate::telegram_bot
