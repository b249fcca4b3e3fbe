// The tab "Overview" of a show, and its API.
#include "handlers/reminders/staff_pages.hpp"
#include "handlers/shows/status_data.hpp"
#include "storage/reminders/numbers.hpp"
#include "storage/shows/shows.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/days.hpp"
#include "coursegate/site/input.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_words.hpp"
#include "coursegate/site/part.hpp"
#include "coursegate/site/reading.hpp"
#include "coursegate/site/typed_time.hpp"

#include <nlohmann/json.hpp>

#include <functional>

namespace coursegate::box_office {
namespace {

// `key` gets the name `name`, and `write` writes the amounts.
nlohmann::json takings_as_json(const std::vector<takings>& rows, const std::string& name,
    const std::function<std::string(const base::money&)>& write)
{
    auto out = nlohmann::json::array();
    for (const auto& t : rows) {
        const auto in = base::parse_currency(t.currency).value();
        out.push_back({{"currency", t.currency}, {"places", t.places}, {"paid", write({t.paid, in})},
            {"refunded", write({t.refunded, in})}});
        if (!name.empty())
            out.back()[name] = t.key;
    }
    return out;
}

nlohmann::json numbers_as_json(
    const show_numbers& n, const std::function<std::string(const base::money&)>& write)
{
    return {{"sold", n.sold}, {"held", n.held}, {"free", site::json_of(n.free)}, {"waiting", n.waiting},
        {"by_season", n.by_season}, {"came", n.came}, {"without_ticket", n.without_ticket},
        {"kinds", site::json_of(n.kinds)}, {"totals", takings_as_json(n.totals, "", write)},
        {"days", takings_as_json(n.days, "day", write)},
        {"sources", takings_as_json(n.sources, "came_by", write)}};
}

nlohmann::json overview_data(const site::page_words& words, const show& s, const show_numbers& n)
{
    const auto in_words = [&](const base::money& m) {
        return m.parts == 0 ? std::string() : base::shown(m, words.language());
    };
    auto data = numbers_as_json(n, in_words);
    for (auto& row : data["days"])
        row["day"] = words.day(site::day_named(row["day"].get<std::string>(), words.seen_by).value().from);
    for (auto& row : data["kinds"]) {
        row["has_limit"] = !row["free"].is_null();
        row["has_line"] = row["waiting"] != 0;
    }
    data.update({{"show_id", base::to_string(s.show_id)}, {"title", s.title},
        {"sells", !s.is_draft() && !n.kinds.empty()}, {"has_sold", !n.totals.empty()},
        {"has_limit", n.free.has_value()}, {"has_line", n.waiting > 0}, {"has_held", n.held > 0},
        {"has_seasons", n.by_season > 0}, {"lacks_tickets", n.without_ticket > 0},
        {"has_begun", n.came > 0 || (!s.is_online && !s.is_cancelled() && s.starts_at <= words.now())},
        {"zone", site::zone_in_words(words, s.time_zone, s.starts_at)}});
    return data;
}

async::task<http::response> overview_page(const context& d, http::request& request, const visitor& who)
{
    const auto show_id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto source = site::checked_line(query.text("from").value_or(""), "from", 32);
    query.finish();
    show s;
    show_status status;
    auto body = [&](db::transaction& tx) {
        s = show_to_see(tx, who, show_id);
        status = status_of(tx, s);
        return numbers_of(tx, s);
    };
    const auto numbers = co_await d.db.snapshot(body);
    const site::page_words words(d.pages, who);
    auto data = overview_data(words, s, numbers);
    data["tab"] = {{"numbers", true}, {"live", s.has_studio()},
        {"without_people", !site::rights_of(who, site::right::students).sees(s.course_id)}};
    data["status"] = status_data(d, who, s, status);
    data["from"] = source;
    if (!source.empty())
        data["counting_link"] = d.site_url + s.path() + "?from=" + base::percent_encode(source);
    auto part = d.pages.draw("event_overview", data, reader_of(who));
    part.is_wide = true;
    co_return answer_of(part);
}

async::task<http::response> get_numbers_route(const context& d, http::request& request, const visitor& who)
{
    const auto show_id = site::path_uuid(request, "show_id");
    site::query_reader(request).finish();
    auto body = [&](db::transaction& tx) { return numbers_of(tx, show_to_see(tx, who, show_id)); };
    const auto numbers = co_await d.db.snapshot(body);
    co_return http::response::json(200, numbers_as_json(numbers, base::decimal_of));
}

} // namespace

std::vector<site::inner_route> numbers_routes(const context& d)
{
    const auto by = site::with_context(d);
    return {
        {"GET", "/admin/events/{id}", by(overview_page)},
        {"GET", "/v1/shows/{show_id}/numbers", by(get_numbers_route)},
    };
}

} // namespace coursegate::box_office
