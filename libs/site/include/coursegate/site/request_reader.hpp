// Reads a request strictly. The handler asks for each field by name and type, and any other field is refused
// by name, so that a misspelt field gives an error and not a silent default. Errors are `request_error` (see
// request_error.hpp): invalid_json, missing_field, wrong_type, unknown_field, and the errors of the checks in
// validation.hpp.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::site {

// A JSON object. `null` counts as left out, except for the nullable_ readers, where it means "none".
class body_reader
{
public:
    // An empty body is an empty object: routes whose fields are all optional need no body.
    explicit body_reader(const http::request& request);

    std::string text(const char* name);
    std::optional<std::string> optional_text(const char* name);
    // What `check` (validation.hpp) makes of it: optional_text("until", validate_time).
    template <class T>
    std::optional<T> optional_text(const char* name, T (*check)(std::string_view, const std::string&))
    {
        const auto raw_text = optional_text(name);
        return raw_text ? std::optional(check(*raw_text, field_path(name))) : std::nullopt;
    }
    template <base::described_enum E>
    E choice(const char* name)
    {
        return validate_choice<E>(text(name), field_path(name));
    }
    template <base::described_enum E>
    std::optional<E> optional_choice(const char* name)
    {
        return optional_text(name, validate_choice<E>);
    }
    std::optional<std::optional<std::string>> nullable_text(const char* name);
    // For a Stepik id, the URL of its page is accepted, too.
    std::int64_t integer(const char* name);
    std::optional<std::int64_t> optional_integer(const char* name);
    std::optional<int> optional_integer(const char* name, int min_value, int max_value);
    std::optional<std::optional<std::int64_t>> nullable_integer(const char* name);
    bool flag(const char* name);
    std::optional<bool> optional_flag(const char* name);
    std::optional<body_reader> optional_object(const char* name);
    std::vector<std::int64_t> optional_integers(const char* name, std::size_t limit);
    std::optional<std::vector<std::string>> optional_texts(const char* name); // a list
    // A required list of objects; each is finished by the caller.
    std::vector<body_reader> objects(const char* name, std::size_t limit);

    // Why something is done, for the audit log: the field "reason".
    std::string reason();
    std::optional<std::string> optional_reason();
    // The note for the student: the field "message_to_student".
    std::optional<std::string> note_for_student();

    // "parts[1].boom_media"
    std::string field_path(const char* name) const { return prefix_ + name; }

    // Refuses the first field that the handler did not read. Call it before changing anything.
    void reject_unread_fields() const;

private:
    body_reader(nlohmann::json object, std::string prefix)
        : object_(std::move(object)), prefix_(std::move(prefix))
    {}

    const nlohmann::json* find(const char* name);
    std::string as_text(const nlohmann::json& value, const char* name) const;
    std::int64_t as_integer(const nlohmann::json& value, const char* name) const;

    nlohmann::json object_;
    std::string prefix_;
    std::set<std::string> read_names_;
};

// Reads a query string just as strictly. An empty value counts as left out.
class query_reader
{
public:
    explicit query_reader(const http::request& request) : query_(request.query) {}

    std::optional<std::string> text(const char* name);
    // What `check` (validation.hpp) makes of it: text("since", validate_time).
    template <class T>
    std::optional<T> text(const char* name, T (*check)(std::string_view, const std::string&))
    {
        const auto raw_text = text(name);
        return raw_text ? std::optional(check(*raw_text, name)) : std::nullopt;
    }
    template <base::described_enum E>
    std::optional<E> choice(const char* name)
    {
        return text(name, validate_choice<E>);
    }
    std::string required_text(const char* name);
    std::optional<std::int64_t> number(const char* name); // above 0
    std::optional<std::int64_t> id(const char* name);     // above 0, or the URL of a page of Stepik's
    std::int64_t required_id(const char* name);
    int limit(int fallback, int max_value); // the parameter `limit`
    std::optional<base::uuid> cursor();     // `cursor`: opaque to clients, the last row's id
    int offset(); // `cursor` as an offset, for a list that is recomputed on each request
    std::optional<std::string> language(); // `lang`
    void reject_unread_fields() const;

private:
    const http::query& query_;
    std::set<std::string> read_names_;
};

std::string cursor_after(const base::uuid& last);
request_error invalid_cursor_error();

// The language of the sentences in a response: `requested`, else the first of our languages that the caller
// prefers, else `fallback`, else Russian.
std::string response_language(
    const http::request& request, const std::optional<std::string>& requested, const std::string& fallback);

// A path parameter ({id} in the route's pattern) as a number above 0, or as a uuid.
std::int64_t path_id(const http::request& request, const char* name);
base::uuid path_uuid(const http::request& request, const char* name);

} // namespace coursegate::site
