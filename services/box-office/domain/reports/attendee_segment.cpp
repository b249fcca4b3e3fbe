#include "domain/reports/attendee_segment.hpp"

namespace coursegate::box_office {
namespace {

bool has_status(const participant& person, attendee_status status)
{
    switch (status) {
    case attendee_status::registered:
        return person.is_registered;
    case attendee_status::attended:
        return person.has_attended;
    case attendee_status::no_show:
        return person.is_registered && !person.has_attended;
    case attendee_status::waitlist:
        break;
    }
    return person.is_waiting;
}

} // namespace

bool attendee_segment::contains(const participant& person) const
{
    return has_status(person, status) && (!bought || person.has_bought == (bought == purchase_filter::yes));
}

std::string attendee_segment::audience_terms(const base::uuid& show_id) const
{
    const auto term = [&](const std::string& kind) { return kind + ":" + base::to_string(show_id); };
    auto out = status == attendee_status::no_show ? term("registered") + "," + term("-attended")
                                                  : term(std::string(base::name_of(status)));
    if (bought)
        out += "," + term(bought == purchase_filter::yes ? "event_buyers" : "-event_buyers");
    return out;
}

std::string attendee_segment::query() const
{
    return "?status=" + std::string(base::name_of(status)) +
           (bought ? "&bought=" + std::string(base::name_of(*bought)) : "");
}

} // namespace coursegate::box_office
