// What happens to each encrypted column when its key is lost (docs/operations/lost-secret-key.md).
//
// A value becomes null or empty, or its row is deleted. An empty value tells the daemon that a secret was discarded.
#pragma once

#include "coursegate/slices/slices.hpp"

#include <string_view>

namespace coursegate::ctl {

struct discard_rule
{
    std::string_view column; // without the schema for the tables that every slice has
    std::string_view name;   // what the operator reads
    // It runs in the column's schema. {lost} selects the rows whose value cannot be decrypted.
    std::string_view sql;
    std::string_view effect{};
};

// Throws std::logic_error if the column has no rule; a test calls it for every declared column.
const discard_rule& discard_rule_of(const slices::encrypted_column& column);

} // namespace coursegate::ctl
