#include "domain/reports/attendee_segment.hpp"

namespace coursegate::box_office {
namespace {

bool has_status(const participant& p, attendee_status status)
{
    switch (status) {
    case attendee_status::registered:
        return p.is_registered;
    case attendee_status::attended:
        return p.has_attended;
    case attendee_status::no_show:
        return p.is_registered && !p.has_attended;
    case attendee_status::waitlist:
        break;
    }
    return p.is_waiting;
}

} // namespace

bool attendee_segment::contains(const participant& p) const
{
    return has_status(p, status) && (bought.empty() || p.has_bought == (bought == "yes"));
}

std::string attendee_segment::audience_terms(const base::uuid& show_id) const
{
    const auto term = [&](const std::string& kind) { return kind + ":" + base::to_string(show_id); };
    auto out = status == attendee_status::no_show ? term("registered") + "," + term("-attended")
                                                  : term(std::string(base::name_of(status)));
    if (!bought.empty())
        out += "," + term(bought == "yes" ? "event_buyers" : "-event_buyers");
    return out;
}

std::string attendee_segment::query() const
{
    return "?status=" + std::string(base::name_of(status)) + (bought.empty() ? "" : "&bought=" + bought);
}

} // namespace coursegate::box_office
