// billing.differences: where a provider and we say different things of money. Nothing of it is credited or sent back before a person
// has decided. They are found when a payment is read, and each night by the provider's own list.
#pragma once

#include "clients/provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

enum class difference_kind
{
    other_amount,   // paid there, with another amount or currency than ours
    other_order,    // paid there, for another order than ours
    unknown,        // paid there for an order of ours, by a payment that we don't have
    not_paid,       // paid by what we know, and not by what the provider says
    refunded_there, // sent back at the provider, and not from here
};
std::string_view to_string(difference_kind k);

enum class remedy
{
    credit, // it is right as the provider has it: of refunded_there, too
    refund, // the buyer gets all of it back
    fine,   // it is known, and nothing is to be done
};
std::string_view to_string(remedy r);
std::optional<remedy> parse_remedy(std::string_view word);

struct difference
{
    base::uuid difference_id{};
    difference_kind kind = difference_kind::other_amount;
    std::string provider;
    std::string object_id;                // the provider's
    std::optional<base::uuid> order_id{}; // ours
    std::optional<std::int64_t> order_number{};
    std::optional<money> ours{};
    std::optional<money> theirs{};
    base::time_point found_at{};
    std::vector<remedy> remedies; // what can be done
};
std::vector<difference> differences_of(db::transaction& tx, const base::uuid& seller_id); // the oldest first

// Throws `refused`: not_found, conflict where it is settled or this can't be done.
void settle_difference(
    db::transaction& tx, const site::actor& by, const base::uuid& difference_id, remedy how);

// Each once, however often it is found.
struct found_difference
{
    difference_kind kind = difference_kind::other_amount;
    base::uuid account_id{};
    std::string object_id;
    std::optional<base::uuid> payment_id{};
    std::optional<base::uuid> order_id{};
    std::optional<money> ours{};
    std::optional<money> theirs{};
};
void add_difference(db::transaction& tx, const found_difference& f);

// ---- The comparison ----

// Compares all of a seller's accounts with the providers' lists now, and not only at night.
void want_comparison(db::transaction& tx, const site::actor& by, const base::uuid& seller_id);

struct due_comparison
{
    provider_account account;
    base::time_point since{};
};
// Nobody else takes it for an hour; a crash has it begun anew then.
std::optional<due_comparison> take_due_comparison(db::transaction& tx, const base::keyring& keys);
// What only the provider knows to be paid is read again, as after a notice.
void compare(db::transaction& tx, const due_comparison& c, const listed_page& page);
// `paid`: all that the list had as paid; nothing: there is no list.
void finish_comparison(
    db::transaction& tx, const due_comparison& c, const std::optional<std::vector<std::string>>& paid);

} // namespace coursegate::billing
