#include "storage/tickets/ticket_rows.hpp"

#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {

void audit_ticket(db::transaction& tx, const site::actor& by, std::string_view action, const ticket& ticket)
{
    site::write_audit(tx, "box-office", by, action,
        "course/" + std::to_string(ticket.course_id) + "/ticket/" + std::to_string(ticket.number), nullptr,
        nullptr);
}

} // namespace coursegate::box_office
