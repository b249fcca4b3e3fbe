// tickets.doors: links that only scan, and the report of what they have scanned.
#pragma once

#include "domain/shows/show.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

inline constexpr int most_doors = 50; // of a show, including the ended ones

struct door
{
    base::uuid door_id{};
    base::uuid show_id{};
    std::string title;
    bool shows_names = false;
    base::time_point opens_at{};
    base::time_point closes_at{};
    std::string state; // early, open, over, ended
};
BOOST_DESCRIBE_STRUCT(door, (), (door_id, show_id, title, shows_names, opens_at, closes_at, state))

// "/door/<secret>". The same for a door at each call.
std::string link_of(const base::keyring& keys, const base::uuid& door_id);
// In any state; nullopt for a secret that no door has.
std::optional<door> find_door(db::transaction& tx, std::string_view secret);
std::vector<door> doors_of(db::transaction& tx, const base::uuid& show_id); // the oldest first

// The caller of these two has the show from show_to_change(). Both write the audit log.
// Throws `refused`: a bad title, the title of another door that is not ended, or more than most_doors.
door add_door(db::transaction& tx, const base::keyring& keys, const site::actor& by, const show& s,
    std::string_view title, bool shows_names);
// A door that has ended already stays as it is. Throws `refused` (not_found).
void end_door(db::transaction& tx, const site::actor& by, const show& s, const base::uuid& door_id);

// Call it wherever the link is shown. The door shows no names while one of its readers may not see them. A nil `user_id`,
// the operator's token, is not noted.
void note_door_reader(db::transaction& tx, const base::uuid& door_id, const base::uuid& user_id);
// Without `to` the account is erased: its rows stay under a random id, which has no rights.
void move_door_reader(db::transaction& tx, const base::uuid& from, const std::optional<base::uuid>& to);

struct door_count
{
    base::uuid door_id{};
    std::string title;
    std::int64_t came_in = 0;     // tickets whose first entry was here
    std::int64_t turned_away = 0; // scans of this show's genuine codes
};
BOOST_DESCRIBE_STRUCT(door_count, (), (door_id, title, came_in, turned_away))

struct quarter_hour
{
    base::time_point since{};
    std::int64_t came_in = 0;
};
BOOST_DESCRIBE_STRUCT(quarter_hour, (), (since, came_in))

// An entry that should not have been.
struct wrong_entry
{
    base::uuid ticket_id{};
    int number = 0;
    std::string name; // empty: the reader may not know it, or there is none
    std::string kind;
    std::string why; // double, returned, replaced
    base::time_point scanned_at{};
    std::string door;
    std::optional<base::time_point> first_at{}; // of a double: the ticket's first entry
    std::optional<std::string> first_door{};
};
BOOST_DESCRIBE_STRUCT(
    wrong_entry, (), (ticket_id, number, name, kind, why, scanned_at, door, first_at, first_door))

struct entry_report
{
    std::int64_t tickets = 0; // valid, or let in
    std::int64_t came_in = 0;
    std::vector<door_count> by_door{};
    std::vector<quarter_hour> by_time{};
    std::vector<wrong_entry> doubles{};
    std::vector<wrong_entry> invalid{}; // returned tickets and replaced codes that were let in
};
BOOST_DESCRIBE_STRUCT(entry_report, (), (tickets, came_in, by_door, by_time, doubles, invalid))

entry_report report_of_doors(db::transaction& tx, const base::uuid& show_id, bool with_names);

} // namespace coursegate::box_office
