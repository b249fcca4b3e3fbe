// Log: one JSON object per line on standard error, with time, level, service, message and fields.
//
//   log::info("grant confirmed", {{"grant_id", id}, {"ms", 12}});
//
// A `logger` carries the fields of what is being worked on (request_id, event_id, trace_id); handlers get one
// in their context and log through it. Secrets never reach the output: base::secret is not a field value, and
// every setting read as a secret is registered with register_secret(), which blanks it wherever it turns up.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/base/uuid.hpp"

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

namespace coursegate::log {

enum class level
{
    trace,
    debug,
    info,
    warning,
    error
};

// "info" etc.; returns false (and changes nothing) on another word.
bool parse_level(std::string_view word, level& out);
std::string_view to_string(level severity);

// A field's value. Converts only from the types that a field may have.
class value
{
public:
    value(bool content) : storage_(content) {}
    template <std::integral I>
        requires(!std::same_as<I, bool>)
    value(I content) : storage_(static_cast<std::int64_t>(content))
    {}
    template <std::floating_point F>
    value(F content) : storage_(static_cast<double>(content))
    {}
    value(std::string_view content) : storage_(std::string(content)) {}
    value(const char* content) : storage_(std::string(content)) {}
    value(std::string content) : storage_(std::move(content)) {}
    value(const base::uuid& content) : storage_(base::to_string(content)) {}
    value(base::time_point content) : storage_(base::to_iso8601(content)) {}
    value(const base::secret&) = delete;

    using storage = std::variant<bool, std::int64_t, double, std::string>;
    const storage& get() const { return storage_; }

private:
    storage storage_;
};

struct field
{
    std::string_view name;
    log::value value;
};
using fields = std::initializer_list<field>;

// Process-wide settings. Thread safe; set_level may be called at any time (the admin port does).
void set_service(std::string name);
void set_level(level severity);
level current_level();
bool enabled(level severity);
void register_secret(const base::secret& secret); // values shorter than 4 characters are not registered
void flush();

// `text` with every registered secret blanked, for the few places that print without this lib (main's final
// error message).
std::string redact(std::string_view text);

// Where lines go; standard error by default. For tests; returns the previous one.
using sink = void (*)(std::string_view line);
sink set_sink(sink replacement);

// Immutable and cheap to copy; thread safe.
class logger
{
public:
    logger() = default; // no fields of its own
    logger with(fields extra_fields) const;

    void write(level severity, std::string_view message, fields extra_fields = {}) const;
    void debug(std::string_view message, fields extra_fields = {}) const
    {
        write(level::debug, message, extra_fields);
    }
    void info(std::string_view message, fields extra_fields = {}) const
    {
        write(level::info, message, extra_fields);
    }
    void warning(std::string_view message, fields extra_fields = {}) const
    {
        write(level::warning, message, extra_fields);
    }
    void error(std::string_view message, fields extra_fields = {}) const
    {
        write(level::error, message, extra_fields);
    }

private:
    std::shared_ptr<const std::string> prefix_; // `,"request_id":"…"`, ready to print
};

// Without a context.
void write(level severity, std::string_view message, fields extra_fields = {});
void debug(std::string_view message, fields extra_fields = {});
void info(std::string_view message, fields extra_fields = {});
void warning(std::string_view message, fields extra_fields = {});
void error(std::string_view message, fields extra_fields = {});

} // namespace coursegate::log
