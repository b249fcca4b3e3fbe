#include "storage/accounts.hpp"

#include "storage/chat/messages.hpp"
#include "storage/gate/viewings.hpp"
#include "storage/money/thanks.hpp"
#include "storage/numbers/ratings.hpp"
#include "storage/player/audience.hpp"
#include "storage/studio/key_readers.hpp"

namespace coursegate::stage {

void join_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    forget_live_guest(tx, from);
    join_viewings(tx, from, to);
    join_thanks_accounts(tx, from, to);
    join_numbers(tx, from, to);
    join_chat_accounts(tx, from, to);
    move_key_reader(tx, from, to);
}

void forget_account(db::transaction& tx, const base::uuid& user_id)
{
    forget_live_guest(tx, user_id);
    forget_viewings(tx, user_id);
    forget_thanks_account(tx, user_id);
    forget_numbers(tx, user_id);
    forget_chat_account(tx, user_id);
    move_key_reader(tx, user_id, std::nullopt);
}

} // namespace coursegate::stage
