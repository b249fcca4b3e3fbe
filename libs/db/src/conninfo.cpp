#include "conninfo.hpp"

#include "coursegate/base/url.hpp"
#include "coursegate/db/url_validation.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>

#include <algorithm>
#include <map>

namespace coursegate::db {

namespace {

std::string quote_conninfo_value(const std::string& value)
{
    std::string out = "'";
    for (const char c : value) {
        if (c == '\'' || c == '\\')
            out += '\\';
        out += c;
    }
    return out + "'";
}

// The name of the option that libpq rejected, if it is safe to show: text after the last @ is not a password.
std::string unknown_option(const std::string& url, std::string_view error_message)
{
    constexpr std::string_view opening = "invalid URI query parameter: \"";
    const auto at = error_message.find(opening);
    if (at == std::string_view::npos ||
        url.find('@', std::min(url.find('?'), url.size())) != std::string::npos)
        return {};
    const auto name = error_message.substr(at + opening.size());
    return std::string(name.substr(0, name.find('"')));
}

// libpq checks values such as that of sslmode only when it connects, so it is sent to a socket that cannot exist.
std::string invalid_value_error(const PQconninfoOption* options)
{
    std::string conninfo = "host=/dev/null user=nobody";
    for (const auto* option = options; option->keyword != nullptr; ++option) {
        const std::string_view name = option->keyword;
        if (option->val != nullptr && !name.starts_with("host") && name != "port")
            conninfo += fmt::format(" {}={}", name, quote_conninfo_value(option->val));
    }
    if (PQping(conninfo.c_str()) != PQPING_NO_ATTEMPT)
        return {};
    PGconn* const attempt = PQconnectStart(conninfo.c_str());
    const std::string error_message = PQerrorMessage(attempt);
    PQfinish(attempt);
    return "DATABASE_URL is invalid: " + error_message.substr(0, error_message.find('\n'));
}

} // namespace

std::string validate_database_url(const base::secret& url)
{
    const auto& text = url.expose();
    if (!text.starts_with("postgresql://") && !text.starts_with("postgres://"))
        return "DATABASE_URL must begin with postgresql://";
    // libpq would take the rest of such a password for the host or the database, and quote it in its errors.
    const auto parts = base::split_connection_url(text);
    if (std::ranges::count(parts.authority, '@') > 1 || parts.path.find('@') != parts.path.npos)
        return "DATABASE_URL has @ or / in its role or password: write them as %40 and %2F, and % as %25";
    char* error_message = nullptr;
    PQconninfoOption* const parsed = PQconninfoParse(text.c_str(), &error_message);
    const std::string problem = error_message == nullptr ? "" : error_message;
    PQfreemem(error_message);
    if (parsed != nullptr) {
        auto error = invalid_value_error(parsed);
        PQconninfoFree(parsed);
        return error;
    }
    if (const auto option = unknown_option(text, problem); !option.empty())
        return "DATABASE_URL has an unrecognized libpq option: " + option;
    return "DATABASE_URL is not a PostgreSQL connection string "
           "(postgresql://role:password@host[:port]/database); percent-encode the password";
}

std::string connection_string(const settings& options)
{
    std::map<std::string, std::string> values;
    if (PQconninfoOption* parsed = PQconninfoParse(options.url.expose().c_str(), nullptr)) {
        for (const PQconninfoOption* o = parsed; o->keyword != nullptr; ++o)
            if (o->val != nullptr)
                values[o->keyword] = o->val;
        PQconninfoFree(parsed);
    }
    if (values.empty())
        throw base::bad_configuration("DATABASE_URL is not a PostgreSQL connection string "
                                      "(postgresql://role:password@host[:port]/database)");

    const auto set_default = [&](const char* name, const char* value) { values.emplace(name, value); };
    set_default("connect_timeout", "5");
    // A host that vanished is noticed within a minute, also while only waiting for a response.
    set_default("keepalives_idle", "30");
    set_default("keepalives_interval", "10");
    set_default("keepalives_count", "3");
    set_default("tcp_user_timeout", "30000");
    values["client_encoding"] = "UTF8";
    if (!options.application_name.empty())
        values["application_name"] = options.application_name;

    std::string out;
    for (const auto& [name, value] : values)
        out += fmt::format("{}{}={}", out.empty() ? "" : " ", name, quote_conninfo_value(value));
    return out;
}

// The formats are those that get<T> reads; client_min_messages keeps notices from being sent at all, since
// libpqxx would drop them. JIT is off because PostgreSQL compiles queries that it estimates as expensive: with
// a few thousand rows that took a second or two for a student's page whose query runs in one millisecond.
std::string session_setup_sql(const settings& options)
{
    auto out = fmt::format("set statement_timeout = {0}; set idle_in_transaction_session_timeout = {0};"
                           "set TimeZone = 'UTC'; set DateStyle = ISO; set IntervalStyle = postgres;"
                           "set bytea_output = hex; set client_min_messages = error; set jit = off",
        options.statement_timeout.count());
    if (!options.search_path.empty())
        out += "; set search_path = " + options.search_path;
    return out;
}

} // namespace coursegate::db
