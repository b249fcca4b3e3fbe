// web-gateway without HTTP: the storage functions behind its forms, and the loader of the student's pages.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "model.hpp"
#include "school_database.hpp"

namespace coursegate::histories {

// A video for which a lesson's page has a player.
struct shown_video
{
    account_id account = 0;
    base::uuid user{};
    lesson_name lesson{};
    int part = 0;
    std::string video;
    std::string subscription;
    std::string code;
    bool awaits_call = false; // The page knows that Boomstream does not accept the code yet.
};

// The facts behind the page Health.
struct health_report
{
    struct waiting_lesson
    {
        account_id account = 0;
        lesson_name lesson{};

        auto operator<=>(const waiting_lesson&) const = default;
    };
    std::set<waiting_lesson> waiting;
    std::set<course_name> unexplained; // A student is overdue, but the course is ready or has no problem.
};

class gateway
{
public:
    gateway(school_database& database, const base::keyring& keys);

    void connect_courses(const model& school);
    // Creates the two accounts with which a history begins.
    void sign_up_student();
    // Does the site's part of a step that has changed the model from `before` to `after`.
    void perform(const step& next, const model& before, const model& after);

    // The job that announces the end of a course.
    void run_timer();

    std::vector<shown_video> read_pages(const model& school);
    health_report read_health();
    const base::uuid& user_of(account_id account) const { return users_.at(account); }

private:
    void sign_up(db::transaction& tx);
    void change_course(db::transaction& tx, const step& next, const model& before, const model& after);
    void change_student(db::transaction& tx, const step& next, const model& before);

    const base::keyring& keys_;
    db::session session_;
    std::vector<base::uuid> users_; // by account_id
    base::uuid last_batch_{};
};

} // namespace coursegate::histories
