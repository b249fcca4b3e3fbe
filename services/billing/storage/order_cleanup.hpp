// What becomes of orders without anybody asking. Each may be called by any number of instances at once, and answers how many it was about.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::billing {

// Their time to pay has passed: their codes' uses are free again, and a part of the money goes back.
int expire_orders(db::transaction& tx, int most);

// What is renewed by hand ends within three days: the buyer is told once, unless it goes on already.
int remind_of_ends(db::transaction& tx, int most);

// The account has ended. Orders stay for the law, under a pseudonym that nobody can lead back; what they opened and what was not paid ends.
void forget_who_left(db::transaction& tx, const base::uuid& user_id);

// Two accounts are one: orders and what they open are the other's.
void move_orders(db::transaction& tx, const base::uuid& from, const base::uuid& to);

// The same for all whose event of it got lost.
void follow_joined(db::transaction& tx);

// Orders of people who left, as old as that, with their payments and refunds. The ledger stays: it names nobody.
int purge_orders(db::transaction& tx, int years, int most);

} // namespace coursegate::billing
