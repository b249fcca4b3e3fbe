#include "coursegate/log/rate_limited_log.hpp"

namespace coursegate::log {

namespace {

constexpr std::chrono::seconds summary_check_interval{5};

} // namespace

void rate_limited_log::flush_summaries()
{
    const std::lock_guard lock{mutex_};
    for (const auto& [kind, m] : minutes_)
        write_summaries(m);
    minutes_.clear();
}

void rate_limited_log::write(const std::string& kind, const logger& context, level severity,
    std::string_view message, fields extra_fields)
{
    if (!enabled(severity))
        return;
    const std::lock_guard lock{mutex_};
    const auto now = now_();
    write_summaries(now);
    const bool is_overflow = minutes_.size() >= kinds_ && !minutes_.contains(kind);
    auto& window = minutes_[is_overflow ? std::string() : kind];
    if (window.ends <= now) {
        write_summaries(window);
        window = minute{now + std::chrono::minutes(1)};
    }
    if (window.written < limit_) {
        ++window.written;
        context.write(severity, message, extra_fields);
        return;
    }
    if (++window.suppressed > 1)
        return;
    window.suppressed_level = severity;
    window.message = message;
    window.first = is_overflow ? logger().with({{"of", "many networks"}}) : context.with(extra_fields);
}

void rate_limited_log::write_summaries()
{
    const std::lock_guard lock{mutex_};
    write_summaries(now_());
}

void rate_limited_log::write_summaries(clock::time_point now)
{
    if (now < next_check_at_)
        return;
    next_check_at_ = now + summary_check_interval;
    for (auto at = minutes_.begin(); at != minutes_.end();)
        if (at->second.ends <= now) {
            write_summaries(at->second);
            at = minutes_.erase(at);
        }
        else
            ++at;
}

void rate_limited_log::write_summaries(const minute& window)
{
    if (window.suppressed > 0)
        window.first.write(window.suppressed_level, window.message, {{"times", window.suppressed}});
}

} // namespace coursegate::log
