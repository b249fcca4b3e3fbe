// A union of the views of several slices, so that readers need not know which slices exist.
#pragma once

#include "coursegate/db/pool.hpp"

#include <functional>
#include <string>
#include <vector>

namespace coursegate::slices {

struct joined_part
{
    std::string service; // the service whose slice.json names the view
    std::string view;    // "guests.v_entitlements"
    std::string name;    // the value of the first column in this part's rows
};

struct joined_view
{
    struct column
    {
        std::string name;
        std::string type;
    };
    const char* view;   // "access.v_entitlements"
    const char* member; // the member of slice.json: "entitles"
    column named_after; // the first column, which the parts' own views lack
    std::vector<column> columns;
};

// Makes the view the union of `parts`; call it after all migrations. If the parts are the same as before,
// nothing changes. Otherwise readers wait for milliseconds, and never behind a long transaction; `then` runs
// in the same transaction. Columns that a later version has added stay. Idempotent: a crash before the commit
// changes nothing. Throws std::runtime_error naming the part that is missing or lacks a column, and then
// leaves the union as it was.
void join_view(db::session& owner, const joined_view& sum, const std::vector<joined_part>& parts,
    const std::function<void(db::transaction&)>& then = {});

} // namespace coursegate::slices
