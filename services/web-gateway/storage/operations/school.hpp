// catalog.school: the own settings of the school that runs this site.
#pragma once

#include "domain/names.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct own_school
{
    std::string name;   // empty: none was set
    std::string accent; // "#1a56c4"; empty: the site's own
    std::optional<base::uuid> mark_id{};
};
own_school school_of(db::transaction& tx);

// Whether this slice has sold, given or awarded anything, reserves a course, or has goods to sell.
bool opens_anything(db::transaction& tx, const std::string& service);

// The PNG; nothing if no mark has this id any more.
std::optional<std::string> mark_of_school(db::transaction& tx, const base::uuid& mark_id);

struct school_change
{
    std::string name;
    std::string accent;
    std::optional<std::string> mark{}; // PNG; empty: remove the mark; nothing: keep it
};
// With its audit row.
void change_school(db::transaction& tx, const actor& by, const school_change& wish);

} // namespace coursegate::web_gateway
