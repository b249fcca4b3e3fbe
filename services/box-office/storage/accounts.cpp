#include "storage/accounts.hpp"

#include "storage/door/doors.hpp"
#include "storage/reminders/reminders.hpp"
#include "storage/tickets/tickets.hpp"
#include "storage/wallet/wallet.hpp"

namespace coursegate::box_office {

void join_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    join_tickets(tx, from, to);
    join_reminders(tx, from, to);
    move_door_reader(tx, from, to);
}

void forget_account(db::transaction& tx, const base::uuid& user_id)
{
    forget_tickets(tx, user_id);
    forget_wallet(tx, user_id);
    forget_reminders(tx, user_id);
    move_door_reader(tx, user_id, std::nullopt);
}

} // namespace coursegate::box_office
