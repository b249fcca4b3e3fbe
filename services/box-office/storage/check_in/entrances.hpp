// Entrances (tickets.entrances): their scanner links, and the check-in report.
//
// A link works from 24 hours before the show until 6 hours after its end, and accepts queued scans for another week.
// A revoked link accepts nothing, not even queued scans.
//
// A link ends when somebody who created or saw it loses the permission `sales` or signs out everywhere. It shows
// names only while all of them have the permission `students`, and still scans without names.
#pragma once

#include "domain/check_in/entrance.hpp"
#include "domain/shows/show.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

BOOST_DESCRIBE_STRUCT(
    entrance, (), (entrance_id, show_id, title, shows_attendee_names, opens_at, closes_at, state))

// In any state; nullopt for a secret that no entrance has.
std::optional<entrance> find_entrance(db::transaction& tx, std::string_view secret);
std::vector<entrance> list_entrances(db::transaction& tx, const base::uuid& show_id); // the oldest first

// `show` comes from lock_editable_show(), here and below. Both functions write the audit log. Throws request_error
// for a bad title, the title of another entrance that is not revoked, or more than max_entrances.
entrance add_entrance(db::transaction& tx, const base::keyring& keys, const site::actor& by, const show& show,
    std::string_view title, bool shows_attendee_names);
// Idempotent. Throws request_error (not_found).
void revoke_scanner_link(
    db::transaction& tx, const site::actor& by, const show& show, const base::uuid& entrance_id);

// Call it wherever the link is shown. The link ends when one of its viewers loses `sales` or signs out everywhere, and
// shows no names while one of them may not see names. A nil `user_id`, the operator's token, is not recorded.
void record_link_viewer(db::transaction& tx, const base::uuid& entrance_id, const base::uuid& user_id);
// For a merged or erased account. Its rows stay under a random id, which has no permissions, so its links stay ended.
void anonymize_link_viewer(db::transaction& tx, const base::uuid& user_id);

struct check_in_count
{
    std::int64_t tickets = 0;
    std::int64_t checked_in = 0;
};
check_in_count count_todays_check_ins(db::transaction& tx, const base::uuid& show_id);

struct entrance_counts
{
    base::uuid entrance_id{};
    std::string title;
    std::int64_t checked_in = 0;     // tickets whose first entry was here
    std::int64_t rejected_scans = 0; // scans of this show's genuine codes
};
BOOST_DESCRIBE_STRUCT(entrance_counts, (), (entrance_id, title, checked_in, rejected_scans))

struct check_in_interval
{
    base::time_point since{};
    std::int64_t checked_in = 0;
};
BOOST_DESCRIBE_STRUCT(check_in_interval, (), (since, checked_in))

// A check-in that should have been rejected.
struct invalid_entry
{
    base::uuid ticket_id{};
    int number = 0;
    std::string name; // empty: the reader may not know it, or there is none
    std::string kind;
    scan_verdict reason = scan_verdict::duplicate; // or returned, or replaced
    base::time_point scanned_at{};
    std::string entrance;
    std::optional<base::time_point> first_at{}; // of a duplicate: the ticket's first entry of that day
    std::optional<std::string> first_entrance{};
};
BOOST_DESCRIBE_STRUCT(invalid_entry, (),
    (ticket_id, number, name, kind, reason, scanned_at, entrance, first_at, first_entrance))

struct check_in_report
{
    std::int64_t tickets = 0; // valid, or admitted
    std::int64_t checked_in = 0;
    std::vector<entrance_counts> by_entrance{};
    std::vector<check_in_interval> by_time{};
    std::vector<invalid_entry> duplicates{};
    std::vector<invalid_entry> invalid{}; // returned tickets and replaced codes that were admitted
};
BOOST_DESCRIBE_STRUCT(check_in_report, (), (tickets, checked_in, by_entrance, by_time, duplicates, invalid))

check_in_report load_check_in_report(db::transaction& tx, const base::uuid& show_id, bool with_names);

} // namespace coursegate::box_office
