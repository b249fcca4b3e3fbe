#include "domain/broadcast_audience_and_pacing.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using namespace std::chrono_literals;

constexpr int min_ahead = 60;         // two seconds at Telegram's ordinary 30 a second
constexpr double seconds_ahead = 1.5; // plus the time until the next check
constexpr auto rate_window = 1s;
constexpr auto min_rate_window = 200ms; // outcomes come in batches
constexpr std::chrono::milliseconds min_poll_delay{50};
constexpr std::chrono::milliseconds paused_poll_delay{200}; // nothing is sent: rate limited by Telegram
constexpr std::chrono::milliseconds max_poll_delay{500};

bool takes_parameter(audience::kind segment)
{
    return segment == audience::kind::quiet || segment == audience::kind::passed ||
           segment == audience::kind::unpassed;
}

} // namespace

std::string to_string(const audience& audience)
{
    if (audience.segment == audience::kind::filtered)
        return audience.terms;
    return std::string(base::name_of(audience.segment)) +
           (takes_parameter(audience.segment) ? "_" + std::to_string(audience.number) : "");
}

std::optional<audience> parse_audience(std::string_view name)
{
    const auto word = name.substr(0, name.find('_'));
    const auto kind = base::find_enum<audience::kind>(word);
    if (!kind || kind == audience::kind::filtered)
        return std::nullopt;
    audience out{*kind, 0};
    if (!takes_parameter(out.segment))
        return name == word ? std::optional(out) : std::nullopt;
    const auto digits = name.substr(std::min(word.size() + 1, name.size()));
    const auto* const end = digits.data() + digits.size();
    const auto parsed = std::from_chars(digits.data(), end, out.number);
    if (parsed.ec != std::errc() || parsed.ptr != end || out.number <= 0)
        return std::nullopt;
    return out;
}

double batch_sizer::messages_per_second(time now, int settled_count) const
{
    if (samples_.empty())
        return 0;
    const std::chrono::duration<double> passed =
        std::max<time::duration>(now - samples_.front().at, min_rate_window);
    return (settled_count - samples_.front().settled_count) / passed.count();
}

int batch_sizer::next_batch_size(time now, int settled_count, int ready_count) const
{
    return std::max(
        0, std::max(min_ahead, static_cast<int>(messages_per_second(now, settled_count) * seconds_ahead)) -
               ready_count);
}

void batch_sizer::record_progress(time now, int settled_count)
{
    // While nothing goes out there is no rate to measure, so restart the window.
    if (!samples_.empty() && samples_.front().settled_count == settled_count)
        samples_.clear();
    samples_.push_back({now, settled_count});
    while (samples_.size() > 1 && samples_[1].at <= now - rate_window)
        samples_.pop_front();
}

std::chrono::milliseconds batch_sizer::next_poll_delay(time now, int ready_count) const
{
    if (samples_.empty() || samples_.back().settled_count == 0)
        return min_poll_delay;
    const auto speed = messages_per_second(now, samples_.back().settled_count);
    if (speed <= 0)
        return paused_poll_delay;
    if (now - samples_.front().at < rate_window) // the rate may still be underestimated
        return min_poll_delay;
    // Check again when a third of the queued messages has been sent.
    const std::chrono::duration<double> delay(ready_count / speed / 3);
    return std::clamp(
        std::chrono::duration_cast<std::chrono::milliseconds>(delay), min_poll_delay, max_poll_delay);
}

} // namespace coursegate::telegram_bot
