// What only a person can put right, whoever found it: readings of Stepik, calls to Boomstream, comparisons with it.
// One list for the page of trouble and for programs, a plain sentence each, and the way to help.
#pragma once

#include "storage/access.hpp"
#include "storage/learning.hpp"
#include "storage/operations/buyers.hpp"
#include "storage/operations/trouble.hpp"

#include "coursegate/site/staff.hpp"
#include "coursegate/texts/voice.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

struct need
{
    // stepik, boomstream, subscription_gone, refused, devices, foreign_buyers, buyers_missing, codes_shared
    std::string_view kind;
    std::int64_t course_id = 0;
    std::string course_title;
    std::string sentence;
    std::string detail; // in the words of Stepik, Boomstream or the daemon that noticed; may be empty
    int people = 0;     // whom it keeps waiting, where that is known
    std::optional<base::time_point> since{};
    std::optional<base::uuid> user_id{}; // where it is one student's
    std::string email{};
    std::string page;       // of the site, where help is
    std::string_view way{}; // what the link to it says, a text; empty: a button does it (devices)
};

struct known_trouble
{
    std::vector<course> courses; // those that the reader sees
    std::map<std::int64_t, course_health> reading;
    std::map<std::int64_t, provider_health> provider;
    std::vector<failure_group> failures; // the largest first
    std::vector<used_up_devices> devices;
    std::vector<finding> findings;
};
known_trouble read_trouble(db::transaction& tx, const staff_rights& may, int most);

std::vector<need> needs_in(const texts::voice& say_it, const known_trouble& t);

// Where the grants of one cause are listed and asked for again.
std::string path_of(const failure_cause& c);

} // namespace coursegate::web_gateway
