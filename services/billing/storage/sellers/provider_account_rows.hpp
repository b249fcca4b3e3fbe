// Helpers that read a seller's account at a provider. Private to storage/.
#pragma once

#include "clients/payment_provider.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/transaction.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// The audit log target for a seller's object, prefixed so that the seller's staff see it: "course/5/order/42".
std::string seller_audit_target(db::transaction& tx, const base::uuid& seller_id, const std::string& suffix);

// Reads a row with the columns of billing.provider_accounts.
provider_account read_provider_account(const pqxx::row& stored, const base::keyring& keys);

// Nothing where `amount_column` is null.
inline std::optional<money> read_money(
    const pqxx::row& row, const char* amount_column, const char* currency_column)
{
    if (row[amount_column].is_null())
        return std::nullopt;
    const auto c = parse_currency(db::get<std::string>(row, currency_column));
    return money{db::get<std::int64_t>(row, amount_column), c.value()};
}

} // namespace coursegate::billing
