#include "domain/check_in/code_validation.hpp"

#include "domain/tickets/ticket_code.hpp"

#include <algorithm>

namespace coursegate::box_office {

std::optional<scan_verdict> code_rejection_reason(const std::string& code,
    const std::vector<public_key>& keys, int show_number, const std::vector<ticket_type>& ticket_types)
{
    const auto payload = parse_ticket_code(code);
    if (!payload)
        return scan_verdict::garbage;
    if (!is_authentic_code(code, keys))
        return scan_verdict::forged;
    if (payload->show != static_cast<std::uint32_t>(show_number))
        return scan_verdict::other_show;
    const auto type = std::ranges::find(ticket_types, int{payload->kind}, &ticket_type::number);
    if (type != ticket_types.end() && !takes_seat(type->admits_to))
        return scan_verdict::stream_only;
    return std::nullopt;
}

} // namespace coursegate::box_office
