#include "coursegate/slices/enabled_modules.hpp"

#include "coursegate/base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <stdexcept>

namespace coursegate::slices {

namespace {

std::atomic<const std::vector<slice>*> selection{nullptr}; // null: all slices

module_set modules_among(const std::vector<slice>& declared)
{
    module_set out;
    for (const auto& s : declared)
        if (s.is_module)
            out.insert(s.service);
    return out;
}

module_set split_at_commas(std::string_view text)
{
    module_set out;
    for (std::size_t begin = 0; begin < text.size();) {
        const auto end = std::min(text.find(',', begin), text.size());
        out.emplace(base::trimmed(text.substr(begin, end - begin)));
        begin = end + 1;
    }
    out.erase("");
    return out;
}

} // namespace

module_set all_modules()
{
    return modules_among(all());
}

module_set parse_modules(std::string_view text)
{
    auto known = all_modules();
    if (base::trimmed(text) == "all")
        return known;
    auto listed = split_at_commas(text);
    for (const auto& name : listed) {
        if (!known.contains(name))
            throw std::invalid_argument(
                fmt::format("'{}' is not a module. The modules are {}", name, fmt::join(known, ", ")));
        auto missing = with_required({name});
        std::erase_if(missing, [&](const std::string& other) { return listed.contains(other); });
        if (!missing.empty())
            throw std::invalid_argument(fmt::format("{} requires {}", name, fmt::join(missing, " and ")));
    }
    return listed;
}

module_set with_required(module_set modules)
{
    std::vector<std::string> found(modules.begin(), modules.end());
    for (std::size_t i = 0; i < found.size(); ++i)
        for (const auto& other : find(found[i]).required_modules)
            if (modules.insert(other).second)
                found.push_back(other);
    return modules;
}

void set_enabled(const module_set& modules)
{
    selection = &slices_for(modules);
}

module_set enabled_modules()
{
    return modules_among(enabled_slices());
}

const std::vector<slice>& enabled_slices()
{
    const auto* const chosen = selection.load();
    return chosen != nullptr ? *chosen : all();
}

bool is_enabled(std::string_view service)
{
    return std::ranges::any_of(enabled_slices(), [&](const slice& s) { return s.service == service; });
}

} // namespace coursegate::slices
