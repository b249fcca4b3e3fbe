// A visitor who requests a page or calls the API: identity and rights.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::http {
struct request;
}

namespace coursegate::site {

struct reader;

// How a session began.
// Column: accounts.sessions.signed_in_by.
BOOST_DEFINE_ENUM_CLASS(
    sign_in_kind, code, password, telegram, bot_link, google, stepik, mini_app, mail_link, staff_link)

// An unknown kind does not prove that the visitor owns the account.
constexpr sign_in_kind fallback_of(sign_in_kind)
{
    return sign_in_kind::staff_link;
}

// Whether the session began with a code or a link that staff issued, so that the visitor may be that staff member.
constexpr bool is_issued_by_staff(std::optional<sign_in_kind> signed_in_by)
{
    if (!signed_in_by)
        return false;
    switch (*signed_in_by) {
    case sign_in_kind::password:
    case sign_in_kind::telegram:
    case sign_in_kind::bot_link:
    case sign_in_kind::google:
    case sign_in_kind::stepik:
    case sign_in_kind::mini_app:
    case sign_in_kind::mail_link:
        return false;
    case sign_in_kind::code:
    case sign_in_kind::staff_link:
        break;
    }
    return true;
}

// How strongly a visitor is authenticated.
struct auth_state
{
    std::optional<sign_in_kind> signed_in_by{}; // empty: there is no session
    base::time_point signed_in_at{};
    // When the second factor was verified in this session.
    std::optional<base::time_point> second_factor_verified_at{};
    bool has_factor = false; // the account has a second factor
    base::time_point now{};  // by the database's clock
};

// The program that holds ADMIN_API_TOKEN.
inline constexpr std::string_view admin_token = "admin-token";

// A user who is signed in on the site or calls with an API key, or a program that belongs to no user.
struct visitor
{
    base::uuid user_id{};
    base::uuid session_id{}; // the session of this request
    std::string email;
    std::string first_name;
    std::string last_name;
    std::string language;                   // "ru", "uk", "en"
    std::string time_zone;                  // IANA name, "UTC" when unknown
    std::string csrf;                       // for the hidden field "csrf" of every form; bound to the session
    std::set<std::string> roles;            // role.hpp; everybody is a student
    std::set<std::int64_t> authors_of{};    // courses
    std::optional<base::uuid> api_key_id{}; // set for an API key; then there is no session
    std::set<std::string> scopes{};         // the scopes of that key
    std::optional<std::string> via_daemon{}; // the daemon that acts for the user; then no session or key
    std::string program{}; // "admin-token", or a daemon that acts for itself; then there is no user
    std::optional<std::string> on_behalf_of{}; // the person that the admin token's holder names
    auth_state auth{};                         // how strongly the user is authenticated in this session
    team_rights teams{};
    right route_needs = right::owner; // set by the middleware, from the route's declaration
    std::string path{}; // of the requested page, whose tab the navigation marks; only web-gateway sets it
    // The field for which this request's form was refused. record_form_error() sets it, and the middleware shows the
    // error there.
    mutable std::string refused_field{};

    bool is_authenticated() const { return !user_id.is_nil() || !program.empty(); }
    bool is_in_mini_app() const { return auth.signed_in_by == sign_in_kind::mini_app; }
    bool has_role(std::string_view role) const { return roles.count(std::string(role)) > 0; }
    std::string name() const; // "user/<id>" or the program, as in the audit log and events
    // The visitor as the actor of this request, for the audit log and events.
    actor as_actor(const http::request& request) const;
};

// The visitor as the reader of a page.
reader reader_of(const visitor& viewer);

// What the visitor may do on the route of this request.
staff_rights rights_of(const visitor& viewer);
// The visitor's rights where `required_right` is required: for a part of a page, or an action with its own permission.
staff_rights rights_of(const visitor& viewer, right required_right);

// Throw `request_error`, as staff_rights.hpp says.
void require_can_view(const visitor& viewer, std::int64_t course_id);
void require_can_repair(const visitor& viewer, std::int64_t course_id);
void require_can_edit(const visitor& viewer, std::int64_t course_id);

} // namespace coursegate::site
