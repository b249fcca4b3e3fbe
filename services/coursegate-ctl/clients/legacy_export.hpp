// Reads the export of a school's legacy system, written in Python: the file from its `dump_load.py dump`, and its
// menu_tree.py.
//
// The dump has a list of rows for each of the tables users, passwords, stepik_modules, stepik_lessons and
// telegram_users, in which a field without a value may be missing and dates are text. In the menu, a lesson is
// {"title": …, "lesson_id": …, "boom_media": …, "parent": …}, and one with several videos appears several times.
// Anything else is reported and skipped.
#pragma once

#include "domain/legacy_access.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::ctl {

struct legacy_user
{
    std::string row; // "users 17"
    std::string email, first_name, last_name, stepik_user_id, phone;
    std::string code; // 9 digits: opens videos at Boomstream, and was the legacy site's password
    legacy_access access;
    // Empty for a user with a role, and if invalid or shared with another user.
    std::string telegram_id, google_sub;
};

struct legacy_video
{
    std::int64_t lesson_id = 0; // Stepik's
    int part = 1;
    std::string code; // "HOP3CJoH"
};

struct legacy_export
{
    std::vector<legacy_user> people;
    std::vector<legacy_video> videos;
    std::vector<std::string> skipped; // "users 18: has no email"
};

// `menu`: the text of menu_tree.py, or nothing. `today` ("2026-01-02"): codes that expired earlier are skipped. Throws
// std::runtime_error when `dump` is not a legacy dump, or when a limit of access in it cannot be read.
legacy_export parse_legacy_export(const std::string& dump, const std::string& menu, const std::string& today);

} // namespace coursegate::ctl
