// Days with 23 and 25 hours, purchases side by side and in a row, and people who change their time zone to get more.
#include "domain/daily_quota.hpp"

#include "coursegate/site/local_dates.hpp"

#include <catch2/catch.hpp>

#include <map>
#include <random>
#include <set>

using namespace coursegate;
using namespace coursegate::fulfilment;
using namespace std::chrono_literals;

namespace {

base::time_point parse_time(const std::string& text)
{
    return base::parse_iso8601(text).value();
}

buyer_day quota_day_in_zone(
    const std::string& zone, base::time_point now, const std::optional<buyer_day>& last = {})
{
    site::reader viewer;
    viewer.time_zone = zone;
    const buyer_day today{site::format_iso_date(now, viewer), site::recent_day_starts(now, 1, viewer).back()};
    return current_quota_day(
        now, last, today, last ? site::parse_day_range(last->date, viewer)->to : today.ends_at);
}

// Somebody who takes every unit that they can get.
class greedy_buyer
{
public:
    greedy_buyer(int submissions_per_day, std::vector<purchase> bought)
        : units_a_day_(submissions_per_day), bought_(std::move(bought))
    {}

    quota quota_at(base::time_point now, const std::string& zone)
    {
        day_ = quota_day_in_zone(zone, now, last_);
        auto counted = bought_;
        for (auto& purchase : counted) {
            purchase.used_that_day = used_[purchase.order_id][day_.date];
            for (const auto& [date, n] : used_[purchase.order_id])
                purchase.used += n;
        }
        return compute_quota(counted, units_a_day_, now, day_);
    }
    int use_all_units(base::time_point now, const std::string& zone)
    {
        int taken = 0;
        while (const auto order = quota_at(now, zone).next_order_id) {
            ++used_[*order][day_.date];
            last_ = day_;
            ++taken;
        }
        return taken;
    }
    int units_used(const base::uuid& order)
    {
        int out = 0;
        for (const auto& [date, n] : used_[order])
            out += n;
        return out;
    }

private:
    int units_a_day_;
    std::vector<purchase> bought_;
    std::map<base::uuid, std::map<std::string, int>> used_;
    std::optional<buyer_day> last_;
    buyer_day day_;
};

purchase make_purchase(const std::string& since, const std::string& until)
{
    purchase out;
    out.order_id = base::new_uuid();
    out.since = parse_time(since);
    if (!until.empty())
        out.until = parse_time(until);
    return out;
}

} // namespace

TEST_CASE("units come back at the buyer's midnight, on days with 23 and 25 hours, too")
{
    const auto [now, again] = GENERATE(table<std::string, std::string>({
        {"2026-12-21T10:00:00Z", "2026-12-21T23:00:00Z"}, // Berlin in winter
        {"2026-03-28T23:30:00Z", "2026-03-29T22:00:00Z"}, // 23 hours
        {"2026-10-24T22:30:00Z", "2026-10-25T23:00:00Z"}, // 25 hours
    }));
    greedy_buyer anna(2, {make_purchase("2026-01-01T00:00:00Z", "")});
    CHECK(anna.use_all_units(parse_time(now), "Europe/Berlin") == 2);
    CHECK(anna.quota_at(parse_time(now), "Europe/Berlin").next_submission_at == parse_time(again));
    CHECK(anna.use_all_units(parse_time(again) - 1s, "Europe/Berlin") == 0);
    CHECK(anna.use_all_units(parse_time(again), "Europe/Berlin") == 2);
}

TEST_CASE("of two packages the one that ends first is used first")
{
    const auto longer = make_purchase("2026-12-01T00:00:00Z", "2026-12-31T00:00:00Z");
    const auto shorter = make_purchase("2026-12-10T00:00:00Z", "2026-12-24T00:00:00Z");
    greedy_buyer anna(1, {longer, shorter});
    const auto now = parse_time("2026-12-20T12:00:00Z");
    CHECK(anna.quota_at(now, "UTC").left == 2);
    CHECK(anna.quota_at(now, "UTC").next_order_id == shorter.order_id);
    CHECK(anna.use_all_units(now, "UTC") == 2);
    CHECK(anna.units_used(longer.order_id) == 1);
    CHECK(anna.quota_at(now, "UTC").until == longer.until);
}

TEST_CASE("a renewal continues from the end: no day has two quotas, and none is lost")
{
    const auto first = make_purchase("2026-12-01T10:00:00Z", "2026-12-11T10:00:00Z");
    const auto second = make_purchase("2026-12-11T10:00:00Z", "2026-12-21T10:00:00Z");
    greedy_buyer anna(3, {second, first});
    int taken = 0;
    for (auto now = first.since; now < *second.until; now += 1h)
        taken += anna.use_all_units(now, "UTC");
    CHECK(taken == 60);
    greedy_buyer boris(3, {second, first});
    CHECK(boris.use_all_units(parse_time("2026-12-11T09:00:00Z"), "UTC") == 3);
    CHECK(boris.use_all_units(parse_time("2026-12-11T11:00:00Z"), "UTC") == 0);
}

TEST_CASE("the next submission time is the start of a future package, and there is none after its last day")
{
    const auto later = make_purchase("2026-12-24T10:00:00Z", "2026-12-25T10:00:00Z");
    greedy_buyer anna(1, {later});
    const auto before = anna.quota_at(parse_time("2026-12-20T00:00:00Z"), "UTC");
    CHECK(before.left == 0);
    CHECK(before.next_submission_at == later.since);
    CHECK(anna.use_all_units(parse_time("2026-12-24T11:00:00Z"), "UTC") == 1);
    // One day is one unit.
    CHECK_FALSE(anna.quota_at(parse_time("2026-12-24T12:00:00Z"), "UTC").next_submission_at);
    CHECK_FALSE(anna.quota_at(parse_time("2026-12-26T00:00:00Z"), "UTC").next_submission_at);
}

TEST_CASE("a new time zone brings no unit before the day that was begun is over")
{
    greedy_buyer anna(2, {make_purchase("2026-12-01T00:00:00Z", "")});
    const auto now = parse_time("2026-12-21T21:30:00Z"); // 22:30 in Berlin, 00:30 the next day in Moscow
    CHECK(anna.use_all_units(now, "Europe/Berlin") == 2);
    CHECK(anna.use_all_units(now, "Europe/Moscow") == 0);
    CHECK(anna.quota_at(now, "Europe/Moscow").next_submission_at == parse_time("2026-12-21T23:00:00Z"));
    CHECK(anna.use_all_units(parse_time("2026-12-21T23:00:00Z"), "Europe/Moscow") == 2); // the 22nd
    CHECK(anna.use_all_units(parse_time("2026-12-22T21:00:00Z"), "America/New_York") == 0);
    // Still the 22nd there.
    CHECK(anna.use_all_units(parse_time("2026-12-23T04:59:00Z"), "America/New_York") == 0);
    CHECK(anna.use_all_units(parse_time("2026-12-23T05:00:00Z"), "America/New_York") == 2);
}

TEST_CASE("changing the time zone repeatedly yields no more units than were bought")
{
    const std::vector<std::string> zones{"UTC", "Europe/Berlin", "Europe/Moscow", "Asia/Vladivostok",
        "Pacific/Kiritimati", "Pacific/Niue", "America/New_York", "Asia/Kathmandu", "Australia/Lord_Howe"};
    for (unsigned seed = 1; seed <= 20; ++seed) {
        INFO("seed " << seed);
        std::mt19937 random(seed);
        const auto purchase = make_purchase("2026-03-15T07:20:00Z", "2026-04-14T07:20:00Z");
        greedy_buyer anna(2, {purchase});
        std::multiset<base::time_point> taken;
        for (auto now = purchase.since; now < *purchase.until; now += 1h)
            for (int n = anna.use_all_units(now, zones[random() % zones.size()]); n > 0; --n)
                taken.insert(now);
        CHECK(taken.size() <= 60);
        // Nor can units be used early: any week spans eight dates, and the zones lie little more than a day apart.
        for (const auto t : taken)
            CHECK(std::distance(taken.lower_bound(t), taken.lower_bound(t + 24h * 7)) <= 2 * (8 + 2));
    }
}
