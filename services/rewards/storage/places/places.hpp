// Places as people see and change them: the author's switch, a student's own place, and hiding from it.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/staff.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

struct place_switch
{
    std::int64_t course_id = 0;
    std::string title;
    bool is_on = false;
    std::int64_t ranked = 0; // students with a place this month
};
BOOST_DESCRIBE_STRUCT(place_switch, (), (course_id, title, is_on, ranked))

// One for each course of `only` (nothing: all courses), by title.
std::vector<place_switch> place_switches(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& only);

// Idempotent. Throws `refused` for a course that does not exist, or that `may` does not change.
place_switch switch_places(db::transaction& tx, const site::actor& by, const site::staff_rights& may,
    std::int64_t course_id, bool is_on);

// A line of the month's ranking. It never says whose it is.
struct ranking_line
{
    std::int64_t place = 0; // from 1
    int points = 0;         // of this month
    bool is_me = false;
};
BOOST_DESCRIBE_STRUCT(ranking_line, (), (place, points, is_me))

struct own_place
{
    std::int64_t course_id = 0;
    std::string title;
    int points = 0;
    int month_points = 0; // months begin at midnight UTC
    bool is_hidden = false;
    std::optional<std::int64_t> place{}; // nothing: hidden, or without points this month
    std::vector<ranking_line> around{};  // the student, five before and five behind; empty without a place
    std::vector<std::string> medals{};   // the titles of the finished modules
};
BOOST_DESCRIBE_STRUCT(
    own_place, (), (course_id, title, points, month_points, is_hidden, place, around, medals))

// One for each course with places in which the person takes part, by title.
std::vector<own_place> places_of(db::transaction& tx, const base::uuid& user_id);

// Idempotent. Throws `refused` (not found) unless places_of() has the course.
own_place hide_from_places(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, bool is_hidden);

// A person who hid in either account stays hidden.
void join_places(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void forget_places(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::rewards
