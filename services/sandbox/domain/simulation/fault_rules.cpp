#include "domain/simulation/fault_rules.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace coursegate::sandbox {

bool is_webhook_fault(fault_kind k)
{
    return k >= fault_kind::webhook_doubled;
}

bool applies_before_fault(fault_kind k)
{
    return k == fault_kind::latency || k == fault_kind::timeout_after || k == fault_kind::drop_after ||
           k == fault_kind::drop_late || k == fault_kind::truncated || k == fault_kind::empty_body;
}

int fault_plan::add(fault_rule r)
{
    r.id = ++last_id_;
    rules_.push_back(std::move(r));
    return last_id_;
}

bool fault_plan::remove(int id)
{
    return std::erase_if(rules_, [&](const fault_rule& r) { return r.id == id; }) != 0;
}

std::vector<fault_rule> fault_plan::clear()
{
    auto out = std::exchange(rules_, {});
    std::ranges::move(std::exchange(used_up_, {}), std::back_inserter(out));
    std::ranges::sort(out, {}, &fault_rule::id);
    return out;
}

fault_plan::decision fault_plan::pick_fault(target t, std::string_view path, std::string_view body)
{
    return draw_fault(t, path, body, false);
}

std::optional<fault_rule> fault_plan::pick_webhook_fault(target t, std::string_view event)
{
    return draw_fault(t, event, {}, true).fault;
}

fault_plan::decision fault_plan::draw_fault(
    target t, std::string_view path, std::string_view body, bool is_webhook)
{
    decision out;
    bool used_up = false;
    for (auto& r : rules_) {
        if (r.target != t || is_webhook_fault(r.kind) != is_webhook || !path.starts_with(r.path) ||
            body.find(r.body_has) == std::string_view::npos)
            continue;
        // Draw a random number for every rule that applies, hit or not, so that the sequence depends only on the calls.
        const bool hit = random_.next_fraction() < r.share;
        if (!hit || (r.kind != fault_kind::latency && out.fault))
            continue;
        ++r.hits;
        if (r.count && --*r.count == 0)
            used_up = true;
        if (r.kind == fault_kind::latency)
            out.latency_ms += r.millis.value_or(1000);
        else
            out.fault = r;
    }
    if (used_up)
        std::erase_if(rules_, [this](const fault_rule& r) {
            const bool is_over = r.count && *r.count <= 0;
            if (is_over)
                used_up_.push_back(r);
            return is_over;
        });
    return out;
}

} // namespace coursegate::sandbox
