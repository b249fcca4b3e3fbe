#include "coursegate/courses/library.hpp"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

namespace coursegate::courses {
namespace {

using texts::msg;

// Long enough for tonight's ticket to come first from the morning on.
constexpr std::chrono::hours urgent_before_venue{12};
constexpr std::chrono::hours urgent_before_online{1};
constexpr int max_home_items_per_kind = 2;

enum class shown_time
{
    none,
    start,
    expiry,
    date,
    payment_deadline,
    reservation_deadline,
};

struct item_kind
{
    std::string_view name;
    section_kind section{};
    std::string_view label;
    shown_time time = shown_time::none;
    std::string_view action{}; // empty: only the library lists it
};

// In the order of the home page.
constexpr item_kind item_kinds[] = {
    {"failed_renewal", section_kind::deadlines, msg("Renewal failed"), shown_time::payment_deadline,
        msg("Pay")},
    {"reserved_seat", section_kind::deadlines, msg("Seat reserved"), shown_time::reservation_deadline,
        msg("Complete your order")},
    {"live", section_kind::events, msg("On air"), shown_time::none, msg("Watch")},
    {"exam", section_kind::certificates, msg("Exam"), shown_time::none, msg("Take exam")},
    {"homework_review", section_kind::homework, msg("Homework reviewed"), shown_time::date,
        msg("Read feedback")},
    {"channel_invite", section_kind::channels, msg("Telegram channel"), shown_time::expiry,
        msg("Join channel")},
    {"ticket", section_kind::events, msg("Ticket"), shown_time::start, msg("Show ticket")},
    {"event", section_kind::events, msg("Event"), shown_time::start, msg("View event")},
    {"recording", section_kind::recordings, msg("Recording"), shown_time::expiry, msg("Watch")},
    {"season_pass", section_kind::events, msg("Season pass"), shown_time::expiry},
    {"channel", section_kind::channels, msg("Telegram channel"), shown_time::expiry},
    {"homework_package", section_kind::homework, msg("Homework review"), shown_time::expiry},
    {"certificate_pending", section_kind::certificates, msg("Get certificate")},
    {"certificate", section_kind::certificates, msg("Certificate"), shown_time::date},
    {"course_completed", section_kind::achievements, msg("Course completed"), shown_time::date},
    {"module_completed", section_kind::achievements, msg("Module completed"), shown_time::date},
    {"first_lesson", section_kind::achievements, msg("First lesson completed"), shown_time::date},
    {"tickets", section_kind::more, msg("My tickets")},
    {"streams", section_kind::more, msg("Streams and recordings")},
    {"submissions", section_kind::more, msg("Homework")},
    {"certificates", section_kind::more, msg("Certificates")},
    {"leaderboard", section_kind::more, msg("Leaderboard")},
    {"purchases", section_kind::more, msg("Purchases")},
};

constexpr std::pair<section_kind, std::string_view> section_titles[] = {
    {section_kind::deadlines, msg("Needs attention")}, {section_kind::events, msg("Events")},
    {section_kind::recordings, msg("Recordings")}, {section_kind::channels, msg("Channels")},
    {section_kind::homework, msg("Homework")}, {section_kind::certificates, msg("Certificates")},
    {section_kind::achievements, msg("Achievements")}, {section_kind::more, msg("More")}};

const item_kind* kind_of(const library_item& item)
{
    return std::ranges::find(item_kinds, std::string_view(item.kind), &item_kind::name);
}

// The person loses something by not acting before this time.
std::optional<base::time_point> deadline_of(const library_item& item)
{
    return kind_of(item)->section == section_kind::deadlines ? item.until : std::nullopt;
}

bool is_urgent(const library_item& item, base::time_point now)
{
    const auto lead = item.is_at_venue ? urgent_before_venue : urgent_before_online;
    return deadline_of(item) || item.kind == "live" || // open set
           (kind_of(item)->time == shown_time::start && item.since && *item.since - lead <= now);
}

// The earliest deadline leads. Of one kind, the next event or the newest of anything else comes first.
// Unknown kinds are dropped.
void sort_items(std::vector<library_item>& items, base::time_point now)
{
    std::erase_if(items, [](const library_item& item) { return kind_of(item) == std::end(item_kinds); });
    std::ranges::sort(items, {}, [now](const library_item& item) {
        const auto* kind = kind_of(item);
        const auto since = item.since.value_or(now) - now;
        return std::tuple(deadline_of(item).value_or(base::time_point::max()), !is_urgent(item, now), kind,
            kind->time == shown_time::start ? since : -since, std::string_view(item.title),
            std::string_view(item.path));
    });
}

std::string item_time_text(const texts::localizer& tr, const library_item& item)
{
    const auto shown = kind_of(item)->time;
    if (const auto deadline = deadline_of(item))
        return tr.text(shown == shown_time::payment_deadline ? msg("Payment is due by {by}.")
                                                             : msg("Your seat is reserved until {by}."),
            {{"by", tr.format_event_time(*deadline)}});
    if (shown == shown_time::start && item.since)
        return tr.format_event_time(*item.since, {item.time_zone, item.is_at_venue});
    if (shown == shown_time::expiry && item.until)
        return tr.text(
            msg("Access ends: {when}"), {{"when", tr.format_expiry(*item.until, {item.time_zone})}});
    return shown == shown_time::date && item.since ? tr.format_day(*item.since) : "";
}

item_view make_item_view(const texts::localizer& tr, const library_item& item)
{
    const auto& kind = *kind_of(item);
    item_view out{item.kind, item.course_id, tr.text(kind.label), item.title, item_time_text(tr, item),
        kind.action.empty() ? "" : tr.text(kind.action), item.path, is_urgent(item, tr.now())};
    if (kind.section == section_kind::more || out.title.empty())
        out.title = std::exchange(out.label, {});
    return out;
}

} // namespace

std::vector<item_view> now_and_next(const texts::localizer& tr, std::vector<library_item> items)
{
    sort_items(items, tr.now());
    std::vector<item_view> out;
    for (const auto& item : items)
        if (!kind_of(item)->action.empty() &&
            std::ranges::count(out, item.kind, &item_view::kind) < max_home_items_per_kind)
            out.push_back(make_item_view(tr, item));
    return out;
}

std::vector<library_section> library_sections(const texts::localizer& tr, std::vector<library_item> items)
{
    sort_items(items, tr.now());
    std::vector<library_section> out;
    for (const auto& [id, title] : section_titles) {
        std::vector<item_view> shown;
        for (const auto& item : items) {
            const bool is_repeated_link =
                id == section_kind::more && !shown.empty() && shown.back().kind == item.kind;
            if (kind_of(item)->section == id && !is_repeated_link)
                shown.push_back(make_item_view(tr, item));
        }
        if (!shown.empty())
            out.push_back({id, tr.text(title), std::move(shown)});
    }
    return out;
}

} // namespace coursegate::courses
