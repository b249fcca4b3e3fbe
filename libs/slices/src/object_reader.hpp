// Reading what a slice.json says, strictly. Every error is a std::logic_error that names the file and the member:
// "services/shop/slice.json: routes[2].for is missing".
#pragma once

#include <nlohmann/json.hpp>

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::slices {

[[noreturn]] void throw_invalid(const std::string& location, const std::string& problem);

// The required format of a text, with an example for the error message.
struct text_format
{
    const char* example;
    bool (*matches)(std::string_view text);
};

// Small letters, digits and '_', beginning with a letter.
bool is_snake_case_name(std::string_view text);
bool consists_of(std::string_view text, std::string_view allowed); // false for an empty text

void require_format(const std::string& location, const std::string& member, const std::string& text,
    const text_format& format);

// One JSON object of the file, while it is being read.
class object_reader
{
public:
    // `json_path`: the object's path in the file, "routes[2]"; empty for the root. Must not outlive `object`.
    object_reader(std::string file, std::string json_path, const nlohmann::json& object);

    // Rejects any member that is not in `known_keys`, as a misspelling.
    void reject_unknown(const std::set<std::string_view>& known_keys) const;

    bool has(const char* name) const;
    // text() requires its member. For the functions below it, the member is optional.
    std::string text(const char* name, const text_format& format) const;
    std::vector<std::string> texts(const char* name, const text_format& format) const;
    int number(const char* name, int fallback) const; // 1 or more
    bool flag(const char* name) const;
    // Each object of a list.
    void for_each_object(const char* name, const std::function<void(const object_reader&)>& read) const;
    // Each key of an object whose keys are data. `read` gets that object and the key.
    void for_each_key(const char* name, const text_format& format,
        const std::function<void(const object_reader&, const char*)>& read) const;
    object_reader object(const char* name) const; // required

    [[noreturn]] void throw_invalid(const char* name, const std::string& problem) const;

private:
    const nlohmann::json* find(const char* name) const;
    std::string path_of(const char* name) const;

    const std::string file_;
    const std::string at_;
    const nlohmann::json& object_;
};

} // namespace coursegate::slices
