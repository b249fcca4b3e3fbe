#include "domain/broadcast.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using namespace std::chrono_literals;

constexpr std::array<std::pair<audience::kind, std::string_view>, 8> names{{
    {audience::kind::everybody, "everybody"},
    {audience::kind::quiet, "quiet"},
    {audience::kind::passed, "passed"},
    {audience::kind::unpassed, "unpassed"},
    {audience::kind::stuck, "stuck"},
    {audience::kind::away, "away"},
    {audience::kind::finishing, "finishing"},
    {audience::kind::one, "one"},
}};

constexpr int least_ahead = 60;       // two seconds at Telegram's ordinary 30 a second
constexpr double seconds_ahead = 1.5; // plus the time until the next check
constexpr auto lately = 1s;
constexpr auto shortest_window = 200ms; // outcomes come in batches
constexpr std::chrono::milliseconds soonest{50};
constexpr std::chrono::milliseconds while_closed{200}; // nothing goes out: Telegram wants a pause
constexpr std::chrono::milliseconds latest{500};

bool has_number(audience::kind who)
{
    return who == audience::kind::quiet || who == audience::kind::passed || who == audience::kind::unpassed;
}

} // namespace

std::string name_of(audience::kind who)
{
    return std::string(std::ranges::find_if(names, [&](const auto& n) { return n.first == who; })->second);
}

std::string to_string(const audience& a)
{
    return name_of(a.who) + (has_number(a.who) ? "_" + std::to_string(a.number) : "");
}

std::optional<audience> audience_named(std::string_view name)
{
    const auto word = name.substr(0, name.find('_'));
    const auto* const found =
        std::find_if(names.begin(), names.end(), [&](const auto& n) { return n.second == word; });
    if (found == names.end())
        return std::nullopt;
    audience out{found->first, 0};
    if (!has_number(out.who))
        return name == word ? std::optional(out) : std::nullopt;
    const auto digits = name.substr(std::min(word.size() + 1, name.size()));
    const auto* const end = digits.data() + digits.size();
    const auto read = std::from_chars(digits.data(), end, out.number);
    if (read.ec != std::errc() || read.ptr != end || out.number <= 0)
        return std::nullopt;
    return out;
}

double lead::rate(time now, int done) const
{
    if (lately_.empty())
        return 0;
    const std::chrono::duration<double> passed =
        std::max<time::duration>(now - lately_.front().at, shortest_window);
    return (done - lately_.front().done) / passed.count();
}

int lead::portion(time now, int done, int ahead) const
{
    return std::max(0, std::max(least_ahead, static_cast<int>(rate(now, done) * seconds_ahead)) - ahead);
}

void lead::note(time now, int done)
{
    // While nothing goes out there is no rate to measure, so restart the window.
    if (!lately_.empty() && lately_.front().done == done)
        lately_.clear();
    lately_.push_back({now, done});
    while (lately_.size() > 1 && lately_[1].at <= now - lately)
        lately_.pop_front();
}

std::chrono::milliseconds lead::next_look(time now, int ahead) const
{
    if (lately_.empty() || lately_.back().done == 0)
        return soonest;
    const auto speed = rate(now, lately_.back().done);
    if (speed <= 0)
        return while_closed;
    if (now - lately_.front().at < lately) // the rate may still be underestimated
        return soonest;
    // Check again when a third of the lead has been sent.
    const std::chrono::duration<double> until(ahead / speed / 3);
    return std::clamp(std::chrono::duration_cast<std::chrono::milliseconds>(until), soonest, latest);
}

} // namespace coursegate::telegram_bot
