#include "storage/account_merge_and_deletion.hpp"

#include "storage/check_in/entrances.hpp"
#include "storage/reminders/reminders.hpp"
#include "storage/tickets/tickets.hpp"
#include "storage/wallet/user_tickets_and_calendar.hpp"

namespace coursegate::box_office {

void merge_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    reassign_user_tickets(tx, from, to);
    merge_reminders(tx, from, to);
    anonymize_link_viewer(tx, from);
}

void delete_account_data(db::transaction& tx, const base::uuid& user_id)
{
    anonymize_user_tickets(tx, user_id);
    delete_wallet_data(tx, user_id);
    delete_user_reminders(tx, user_id);
    anonymize_link_viewer(tx, user_id);
}

} // namespace coursegate::box_office
