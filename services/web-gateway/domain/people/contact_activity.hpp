// What a contact has bought, attended and earned, and which of it a member of staff may read.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/money.hpp"
#include "coursegate/site/visitor.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// A row of accounts.v_contact_activity; docs/reference/extending.md explains the columns.
struct activity_row
{
    std::string kind;
    std::vector<std::int64_t> courses;
    bool for_authors = false;
    std::optional<std::int64_t> number{};
    std::string title{};
    std::optional<std::string> detail{};
    std::optional<std::string> note{};
    std::string path{};
    std::optional<base::time_point> at{};
    std::optional<std::string> time_zone{};
    bool is_at_venue = false;
    std::optional<std::string> currency{};
    std::optional<std::int64_t> amount{};
    std::optional<std::int64_t> paid{};
};

// As `row_kinds` of slice.json declares it.
struct activity_kind
{
    std::string name;
    std::string title; // a translatable text
    site::right needs = site::right::owner;
};

struct activity_section
{
    activity_kind kind;
    std::vector<activity_row> rows; // at least one
};

// The rows that `viewer` may read, by kind. Kinds and rows keep their order.
std::vector<activity_section> visible_activity(const site::visitor& viewer,
    const std::vector<activity_kind>& kinds, const std::vector<activity_row>& rows);

// One sum for each currency in which something was paid, even if all of it was refunded.
std::vector<base::money> total_paid(const std::vector<activity_section>& sections);

} // namespace coursegate::web_gateway
