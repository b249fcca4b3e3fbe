// Permissions that course team members can have and staff routes require. The author of a course holds every right in
// it.
#pragma once

#include <array>
#include <optional>
#include <string_view>

namespace coursegate::slices {

enum class right
{
    member, // everybody in the team: Today, the list of courses

    students, // see students, explain, write to them, open and close lessons with a reason
    homework, // review buyers' submissions
    course,   // videos, rules, texts
    sales,    // products, codes and orders, in all courses of the seller

    // Each of these is a separate permission, off by default.
    sign_in_links, // restore a student's sign-in
    exports,       // download tables of people and orders
    refunds,
    large_codes, // promo codes above 50 %
    free_access, // guests, invitations, orders that nobody pays for

    owner, // never given: keys, payouts, the team
};

// The rights that an owner can give, in the order of the team's page.
inline constexpr std::array grantable_rights{right::students, right::homework, right::course, right::sales,
    right::sign_in_links, right::exports, right::refunds, right::large_codes, right::free_access};

std::string_view to_string(right value); // "students", as in slice.json, the database and the API
std::optional<right> parse_right(std::string_view name);

} // namespace coursegate::slices
