#include "storage/accounts.hpp"

#include "storage/certificates/leaving.hpp"
#include "storage/exams/results.hpp"
#include "storage/gifts/accounts.hpp"
#include "storage/places/places.hpp"
#include "storage/sittings/taking.hpp"

namespace coursegate::rewards {

void join_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    join_given_tries(tx, from, to);
    join_sittings(tx, from, to);
    join_certificates(tx, from, to);
    gifts::join_accounts(tx, from, to);
    join_places(tx, from, to);
}

void forget_account(db::transaction& tx, const base::uuid& user_id)
{
    forget_given_tries(tx, user_id);
    forget_sittings(tx, user_id);
    forget_certificates(tx, user_id);
    gifts::forget_account(tx, user_id);
    forget_places(tx, user_id);
}

} // namespace coursegate::rewards
