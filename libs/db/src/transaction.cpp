#include "coursegate/db/transaction.hpp"

#include "connection.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/log/log.hpp"
#include "sql_errors.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <limits>

namespace coursegate::db {

namespace {

constexpr statement send_notify{"db.notify", "select pg_notify($1, $2)"};

// ---- writing ----------------------------------------------------------------------------------------------

// One element of an array as PostgreSQL reads it; always quoted, so that NULL, spaces and commas are plain
// text.
void append_quoted(std::string& out, std::string_view text)
{
    out += '"';
    for (const char c : text) {
        if (c == '"' || c == '\\')
            out += '\\';
        out += c;
    }
    out += '"';
}

template <class Range, class Append>
std::string format_array_literal(const Range& all, Append append)
{
    std::string out = "{";
    bool first = true;
    for (const auto& element : all) {
        if (!first)
            out += ',';
        first = false;
        append(out, element);
    }
    return out + "}";
}

std::string format_timestamp(base::time_point time)
{
    if (time == base::time_point::max())
        return "infinity";
    if (time == base::time_point::min())
        return "-infinity";
    return base::to_iso8601(time);
}

std::string format_bytea_literal(std::string_view raw)
{
    return "\\x" + base::to_hex(raw);
}

// ---- reading ----------------------------------------------------------------------------------------------

[[noreturn]] void throw_type_mismatch(const char* column, std::string_view type, std::string_view text)
{
    throw std::logic_error(
        fmt::format("column {} is not a valid {}: '{}'", column, type, text.substr(0, 80)));
}

std::string_view field_text(const pqxx::row& row, const char* column)
{
    try {
        const pqxx::field field = row[column];
        if (field.is_null())
            throw std::logic_error(fmt::format("column {} is NULL", column));
        return {field.c_str(), field.size()};
    }
    catch (const pqxx::argument_error&) {
        throw std::logic_error(fmt::format("the result has no column {}", column));
    }
}

template <class N>
N parse_number(std::string_view text, const char* column, std::string_view type)
{
    N out{};
    const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), out);
    if (code != std::errc() || end != text.data() + text.size())
        throw_type_mismatch(column, type, text);
    return out;
}

// Elements of a one-dimensional array in PostgreSQL's text form.
std::vector<std::string> parse_array_elements(
    std::string_view text, const char* column, std::string_view type)
{
    std::vector<std::string> out;
    if (text.size() < 2 || text.front() != '{' || text.back() != '}')
        throw_type_mismatch(column, type, text);
    if (text == "{}")
        return out;
    std::size_t offset = 1;
    while (offset < text.size()) {
        std::string element;
        const bool quoted = text[offset] == '"';
        if (quoted) {
            for (++offset; offset < text.size() && text[offset] != '"'; ++offset) {
                if (text[offset] == '\\')
                    ++offset;
                if (offset < text.size())
                    element += text[offset];
            }
            ++offset; // the closing quote
        }
        else
            while (offset < text.size() && text[offset] != ',' && text[offset] != '}')
                element += text[offset++];
        if (offset >= text.size() || (text[offset] != ',' && text[offset] != '}') ||
            (!quoted && (element == "NULL" || element.empty())))
            throw_type_mismatch(column, type, text);
        out.push_back(std::move(element));
        ++offset; // the comma or the closing brace
    }
    return out;
}

void reject_zero_bytes(const statement& query, const std::vector<param>& params)
{
    for (std::size_t i = 0; i < params.size(); ++i)
        if (params[i].text() && params[i].text()->contains('\0'))
            throw std::invalid_argument(
                fmt::format("{}: parameter ${} contains a zero byte", query.name, i + 1));
}

} // namespace

param::param(double value)
{
    if (std::isnan(value))
        text_ = "NaN";
    else if (std::isinf(value))
        text_ = value > 0 ? "Infinity" : "-Infinity";
    else
        text_ = fmt::format("{}", value); // shortest text that reads back as the same number
}

param::param(base::time_point value) : text_(format_timestamp(value)) {}

param::param(const std::vector<std::int64_t>& values)
    : text_(format_array_literal(values, [](std::string& out, std::int64_t element) {
          fmt::format_to(std::back_inserter(out), "{}", element);
      }))
{}

param::param(const std::vector<std::string>& values) : text_(format_array_literal(values, append_quoted)) {}

param::param(const std::vector<base::uuid>& values)
    : text_(format_array_literal(
          values, [](std::string& out, const base::uuid& element) { out += base::to_string(element); }))
{}

param::param(const std::vector<bool>& values)
    : text_(format_array_literal(values, [](std::string& out, bool element) { out += element ? 't' : 'f'; }))
{}

param bytea_param(std::string_view raw)
{
    return param(format_bytea_literal(raw));
}

param timestamp_array(const std::vector<std::optional<base::time_point>>& values)
{
    return param(
        format_array_literal(values, [](std::string& out, const std::optional<base::time_point>& element) {
            if (element)
                append_quoted(out, format_timestamp(*element));
            else
                out += "NULL";
        }));
}

param bytea_array_param(const std::vector<std::string>& values)
{
    return param(format_array_literal(values, [](std::string& out, const std::string& element) {
        append_quoted(out, format_bytea_literal(element));
    }));
}

template <>
std::string get(const pqxx::row& row, const char* column)
{
    return std::string(field_text(row, column));
}

template <>
std::int64_t get(const pqxx::row& row, const char* column)
{
    return parse_number<std::int64_t>(field_text(row, column), column, "bigint");
}

template <>
int get(const pqxx::row& row, const char* column)
{
    return parse_number<int>(field_text(row, column), column, "int");
}

template <>
double get(const pqxx::row& row, const char* column)
{
    const auto text = field_text(row, column);
    if (text == "NaN")
        return std::numeric_limits<double>::quiet_NaN();
    if (text == "Infinity" || text == "-Infinity")
        return text.front() == '-' ? -std::numeric_limits<double>::infinity()
                                   : std::numeric_limits<double>::infinity();
    return parse_number<double>(text, column, "number");
}

template <>
bool get(const pqxx::row& row, const char* column)
{
    const auto text = field_text(row, column);
    if (text != "t" && text != "f")
        throw_type_mismatch(column, "boolean", text);
    return text == "t";
}

template <>
base::uuid get(const pqxx::row& row, const char* column)
{
    const auto text = field_text(row, column);
    const auto id = base::parse_uuid(text);
    if (!id.has_value())
        throw_type_mismatch(column, "uuid", text);
    return *id;
}

template <>
base::time_point get(const pqxx::row& row, const char* column)
{
    const auto text = field_text(row, column);
    if (text == "infinity")
        return base::time_point::max();
    if (text == "-infinity")
        return base::time_point::min();
    // "2026-01-02 03:04:05.678901+00": the session's zone is UTC, so the offset is always that.
    std::string iso(text);
    if (iso.size() < 22 || iso[10] != ' ' || !iso.ends_with("+00"))
        throw_type_mismatch(column, "timestamptz", text);
    iso[10] = 'T';
    iso.replace(iso.size() - 3, 3, "Z");
    const auto time = base::parse_iso8601(iso);
    if (!time.has_value())
        throw_type_mismatch(column, "timestamptz", text);
    return *time;
}

template <>
std::vector<std::int64_t> get(const pqxx::row& row, const char* column)
{
    const auto text = field_text(row, column);
    const auto* cursor = text.data();
    const auto* const end = cursor + text.size();
    if (text.size() < 2 || *cursor != '{' || *(end - 1) != '}')
        throw_type_mismatch(column, "bigint[]", text);
    std::vector<std::int64_t> out;
    while (cursor != end) {
        if (*cursor == '{' || *cursor == '}' || *cursor == ',') {
            ++cursor;
            continue;
        }
        const auto [after, code] = std::from_chars(cursor, end, out.emplace_back());
        if (code != std::errc() || (*after != ',' && *after != '}'))
            throw_type_mismatch(column, "bigint[]", text);
        cursor = after;
    }
    return out;
}

template <>
std::vector<std::string> get(const pqxx::row& row, const char* column)
{
    return parse_array_elements(field_text(row, column), column, "text[]");
}

std::string get_bytes(const pqxx::row& row, const char* column)
{
    const auto text = field_text(row, column);
    if (!text.starts_with("\\x") || text.size() % 2 != 0)
        throw_type_mismatch(column, "bytea", text);
    std::string out;
    out.reserve(text.size() / 2 - 1);
    for (std::size_t at = 2; at < text.size(); at += 2) {
        unsigned byte = 0;
        const auto [end, code] = std::from_chars(text.data() + at, text.data() + at + 2, byte, 16);
        if (code != std::errc() || end != text.data() + at + 2)
            throw_type_mismatch(column, "bytea", text);
        out += static_cast<char>(byte);
    }
    return out;
}

transaction::~transaction() = default;

template <class Call>
auto transaction::run_recording_error(std::string_view name, Call call)
{
    try {
        return call();
    }
    catch (const pqxx::integrity_constraint_violation& e) {
        auto named = as_constraint_violation(e);
        if (!first_error_)
            first_error_ = std::make_exception_ptr(named);
        throw named;
    }
    catch (const pqxx::sql_error& error) {
        if (!first_error_)
            first_error_ = std::current_exception();
        log::warning("statement failed",
            {{"query", name}, {"sqlstate", error.sqlstate()}, {"error", first_line(error.what())}});
        throw;
    }
    catch (...) {
        if (!first_error_)
            first_error_ = std::current_exception();
        throw;
    }
}

pqxx::result transaction::exec_list(const statement& query, const std::vector<param>& params)
{
    if (single_ && statements_++ > 0)
        throw std::logic_error(fmt::format("{}: autocommit allows only one statement", query.name));
    reject_zero_bytes(query, params);
    return run_recording_error(query.name, [&] { return connection_->run_statement(*work_, query, params); });
}

void transaction::defer_list(const statement& query, const std::vector<param>& params)
{
    reject_zero_bytes(query, params);
    if (single_ ||
        !run_recording_error(query.name, [&] { return connection_->try_defer(*work_, query, params); }))
        exec_list(query, params);
}

std::vector<pqxx::result> transaction::exec_batch(std::string_view name, const std::vector<query>& all)
{
    if (single_)
        throw std::logic_error(fmt::format("{}: autocommit allows only one statement", name));
    for (const auto& q : all)
        reject_zero_bytes(q.source, q.params);
    return run_recording_error(name, [&] { return connection_->run_batch(*work_, name, all); });
}

void transaction::exec_script(const std::string& sql)
{
    if (single_)
        throw std::logic_error("autocommit does not allow scripts");
    try {
        connection_->run_script(*work_, sql);
    }
    catch (const pqxx::integrity_constraint_violation& e) {
        auto named = as_constraint_violation(e);
        if (!first_error_)
            first_error_ = std::make_exception_ptr(named);
        throw named;
    }
    catch (...) {
        if (!first_error_)
            first_error_ = std::current_exception();
        throw;
    }
}

void transaction::commit_asynchronously()
{
    exec_script("set local synchronous_commit = off");
}

void transaction::wake_after_commit(std::string topic)
{
    for (const auto& known : topics_)
        if (known == topic)
            return;
    topics_.push_back(std::move(topic));
}

std::shared_ptr<void> transaction::find_attached(std::type_index type) const
{
    return attachments_ == nullptr ? nullptr : attachments_->find(type);
}

void transaction::notify(std::string_view channel, std::string_view payload)
{
    exec(send_notify, channel, payload);
}

} // namespace coursegate::db
