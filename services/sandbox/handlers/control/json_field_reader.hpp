// Reads the JSON body of a control call. Every error names the field. An unknown field is an error too, so
// that a misspelt setting is not silently ignored.
#pragma once

#include "coursegate/base/enums.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::sandbox {

class bad_field : public std::runtime_error
{
public:
    bad_field(std::string field, const std::string& message)
        : std::runtime_error(message), field_(std::move(field))
    {}
    const std::string& field() const { return field_; }

private:
    std::string field_;
};

// All functions throw bad_field.
class fields
{
public:
    explicit fields(const std::string& body); // an empty body is an empty object
    explicit fields(nlohmann::json object, std::string prefix = {});

    bool has(const std::string& name) const { return object_.contains(name); }
    std::optional<std::int64_t> integer(
        const std::string& name, std::int64_t min_value, std::int64_t max_value);
    std::optional<double> number(const std::string& name, double min_value, double max_value);
    std::optional<bool> flag(const std::string& name);
    std::optional<std::string> text(const std::string& name);
    std::vector<std::int64_t> integers(const std::string& name); // empty when left out
    std::vector<std::string> texts(const std::string& name);
    std::vector<fields> objects(const std::string& name);
    std::string object_as_json(const std::string& name); // empty when left out

    std::int64_t required_integer(const std::string& name, std::int64_t min_value, std::int64_t max_value);
    std::string required_text(const std::string& name);

    // A text that must be one of a few words. The error lists them.
    std::optional<std::string> one_of(const std::string& name, const std::vector<std::string_view>& accepted);

    // The same for an enum. An empty `accepted` stands for all enumerators.
    template <base::described_enum E>
    std::optional<E> choice(const std::string& name, const std::vector<E>& accepted = {})
    {
        std::vector<std::string_view> words;
        for (const auto& enumerator : base::enumerators<E>)
            if (accepted.empty() || std::ranges::count(accepted, enumerator.value) > 0)
                words.push_back(enumerator.name);
        const auto word = one_of(name, words);
        return word ? base::find_enum<E>(*word) : std::nullopt;
    }

    template <base::described_enum E>
    E required_choice(const std::string& name, const std::vector<E>& accepted = {})
    {
        required_text(name);
        return *choice<E>(name, accepted);
    }

    void reject_unknown() const; // throws if the body has a field that was never read

private:
    const nlohmann::json* get(const std::string& name);
    std::string path(const std::string& name) const { return prefix_ + name; }

    nlohmann::json object_;
    std::string prefix_; // "list[3]." for messages
    std::set<std::string> read_names_;
};

} // namespace coursegate::sandbox
