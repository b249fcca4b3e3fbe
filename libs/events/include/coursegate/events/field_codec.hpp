// Common parts of every event's header: the field types, and `field_codec`. An event's visit_fields() names each field
// of its `data` once, for both writing and reading. Reading throws std::invalid_argument, whose text begins with the
// field's name, when a field is missing, has another type or has a value that the schema forbids. Optional fields are
// left out, never null.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::events {

class field_codec
{
public:
    explicit field_codec(nlohmann::json& to) : out_(&to) {}
    explicit field_codec(const nlohmann::json& from) : in_(&from) {}

    void id(const char* name, std::int64_t& value); // 1 or more
    void id(const char* name, std::optional<std::int64_t>& value);
    void ids(const char* name, std::vector<std::int64_t>& value); // each 1 or more
    void number(const char* name, std::int64_t& value);           // 0 or more
    void count(const char* name, int& value);                     // 0 to 2^31 - 1
    void page(const char* name, int& value);                      // 1 to 2^31 - 1
    void flag(const char* name, bool& value);
    void flag(const char* name, std::optional<bool>& value);
    void text(const char* name, std::string& value); // not empty
    void text(const char* name, std::optional<std::string>& value);
    void uuid(const char* name, base::uuid& value);
    void uuid(const char* name, std::optional<base::uuid>& value);
    void json(const char* name, std::optional<std::string>& value); // anything, kept as text
    void time(const char* name, base::time_point& value);
    void time(const char* name, std::optional<base::time_point>& value);
    // Objects whose members the publisher names; left out when empty.
    void texts(const char* name, std::map<std::string, std::string>& values); // no value may be empty
    void times(const char* name, std::map<std::string, base::time_point>& values);
    // A path on the site: begins with one slash, and holds no space and no backslash.
    void path(const char* name, std::optional<std::string>& value);

    // One of the enum's words. The schema lists them, so another word needs a new version of the event.
    template <base::described_enum E>
    void one_of(const char* name, E& value)
    {
        std::vector<std::string_view> allowed;
        for (const auto& known : base::enumerators<E>)
            allowed.push_back(known.name);
        std::string word(base::name_of(value));
        process_word(name, word, allowed);
        value = *base::find_enum<E>(word);
    }

    // Any [a-z][a-z0-9_]*, for a set that may grow. A word of a newer daemon is read as the enum's fallback.
    template <base::described_enum E>
    void slug(const char* name, E& value)
    {
        std::string word(base::name_of(value));
        process_slug(name, word);
        value = base::find_enum<E>(word).value_or(fallback_of(value));
    }

private:
    void process_word(const char* name, std::string& word, const std::vector<std::string_view>& allowed);
    void process_slug(const char* name, std::string& word);
    template <class T, class Read>
    void process_field(const char* name, T& value, Read read);
    template <class T, class Read>
    void process_field(const char* name, std::optional<T>& value, Read read);
    template <class T, class Read>
    void process_map(const char* name, std::map<std::string, T>& values, Read read);

    nlohmann::json* out_ = nullptr;
    const nlohmann::json* in_ = nullptr;
};

std::string subject_of_course(std::int64_t course_id);
std::string subject_of_student(std::int64_t course_id, std::int64_t stepik_user_id);
std::string subject_of_user(const base::uuid& user_id);

} // namespace coursegate::events
