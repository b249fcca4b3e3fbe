#include "domain/simulation/fault_rules.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace coursegate::sandbox {

bool is_webhook_fault(fault_kind kind)
{
    return kind >= fault_kind::webhook_doubled;
}

bool applies_before_fault(fault_kind kind)
{
    return kind == fault_kind::latency || kind == fault_kind::timeout_after ||
           kind == fault_kind::drop_after || kind == fault_kind::drop_late || kind == fault_kind::truncated ||
           kind == fault_kind::empty_body;
}

int fault_plan::add(fault_rule rule)
{
    rule.id = ++last_id_;
    rules_.push_back(std::move(rule));
    return last_id_;
}

bool fault_plan::remove(int id)
{
    return std::erase_if(rules_, [&](const fault_rule& rule) { return rule.id == id; }) != 0;
}

std::vector<fault_rule> fault_plan::clear()
{
    auto out = std::exchange(rules_, {});
    std::ranges::move(std::exchange(used_up_, {}), std::back_inserter(out));
    std::ranges::sort(out, {}, &fault_rule::id);
    return out;
}

fault_plan::decision fault_plan::pick_fault(target service, std::string_view path, std::string_view body)
{
    return draw_fault(service, path, body, /*is_webhook=*/false);
}

std::optional<fault_rule> fault_plan::pick_webhook_fault(target service, std::string_view event)
{
    return draw_fault(service, event, {}, /*is_webhook=*/true).fault;
}

fault_plan::decision fault_plan::draw_fault(
    target service, std::string_view path, std::string_view body, bool is_webhook)
{
    decision out;
    bool used_up = false;
    for (auto& rule : rules_) {
        if (rule.target != service || is_webhook_fault(rule.kind) != is_webhook ||
            !path.starts_with(rule.path) || !body.contains(rule.body_has))
            continue;
        // Draw a random number for every rule that applies, hit or not, so that the sequence depends only on the calls.
        const bool hit = random_.next_fraction() < rule.share;
        if (!hit || (rule.kind != fault_kind::latency && out.fault))
            continue;
        ++rule.hits;
        if (rule.count && --*rule.count == 0)
            used_up = true;
        if (rule.kind == fault_kind::latency)
            out.latency_ms += rule.millis.value_or(1000);
        else
            out.fault = rule;
    }
    if (used_up)
        std::erase_if(rules_, [this](const fault_rule& rule) {
            const bool is_over = rule.count && *rule.count <= 0;
            if (is_over)
                used_up_.push_back(rule);
            return is_over;
        });
    return out;
}

} // namespace coursegate::sandbox
