#include "domain/tickets/ticket_errors.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <utility>

namespace coursegate::box_office {

using texts::msg;

site::request_error ticket_conflict_error(std::string_view sentence, std::string field)
{
    site::request_error out(
        site::error_kind::conflict, site::slug::outdated, std::string(sentence), std::move(field));
    out.set_user_message({std::string(sentence), {}});
    return out;
}

site::request_error signing_key_limit_error()
{
    return site::limit_reached("", {"The limit of 255 ticket signing keys has been reached.", {}});
}

site::request_error transfer_to_self_error()
{
    return ticket_conflict_error(
        msg("You already own this ticket. Send the link to the person you want to transfer it to."));
}

site::request_error refund_request_not_pending_error()
{
    return ticket_conflict_error(msg("This request is no longer pending."));
}

} // namespace coursegate::box_office
