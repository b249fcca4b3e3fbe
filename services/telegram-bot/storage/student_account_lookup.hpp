// The account behind a Telegram user: its permissions, language and time zone.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/staff_rights.hpp"
#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct student
{
    base::uuid user_id{};
    std::int64_t telegram_id = 0;
    texts::user_locale locale;         // language and time zone
    std::set<std::string> roles;       // author, support, ops, admin; most have none
    std::set<std::int64_t> authors_of; // courses
    site::team_rights teams{};
    bool is_locked = false; // the staff commands wait until the person enables them on the site

    bool is_staff() const { return !roles.empty() || !teams.empty(); }
};

// An empty account that the Mini App has created automatically counts as none, so that its owner is still offered the
// courses, and the ways to link an older account.
std::optional<student> find_student_by_telegram(db::transaction& tx, std::int64_t telegram_id);
std::optional<student> find_student_by_id(db::transaction& tx, const base::uuid& user_id);

// The account of a student who has passed every lesson with tasks in the course; else nullopt.
std::optional<base::uuid> find_user_if_completed(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id);

// Stores the language of a person without an account (telegram_users.language).
void save_language(db::transaction& tx, std::int64_t telegram_id, const std::string& language);

} // namespace coursegate::telegram_bot
