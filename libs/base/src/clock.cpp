#include "coursegate/base/clock.hpp"

#include <cstdint>

namespace coursegate::base {

namespace {

class machine_clock final : public clock
{
public:
    time_point now() const override
    {
        return std::chrono::time_point_cast<duration>(std::chrono::system_clock::now());
    }
};

void write_digits(char* destination, int digits, std::int64_t value)
{
    for (int i = digits - 1; i >= 0; --i) {
        destination[i] = static_cast<char>('0' + value % 10);
        value /= 10;
    }
}

// Reads exactly `digits` decimal digits; -1 when there is something else.
int read_digits(std::string_view& text, std::size_t digits)
{
    if (text.size() < digits)
        return -1;
    int value = 0;
    for (std::size_t i = 0; i < digits; ++i) {
        if (text[i] < '0' || text[i] > '9')
            return -1;
        value = value * 10 + (text[i] - '0');
    }
    text.remove_prefix(digits);
    return value;
}

bool skip_char(std::string_view& text, char c)
{
    if (text.empty() || text.front() != c)
        return false;
    text.remove_prefix(1);
    return true;
}

error invalid_time_error(std::string_view text)
{
    return fail(errc::malformed,
        "expected a timestamp like 2026-01-02T03:04:05.678Z: " + std::string(text.substr(0, 40)));
}

} // namespace

const clock& system_clock()
{
    static const machine_clock instance;
    return instance;
}

time_point now()
{
    return system_clock().now();
}

std::string to_iso8601(time_point time)
{
    const auto day = std::chrono::floor<std::chrono::days>(time);
    const std::chrono::year_month_day date{day};
    const auto micros = (time - day).count();
    const auto seconds = micros / 1'000'000;
    std::string out = "0000-00-00T00:00:00.000000Z";
    write_digits(out.data(), 4, static_cast<int>(date.year()));
    write_digits(out.data() + 5, 2, static_cast<unsigned>(date.month()));
    write_digits(out.data() + 8, 2, static_cast<unsigned>(date.day()));
    write_digits(out.data() + 11, 2, seconds / 3600);
    write_digits(out.data() + 14, 2, seconds / 60 % 60);
    write_digits(out.data() + 17, 2, seconds % 60);
    write_digits(out.data() + 20, 6, micros % 1'000'000);
    return out;
}

result<time_point> parse_iso8601(std::string_view text)
{
    const auto original = text;
    const int year = read_digits(text, 4);
    if (year < 0 || !skip_char(text, '-'))
        return invalid_time_error(original);
    const int month = read_digits(text, 2);
    if (month < 0 || !skip_char(text, '-'))
        return invalid_time_error(original);
    const int day = read_digits(text, 2);
    if (day < 0 || !skip_char(text, 'T'))
        return invalid_time_error(original);
    const int hour = read_digits(text, 2);
    if (hour < 0 || !skip_char(text, ':'))
        return invalid_time_error(original);
    const int minute = read_digits(text, 2);
    if (minute < 0 || !skip_char(text, ':'))
        return invalid_time_error(original);
    const int second = read_digits(text, 2);
    const std::chrono::year_month_day date{std::chrono::year{year},
        std::chrono::month(static_cast<unsigned>(month)), std::chrono::day(static_cast<unsigned>(day))};
    if (second < 0 || !date.ok() || hour > 23 || minute > 59 || second > 59)
        return invalid_time_error(original);

    std::int64_t micros = 0;
    if (skip_char(text, '.')) {
        int digits = 0;
        for (; !text.empty() && text.front() >= '0' && text.front() <= '9'; text.remove_prefix(1)) {
            if (++digits <= 6) // what is finer than a microsecond is cut off
                micros = micros * 10 + (text.front() - '0');
        }
        if (digits > 9)
            return invalid_time_error(original);
        for (; digits < 6; ++digits)
            micros *= 10;
    }

    int offset = 0; // minutes east of UTC
    if (!skip_char(text, 'Z')) {
        const int sign = skip_char(text, '+') ? 1 : skip_char(text, '-') ? -1 : 0;
        const int hours = read_digits(text, 2);
        if (sign == 0 || hours < 0 || hours > 23 || !skip_char(text, ':'))
            return invalid_time_error(original);
        const int minutes = read_digits(text, 2);
        if (minutes < 0 || minutes > 59)
            return invalid_time_error(original);
        offset = sign * (hours * 60 + minutes);
    }
    if (!text.empty())
        return invalid_time_error(original);
    return time_point{std::chrono::sys_days{date}} + std::chrono::hours{hour} +
           std::chrono::minutes{minute - offset} + std::chrono::seconds{second} +
           std::chrono::microseconds{micros};
}

} // namespace coursegate::base
