#include "coursegate/db/lease.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::db {

namespace {

// clock_timestamp(), not now(): the transaction may have begun, or waited for the row, long before. The term
// stays the same while the holder does, even after an expiry in which no other holder took the lease. `not
// exists` lets followers skip the row lock, and with it a disk write on each attempt.
constexpr statement take{"db.take_lease", R"(
    insert into leases as l (name, holder, term, held_until)
    select $1, $2, 1, clock_timestamp() + $3::bigint * interval '1 millisecond'
    where not exists (select from leases where name = $1 and holder <> $2 and held_until > clock_timestamp())
    on conflict (name) do update set
      term = case when l.holder = excluded.holder then l.term else l.term + 1 end,
      holder = excluded.holder,
      held_until = clock_timestamp() + $3::bigint * interval '1 millisecond'
    where l.holder = excluded.holder or l.held_until <= clock_timestamp()
    returning term)"};

// FOR SHARE: the leader's transactions run concurrently; a new leader's update waits for all of them.
constexpr statement check{
    "db.check_lease", "select 1 from leases where name = $1 and holder = $2 and term = $3 for share"};

// The row stays, so that the next holder's term is higher.
constexpr statement expire_lease{"db.drop_lease",
    "update leases set holder = '', held_until = '-infinity' where name = $1 and holder = $2 and term = $3"};

} // namespace

std::optional<lease> acquire_lease(
    transaction& tx, const std::string& name, const std::string& holder, std::chrono::milliseconds ttl)
{
    if (holder.empty())
        throw std::invalid_argument("a lease requires a holder");
    const auto rows = tx.exec(take, name, holder, ttl.count());
    if (rows.empty())
        return std::nullopt;
    return lease{name, holder, get<std::int64_t>(rows[0], "term")};
}

bool is_still_leader(transaction& tx, const lease& held_lease)
{
    return !tx.exec(check, held_lease.name, held_lease.holder, held_lease.term).empty();
}

void release_lease(transaction& tx, const lease& held_lease)
{
    tx.exec(expire_lease, held_lease.name, held_lease.holder, held_lease.term);
}

} // namespace coursegate::db
