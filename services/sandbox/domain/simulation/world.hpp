// Everything the sandbox holds in memory: accounts and applications at Stepik, courses with their gradebooks,
// Boomstream projects, Telegram, payments, and the control API's settings. Lives on one executor; not thread safe.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/result.hpp"
#include "domain/boomstream/pay_per_view.hpp"
#include "domain/crypto_pay/app.hpp"
#include "domain/model/scripted_responses.hpp"
#include "domain/simulation/call_log.hpp"
#include "domain/simulation/fault_rules.hpp"
#include "domain/simulation/school.hpp"
#include "domain/simulation/webhook_delivery.hpp"
#include "domain/simulation_settings.hpp"
#include "domain/stepik/course.hpp"
#include "domain/stepik/gradebook.hpp"
#include "domain/stripe/checkout.hpp"
#include "domain/telegram/messenger.hpp"
#include "domain/yookassa/shop.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace coursegate::sandbox {

enum class world_errc
{
    taken = 1, // the id, client id or code exists already
    unknown_course,
    unknown_project,
};
const std::error_category& world_category() noexcept;
std::error_code make_error_code(world_errc code) noexcept;

// The sample course's data, as text (embedded in the program).
struct sample
{
    std::string_view course;       // course/247644.tsv
    std::string_view recorded_row; // course/recorded-row.tsv
};

// An application registered at Stepik; its client_credentials token acts as `account`.
struct application
{
    std::string client_id, client_secret;
    std::int64_t account = 0;
};

struct classroom
{
    explicit classroom(sandbox::course outline) : course(std::move(outline)), grades(course) {}

    sandbox::course course;
    gradebook grades;
    std::string project_key; // the Boomstream project with its videos
};

class world
{
public:
    static constexpr std::int64_t sample_course = 247644;
    static constexpr std::int64_t first_student = 900'001'001;

    world(const base::clock& clock, sample data, sandbox::school content = {});

    // Restores the initial state: the sample course with its one recorded (staff) row, client "sandbox-client" /
    // "sandbox-secret", project key "sandbox-key" with the group SBXGROUP, the single subscriptions SBXVIDEO and
    // SBXVISIT, and one single subscription per lesson. The courses of `school`, if it has any, replace the sample course.
    void reset();

    base::time_point now() const { return clock_.now(); }

    sandbox::school school;
    sandbox::settings settings;
    fault_plan faults;
    call_log calls;
    seeded_random random;

    // Stepik ------------------------------------------------------------------------------------------------
    const std::vector<std::unique_ptr<classroom>>& classrooms() const { return classrooms_; }
    classroom* find_course(std::int64_t id) const;

    struct course_request
    {
        std::int64_t id = 0;
        std::string title; // empty: the sample's
        std::string client_id, client_secret;
        std::string project_key; // empty: the sample's project; a new key makes a new project
        bool same_lessons = false;
        // The course whose lessons, owner and project it gets; 0: the sample, with a new owner.
        std::int64_t copy_of = 0;
    };
    base::result<classroom*> add_course(const course_request& request); // taken (course or client id)

    const person* find_person(std::int64_t id) const;
    const person& add_person(
        std::int64_t id, std::string first_name, std::string last_name, std::string email);

    struct student_request
    {
        std::optional<std::int64_t> user;         // empty: the next from 900001001
        std::string first_name, last_name, email; // empty: invented from the id
        bool is_teacher = false;
        std::int64_t class_id = 0;
        int passed_lessons = 0;
        bool viewed = false; // opened the course at least once
        std::optional<base::time_point> joined_at, viewed_at;
    };
    const enrollment& add_student(classroom& classroom, const student_request& request);

    // The student passes in every course that has the step and lists the student; the result is for `classroom`.
    base::result<gradebook::pass_result> pass_lesson(
        classroom& classroom, std::int64_t user, std::int64_t lesson, int tries);
    base::result<gradebook::pass_result> pass_step(
        classroom& classroom, std::int64_t user, std::int64_t step, int tries);

    void put_application(const application& client) { applications_[client.client_id] = client; }
    const application* find_application(std::string_view client_id) const;
    const std::map<std::string, application, std::less<>>& applications() const { return applications_; }
    std::string issue_token(std::int64_t account); // random; good for settings.token_seconds
    // Issues an authorization code. It is valid once, for the same application and redirect URI, within a minute.
    std::string issue_auth_code(
        const application& client, std::int64_t account, std::string redirect_uri, std::string challenge);
    // Redeems a code; nullopt if it is not valid. The code is spent even if the application or redirect URI is wrong.
    std::optional<std::int64_t> redeem_auth_code(std::string_view code, const application& client,
        std::string_view redirect_uri, const std::string& verifier);
    // The account behind a token; nullopt when it is unknown or expired.
    std::optional<std::int64_t> account_of_token(std::string_view token) const;
    void expire_tokens() { tokens_.clear(); }
    // A refresh token is valid once, for the same application. Redeeming it returns its account.
    std::string issue_refresh_token(const application& client, std::int64_t account);
    std::optional<std::int64_t> redeem_refresh_token(const std::string& text, const application& client);
    void revoke_tokens(std::int64_t account); // access and refresh tokens

    id_source ids;

    // Boomstream --------------------------------------------------------------------------------------------
    const std::vector<std::unique_ptr<project>>& projects() const { return projects_; }
    project* find_project(std::string_view key) const;
    // The former key is rejected from now on. Videos, subscriptions and buyers stay.
    void rotate_project_key(project& rotated, const std::string& key);
    project* project_with_media(std::string_view code) const;
    // Makes sure every lesson of the course has a video and a single subscription in its project.
    void ensure_lesson_videos(const classroom& classroom);

    // Codes given to a lesson of a project.
    std::string media_code(const project& project, std::int64_t lesson) const;
    std::string lesson_subscription_code(const project& project, std::int64_t lesson) const;
    std::string group_subscription_code(const project& project) const;

    // Telegram ----------------------------------------------------------------------------------------------
    telegram::messenger messenger;
    // Every Stepik user has a Telegram account, whose id is the Stepik ID plus this offset.
    static constexpr std::int64_t telegram_offset = 6'000'000'000;
    // nullptr if there is no such account. A Stepik user's account is created on first use.
    const telegram::account* find_telegram_account(std::int64_t id);

    // Payments ----------------------------------------------------------------------------------------------
    sandbox::yookassa::yookassa_shop yookassa;
    sandbox::crypto_pay::crypto_pay_app crypto_pay;
    sandbox::stripe::stripe_checkout stripe;
    std::deque<std::shared_ptr<webhook_delivery>> webhook_log; // the oldest first

    sandbox::model::script model;

    // The state of the page's game day; reset() keeps it.
    struct
    {
        std::string report = "{}"; // JSON
        bool is_requested = false;
    } game_day;

private:
    struct token
    {
        std::int64_t account = 0;
        base::time_point expires_at{};
    };
    struct refresh_token
    {
        std::string client_id;
        std::int64_t account = 0;
    };
    struct auth_code
    {
        std::string client_id, redirect_uri, challenge;
        std::int64_t account = 0;
        base::time_point expires_at{};
    };
    int code_series_of(const project& project) const;
    classroom& add_classroom(course outline, const std::string& project_key);
    project& add_project(std::string key, std::string name);

    const base::clock& clock_;
    sample data_;
    std::unordered_map<std::int64_t, std::unique_ptr<person>> people_;
    std::vector<std::unique_ptr<classroom>> classrooms_;
    std::map<std::string, application, std::less<>> applications_;
    std::unordered_map<std::string, token> tokens_;
    std::unordered_map<std::string, refresh_token> refresh_tokens_;
    std::unordered_map<std::string, auth_code> codes_;
    std::vector<std::unique_ptr<project>> projects_;
    std::int64_t next_student_ = first_student;
};

} // namespace coursegate::sandbox

template <>
struct std::is_error_code_enum<coursegate::sandbox::world_errc> : std::true_type
{};
