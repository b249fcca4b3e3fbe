#include "storage/discard_rules.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

TEST_CASE("every encrypted column has a rule for a lost SECRET_KEY")
{
    for (const auto& slice : slices::all())
        for (const auto& column : slice.encrypted_columns)
            CHECK_NOTHROW(ctl::discard_rule_of(column));
    CHECK_THROWS(ctl::discard_rule_of({"accounts.users", "new_ciphertext", {"id"}}));
}
