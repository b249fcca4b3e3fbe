#include "storage/shows/shows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/refused.hpp"
#include "coursegate/site/zones.hpp"

#include <cctz/time_zone.h>

#include <algorithm>
#include <cstdlib>

namespace coursegate::box_office {
namespace {

constexpr db::statement select_show_by_id{
    "tickets.select_show_by_id", "select * from tickets.shows where show_id = $1"};
constexpr db::statement lock_show_by_id{
    "tickets.lock_show_by_id", "select * from tickets.shows where show_id = $1 for no key update"};
constexpr db::statement select_kinds_of_show{"tickets.select_kinds_of_show",
    "select * from tickets.kinds where show_id = $1 and not is_pass order by number"};

// Minutes ahead of UTC.
int offset_of_zone(const std::string& time_zone, base::time_point t)
{
    cctz::time_zone zone;
    cctz::load_time_zone(time_zone, &zone); // an unknown zone is UTC
    return zone.lookup(std::chrono::floor<std::chrono::seconds>(t)).offset / 60;
}

} // namespace

std::optional<show> find_show(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_first<show>(tx.exec(select_show_by_id, show_id));
}

show show_to_see(db::transaction& tx, const site::visitor& who, const base::uuid& show_id)
{
    auto found = find_show(tx, show_id);
    if (!found || !site::rights_of(who).sees(found->course_id))
        throw site::not_found("There is no such event.");
    return std::move(*found);
}

show show_to_change(db::transaction& tx, const site::visitor& who, const base::uuid& show_id)
{
    site::must_change(who, show_to_see(tx, who, show_id).course_id);
    auto locked = db::read_first<show>(tx.exec(lock_show_by_id, show_id));
    if (!locked)
        throw site::not_found("There is no such event.");
    return std::move(*locked);
}

std::vector<kind> kinds_of(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_all<kind>(tx.exec(select_kinds_of_show, show_id));
}

std::string zone_in_words(const texts::voice& words, const std::string& time_zone, base::time_point t)
{
    const auto minutes = offset_of_zone(time_zone, t);
    std::string offset = "UTC";
    if (minutes != 0)
        offset += (minutes < 0 ? "−" : "+") + std::to_string(std::abs(minutes) / 60);
    if (minutes % 60 != 0)
        offset += ":" + std::to_string(std::abs(minutes) % 60);
    for (const auto& c : site::cities())
        if (c.time_zone == time_zone)
            return words.text(c.name) + ", " + offset;
    auto name = time_zone.substr(time_zone.rfind('/') + 1);
    std::ranges::replace(name, '_', ' ');
    return name == offset ? offset : name + ", " + offset;
}

time_in_words when_of(
    const show& s, const texts::catalogue& words, const texts::listener& reader, base::time_point now)
{
    const texts::voice there(words, {reader.language, s.time_zone}, now);
    auto local = there.moment(s.starts_at);
    if (s.time_zone != "UTC") // moment() names UTC by itself
        local += " (" + zone_in_words(there, s.time_zone, s.starts_at) + ")";
    if (reader.time_zone.empty() || reader.time_zone == "UTC" ||
        offset_of_zone(reader.time_zone, s.starts_at) == offset_of_zone(s.time_zone, s.starts_at))
        return {local, {}};
    return {texts::voice(words, reader, now).moment(s.starts_at), local};
}

} // namespace coursegate::box_office
