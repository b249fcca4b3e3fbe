// Scanner sync: the offline ticket list that devices download, and the scans that they upload (tickets.scans).
//
// People at the door cannot wait for the network, so the phone decides at once. The server may overrule an admission
// for 1.5 seconds; later objections appear in the report. A scanner undoes only its own manual check-ins, so it
// cannot make a scanned ticket unused.
//
// A ticket admits once on each day of a show, by the venue's time zone. A show that ends by 08:00 starts no new day.
//
// Phones fetch the whole list every 10 seconds, or 30 above 1,000 tickets. Many phones share an IP address, so the
// scanner's routes have no rate limit (`providers` in slice.json). Only genuine codes and manual check-ins are stored.
#pragma once

#include "storage/check_in/entrances.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::box_office {

inline constexpr std::size_t max_scans_per_batch = 200; // they fit into a body of 64 KB

// All that a device needs to validate codes offline, as the JSON of GET /entrance/<secret>/list: `show` (its number),
// `time_zone`, `entrance`, `opens_at`, `closes_at`, `day_starts` (of the second and later days), `keys` and
// `ticket_types` by number, the numbers of the `stream_kinds`, which the scanner rejects, `entrances` (titles),
// `tickets` as [number, issue, name], and today's first `entries` as [number, time, index in entrances]. Times are Unix
// seconds, and issue 0 is a returned ticket. A device admits an authentic code that is newer than the list. When a show
// is postponed, the server and the devices discard scans from before the new `opens_at`.
std::string offline_ticket_list_json(db::transaction& tx, const entrance& entrance);

struct ticket_match
{
    int number = 0;
    std::string name; // empty if the link shows no names
    std::string kind;
};
BOOST_DESCRIBE_STRUCT(ticket_match, (), (number, name, kind))

// Up to ten tickets with this number or name, for a scanner without JavaScript. It reveals no more than the list does.
std::vector<ticket_match> search_tickets_at_entrance(
    db::transaction& tx, const entrance& entrance, const std::string& text);

struct scan
{
    base::uuid scan_id{};
    std::string code;
    std::optional<bool> is_admitted{}; // what the device showed; nullopt: the verdict decides
    base::time_point scanned_at{};
    std::optional<std::int64_t> number{}; // a manual check-in has the ticket's number instead of a code
    bool is_undone = false;               // takes back the manual check-in with this id
};

struct scan_result
{
    base::uuid scan_id{};
    scan_verdict verdict = scan_verdict::unknown;
    std::string name{};
    std::string kind{};
    std::optional<base::time_point> first_at{}; // the ticket's earliest other entry of that day
    std::optional<std::string> first_entrance{};
};
BOOST_DESCRIBE_STRUCT(scan_result, (), (scan_id, verdict, name, kind, first_at, first_entrance))

// Verifies the codes, stores each scan id once, and returns a verdict for each scan, in order. The tickets are locked,
// so of two entrances that scan a ticket at the same moment one gets `duplicate`. A crash before COMMIT stores nothing.
// After COMMIT the device may miss the response; it sends the same ids again, and gets the same verdicts.
std::vector<scan_result> record_scans(
    db::transaction& tx, const entrance& entrance, const std::vector<scan>& scans);

} // namespace coursegate::box_office
