#include "domain/reports/attendee_segment.hpp"

#include "coursegate/site/request_error.hpp"

namespace coursegate::box_office {

bool attendee_segment::contains(const participant& p) const
{
    const bool has_status = status == "waitlist"   ? p.is_waiting
                            : status == "attended" ? p.has_attended
                            : status == "no_show"  ? p.is_registered && !p.has_attended
                                                   : p.is_registered;
    return has_status && (bought.empty() || p.has_bought == (bought == "yes"));
}

std::string attendee_segment::audience_terms(const base::uuid& show_id) const
{
    const auto term = [&](const std::string& kind) { return kind + ":" + base::to_string(show_id); };
    auto out = status == "no_show" ? term("registered") + "," + term("-attended") : term(status);
    if (!bought.empty())
        out += "," + term(bought == "yes" ? "event_buyers" : "-event_buyers");
    return out;
}

std::string attendee_segment::query() const
{
    return "?status=" + status + (bought.empty() ? "" : "&bought=" + bought);
}

void validate_segment(const attendee_segment& segment)
{
    const auto& [status, bought] = segment;
    if (status != "registered" && status != "attended" && status != "no_show" && status != "waitlist")
        throw site::invalid("status", "Must be registered, attended, no_show or waitlist.");
    if (!bought.empty() && bought != "yes" && bought != "no")
        throw site::invalid("bought", "Must be yes or no.");
}

} // namespace coursegate::box_office
