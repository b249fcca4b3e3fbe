#include "router.hpp"

#include "text.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

namespace coursegate::http {

namespace {

std::vector<std::string_view> split_path(std::string_view path)
{
    std::vector<std::string_view> out;
    out.reserve(8);
    path.remove_prefix(1);
    for (;;) {
        const auto slash = path.find('/');
        out.push_back(path.substr(0, slash));
        if (slash == std::string_view::npos)
            return out;
        path.remove_prefix(slash + 1);
    }
}

bool has_secret_parameter(std::string_view pattern)
{
    return pattern.find("{secret_") != pattern.npos;
}

} // namespace

std::vector<router::segment> router::parse_pattern(const std::string& text)
{
    if (text.empty() || text.front() != '/')
        throw std::logic_error("route " + text + " must start with /");
    std::vector<segment> out;
    std::set<std::string> names;
    for (const auto part : split_path(text)) {
        segment parsed;
        parsed.is_parameter = part.size() > 2 && part.front() == '{' && part.back() == '}';
        parsed.text = std::string(parsed.is_parameter ? part.substr(1, part.size() - 2) : part);
        if (parsed.is_parameter && !names.insert(parsed.text).second)
            throw std::logic_error("route " + text + " has a duplicate parameter");
        out.push_back(std::move(parsed));
    }
    return out;
}

router::router(std::vector<route> routes) : routes_(std::move(routes))
{
    std::set<std::string> signatures;
    for (std::size_t i = 0; i < routes_.size(); ++i) {
        const auto segments = parse_pattern(routes_[i].pattern);
        // {a} and {b} match the same paths, so two such routes must differ in their method.
        auto signature = routes_[i].method;
        for (const auto& s : segments)
            signature += s.is_parameter ? "/{parameter}" : "/" + s.text;
        if (!signatures.insert(std::move(signature)).second)
            throw std::logic_error("duplicate route " + routes_[i].method + " " + routes_[i].pattern);
        patterns_.push_back(pattern{segments, i});
    }
    std::stable_sort(patterns_.begin(), patterns_.end(), [](const pattern& left, const pattern& right) {
        return std::lexicographical_compare(left.segments.begin(), left.segments.end(),
            right.segments.begin(), right.segments.end(),
            [](const segment& x, const segment& y) { return !x.is_parameter && y.is_parameter; });
    });
    for (std::size_t i = 0; i < patterns_.size(); ++i)
        by_length_[patterns_[i].segments.size()].push_back(i);
}

bool router::matches(const pattern& candidate, const std::vector<std::string_view>& parts)
{
    for (std::size_t i = 0; i < parts.size(); ++i)
        if (candidate.segments[i].is_parameter ? parts[i].empty() : candidate.segments[i].text != parts[i])
            return false;
    return true;
}

router::match router::find(std::string_view method, std::string_view path) const
{
    match out;
    if (path.empty() || path.front() != '/')
        return out;
    const auto parts = split_path(path);
    const auto candidates = by_length_.find(parts.size());
    if (candidates == by_length_.end())
        return out;

    const pattern* found = nullptr;
    const pattern* get = nullptr; // the GET route that answers a HEAD
    for (const auto i : candidates->second) {
        const auto& candidate = patterns_[i];
        const auto& route_method = routes_[candidate.route].method;
        // The cheap comparison first: with some dozens of routes most candidates differ in their method.
        if (route_method == method && matches(candidate, parts)) {
            found = &candidate;
            break;
        }
        if (!get && method == "HEAD" && route_method == "GET" && matches(candidate, parts))
            get = &candidate;
    }
    if (!found)
        found = get;
    if (found) {
        for (std::size_t i = 0; i < parts.size(); ++i) {
            if (!found->segments[i].is_parameter)
                continue;
            auto value = percent_decode(parts[i]);
            if (!value)
                return match{}; // the server refuses such a path before it calls find()
            out.parameters.emplace(found->segments[i].text, std::move(*value));
        }
        out.index = found->route;
        out.found = &routes_[out.index];
        if (has_secret_parameter(out.found->pattern))
            out.secret = &out.found->pattern;
        return out;
    }

    std::set<std::string> allowed;
    for (const auto i : candidates->second)
        if (matches(patterns_[i], parts)) {
            const auto& route = routes_[patterns_[i].route];
            if (has_secret_parameter(route.pattern))
                out.secret = &route.pattern;
            const auto& allowed_method = route.method;
            allowed.insert(allowed_method);
            if (allowed_method == "GET")
                allowed.insert("HEAD");
        }
    for (const auto& m : allowed)
        out.allow += (out.allow.empty() ? "" : ", ") + m;
    return out;
}

} // namespace coursegate::http
