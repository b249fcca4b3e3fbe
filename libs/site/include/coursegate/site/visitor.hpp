// Somebody who asks for a page or by a program of theirs: who they are, and what they may.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/staff.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace coursegate::http {
struct request;
}

namespace coursegate::site {

struct reader;

// How well somebody has shown who they are.
struct proof
{
    std::string signed_in_by; // as in accounts.sessions
    base::time_point signed_in_at{};
    std::optional<base::time_point> factor_at{}; // the second factor was shown in this session
    bool has_factor = false;                     // the account has one
    base::time_point now{};                      // the database's
};

// The program that holds ADMIN_API_TOKEN.
inline constexpr std::string_view admin_token = "admin-token";

// Somebody who is signed in on the site, or whose program has shown their key; or a program of nobody's.
struct visitor
{
    base::uuid user_id{};
    base::uuid session_id{}; // the one they came with
    std::string email;
    std::string first_name;
    std::string last_name;
    std::string language;                   // "ru", "uk", "en"
    std::string time_zone;                  // IANA name, "UTC" when unknown
    std::string csrf;                       // for the hidden field "csrf" of every form; bound to the session
    std::set<std::string> roles;            // role.hpp; everybody is a student
    std::set<std::int64_t> authors_of{};    // courses
    std::optional<base::uuid> api_key_id{}; // it is a program of theirs: then there is no session
    std::set<std::string> scopes{};         // of that key
    std::optional<std::string> through{};   // a daemon speaks for them: neither
    std::string program{}; // "admin-token", or a daemon that speaks for itself: then there is no person
    std::optional<std::string> on_behalf_of{}; // whom the holder of the admin token names
    proof shown{};                             // how well they have shown who they are, in this session

    bool is_known() const { return !user_id.is_nil() || !program.empty(); }
    bool has_role(std::string_view role) const { return roles.count(std::string(role)) > 0; }
    std::string name() const; // "user/<id>", or the program, as audit log and events have it
    // What they do, as audit log and events name it.
    actor acting(const http::request& request) const;
};

// How pages address them.
reader reader_of(const visitor& who);

staff_rights rights_of(const visitor& who);

// Throw `refused`, as staff.hpp says.
void must_see(const visitor& who, std::int64_t course_id);
void must_repair(const visitor& who, std::int64_t course_id);
void must_change(const visitor& who, std::int64_t course_id);

} // namespace coursegate::site
