#include "domain/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>

namespace coursegate::ctl {

verdict checked_part::result() const
{
    if (!findings.empty())
        return std::ranges::all_of(findings, &finding::is_warning) ? verdict::warning : verdict::not_ok;
    return skip_reason.empty() ? verdict::ok : verdict::skipped;
}

void diagnosis::begin(const std::string& part)
{
    current_ =
        static_cast<std::size_t>(std::ranges::find(parts_, part, &checked_part::name) - parts_.begin());
    if (current_ == parts_.size())
        parts_.push_back({part});
}

void diagnosis::add(finding found)
{
    const bool is_consequence = skip_if_broken(found.needs);
    broken_.insert(found.breaks.begin(), found.breaks.end()); // a consequence has consequences, too
    if (is_consequence)
        return;
    std::ranges::replace(found.message, '\n', ' ');
    found.message.erase(found.message.find_last_not_of(". ") + 1);
    parts_[current_].findings.push_back(std::move(found));
}

void diagnosis::note(std::string line)
{
    parts_[current_].notes.push_back(std::move(line));
}

void diagnosis::skip(std::string reason)
{
    parts_[current_].skip_reason = std::move(reason);
}

bool diagnosis::skip_if_broken(const components& needs)
{
    const auto cause = std::ranges::find_first_of(needs, broken_);
    if (cause == needs.end())
        return false;
    skip("it depends on a part that has a problem (" + *cause + ")");
    return true;
}

bool diagnosis::is_ok() const
{
    return std::ranges::count(parts_, verdict::not_ok, &checked_part::result) == 0;
}

components causes_of_problem(const std::string& page)
{
    static const std::map<std::string, components> causes{
        {"grantsdelayed", {"broker", "boomstream-grant", "web-gateway"}},
        {"sweepslate", {"broker", "stepik-sync"}}, {"providercircuitopen", {"stepik-sync"}},
        {"certificatesdelayed", {"broker", "rewards"}}, {"ticketsmissing", {"broker", "box-office"}},
        {"postsoverdue", {"broker", "publisher", "telegram-bot"}}, {"origindown", {"stage"}}};
    const auto found = causes.find(page);
    return found == causes.end() ? components{} : found->second;
}

std::string short_list(const std::vector<std::string>& names)
{
    constexpr std::size_t max_listed = 5;
    const auto listed = std::span(names).first(std::min(names.size(), max_listed));
    const auto others = names.size() - listed.size();
    return fmt::format(
        "{}{}", fmt::join(listed, ", "), others == 0 ? "" : fmt::format(" and {} more", others));
}

} // namespace coursegate::ctl
