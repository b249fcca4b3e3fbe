#include "coursegate/log/log.hpp"

#include "json_escape.hpp"
#include "redactor.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <poll.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cmath>
#include <mutex>

namespace coursegate::log {

namespace {

constexpr std::array<std::string_view, 5> level_names{"trace", "debug", "info", "warning", "error"};
constexpr std::size_t max_text_length = 8 * 1024; // bytes of one message or field; longer text is cut

// Writes to standard error, one line at a time across all threads. The reader may have stopped reading, and
// losing lines is better than blocking the work. So one line waits for a second, and later lines don't wait
// at all until there is room again.
class standard_error
{
public:
    void write(std::string_view line)
    {
        const std::lock_guard lock{mutex_};
        if (broken_off_ && write_some("\n") == 0)
            return;
        const auto written = write_some(line);
        broken_off_ = written > 0 && written < line.size();
    }

private:
    // Returns the number of bytes written. Standard error stays in blocking mode because other processes may
    // share it, but a pipe that poll() reports as writable has room for PIPE_BUF bytes.
    std::size_t write_some(std::string_view text)
    {
        std::size_t written = 0;
        while (written < text.size() && wait_until_writable()) {
            const auto next = text.substr(written, PIPE_BUF);
            const auto done = ::write(STDERR_FILENO, next.data(), next.size());
            if (done > 0)
                written += static_cast<std::size_t>(done);
            else if (done < 0 && errno != EINTR && errno != EAGAIN)
                break; // closed: there is nothing to wait for
        }
        return written;
    }

    bool wait_until_writable()
    {
        pollfd writable{STDERR_FILENO, POLLOUT, 0};
        int ready = 0;
        do
            ready = ::poll(&writable, 1, stalled_ ? 0 : write_timeout_ms);
        while (ready < 0 && errno == EINTR);
        stalled_ = ready == 0;
        return !stalled_;
    }

    static constexpr int write_timeout_ms = 1'000;

    std::mutex mutex_;
    bool stalled_ = false;
    bool broken_off_ = false; // in the middle of a line
};

void write_to_stderr(std::string_view line)
{
    static auto* const instance = new standard_error; // never destroyed, as the state below
    instance->write(line);
}

struct state
{
    std::atomic<level> lowest{level::info};
    std::atomic<sink> out{&write_to_stderr};
    std::mutex update_mutex;
    std::atomic<std::shared_ptr<const std::string>> service;
    std::atomic<std::shared_ptr<const redactor>> secrets;
};

state& global_state()
{
    // Never destroyed: the last destructors of the process may still log.
    static auto* const instance = new state;
    return *instance;
}

std::string redact_and_truncate(const redactor* secrets, std::string_view text)
{
    std::string out =
        secrets != nullptr && secrets->contains_secret(text) ? secrets->redact(text) : std::string(text);
    if (out.size() > max_text_length) {
        const auto left_out = out.size() - max_text_length;
        out.resize(max_text_length);
        out += fmt::format("… ({} bytes more)", left_out);
    }
    return out;
}

void append_text(std::string& line, const redactor* secrets, std::string_view text)
{
    line += '"';
    append_escaped(line, redact_and_truncate(secrets, text));
    line += '"';
}

void append_value(std::string& line, const redactor* secrets, const value& content)
{
    if (const auto* flag = std::get_if<bool>(&content.get())) {
        line += *flag ? "true" : "false";
        return;
    }
    if (const auto* text = std::get_if<std::string>(&content.get())) {
        append_text(line, secrets, *text);
        return;
    }
    std::string number;
    if (const auto* integer = std::get_if<std::int64_t>(&content.get()))
        number = fmt::format("{}", *integer);
    else
        number = fmt::format("{}", std::get<double>(content.get()));
    const bool is_json =
        !std::holds_alternative<double>(content.get()) || std::isfinite(std::get<double>(content.get()));
    if (is_json && (secrets == nullptr || !secrets->contains_secret(number)))
        line += number;
    else
        append_text(line, secrets, number);
}

void append_field(std::string& line, const redactor* secrets, const field& entry)
{
    line += ",\"";
    append_escaped(line, redact_and_truncate(secrets, entry.name));
    // Rename a field that would clash with the four standard names of every line.
    if (entry.name == "time" || entry.name == "level" || entry.name == "service" || entry.name == "message")
        line += '_';
    line += "\":";
    append_value(line, secrets, entry.value);
}

std::string line_prefix(level severity, const redactor* secrets)
{
    std::string line;
    line.reserve(512);
    line += "{\"time\":\"";
    line += base::to_iso8601(base::now());
    line += "\",\"level\":\"";
    line += to_string(severity);
    line += '"';
    if (const auto service = global_state().service.load()) {
        line += ",\"service\":";
        append_text(line, secrets, *service);
    }
    line += ",\"message\":";
    return line;
}

void write_line(level severity, std::string_view message, const std::string* prefix, fields extra_fields)
{
    if (!enabled(severity))
        return;
    const auto secrets_held = global_state().secrets.load();
    const redactor* const secrets = secrets_held.get();

    std::string line = line_prefix(severity, secrets);
    append_text(line, secrets, message);
    if (prefix != nullptr)
        line += *prefix;
    for (const auto& f : extra_fields)
        append_field(line, secrets, f);
    line += '}';

    // Each part is redacted by now, but a logger's fields may predate the secret's registration, and escaping can form
    // a secret by accident. So check the whole line again.
    if (secrets != nullptr && secrets->contains_secret(line)) {
        line = secrets->redact(line);
        if (!nlohmann::json::accept(line)) {
            line = line_prefix(severity, secrets);
            line += "\"*** (line redacted: it contained a secret)\"}";
        }
    }
    line += '\n';
    global_state().out.load()(line);
}

} // namespace

bool parse_level(std::string_view word, level& out)
{
    for (std::size_t i = 0; i < level_names.size(); ++i) {
        if (word == level_names[i]) {
            out = static_cast<level>(i);
            return true;
        }
    }
    return false;
}

std::string_view to_string(level severity)
{
    return level_names.at(static_cast<std::size_t>(severity));
}

void set_service(std::string name)
{
    global_state().service.store(std::make_shared<const std::string>(std::move(name)));
}

void set_level(level severity)
{
    global_state().lowest.store(severity, std::memory_order_relaxed);
}

level current_level()
{
    return global_state().lowest.load(std::memory_order_relaxed);
}

bool enabled(level severity)
{
    return severity >= current_level();
}

void register_secret(const base::secret& secret)
{
    const std::lock_guard lock{global_state().update_mutex};
    const auto before = global_state().secrets.load();
    auto after = before ? std::make_shared<redactor>(*before) : std::make_shared<redactor>();
    if (after->add(secret.expose()))
        global_state().secrets.store(std::move(after));
}

void flush()
{
    // Nothing is buffered: a line has left the process (or was dropped) when write() returned.
}

std::string redact(std::string_view text)
{
    const auto secrets = global_state().secrets.load();
    return secrets ? secrets->redact(text) : std::string(text);
}

sink set_sink(sink replacement)
{
    return global_state().out.exchange(replacement == nullptr ? &write_to_stderr : replacement);
}

logger logger::with(fields extra_fields) const
{
    const auto secrets = global_state().secrets.load();
    auto prefix = prefix_ ? *prefix_ : std::string{};
    for (const auto& f : extra_fields)
        append_field(prefix, secrets.get(), f);
    logger out;
    out.prefix_ = std::make_shared<const std::string>(std::move(prefix));
    return out;
}

void logger::write(level severity, std::string_view message, fields extra_fields) const
{
    write_line(severity, message, prefix_.get(), extra_fields);
}

void write(level severity, std::string_view message, fields extra_fields)
{
    write_line(severity, message, nullptr, extra_fields);
}
void debug(std::string_view message, fields extra_fields)
{
    write(level::debug, message, extra_fields);
}
void info(std::string_view message, fields extra_fields)
{
    write(level::info, message, extra_fields);
}
void warning(std::string_view message, fields extra_fields)
{
    write(level::warning, message, extra_fields);
}
void error(std::string_view message, fields extra_fields)
{
    write(level::error, message, extra_fields);
}

} // namespace coursegate::log
