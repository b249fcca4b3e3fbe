// How a slice adds rows to another slice that does not know it. The owner declares a view in
// `extension_points` of its slice.json, and other slices name views of their own for it in `extends`. The
// owner's view is the union of those, and is empty without them.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::db {
class session;
}

namespace coursegate::slices {

struct extension_point
{
    struct column
    {
        std::string name;
        std::string type;         // "bigint[]"
        bool is_optional = false; // null for a slice whose view lacks it
    };
    std::string view;            // "access.v_entitlements"
    std::vector<column> columns; // without the first one, `slice`, which names the source of a row
    // An SQL function that runs in the transaction that changes the union. Its argument (text[]) names the
    // slices that exist, enabled or not. May be empty.
    std::string on_change;
};

struct extension
{
    std::string service; // "guest-list"
    std::string view;    // "guests.v_entitlements"
    std::string point{}; // "access.v_entitlements"
};

// Makes each extension point the union of the enabled slices' views; call it after their migrations. Each
// point changes in its own transaction, and after a crash the next run does the rest. Throws
// std::runtime_error like rebuild_extension_view(), and before any change if an installed module is not enabled.
void rebuild_extension_views(db::session& owner);

// Makes one point the union of `parts`. If they are the same as before, nothing changes. Otherwise readers
// wait for milliseconds, and never behind a long transaction. Throws std::runtime_error naming the view that
// is missing or lacks a column, and then leaves the union as it was; std::logic_error for an unknown point.
void rebuild_extension_view(db::session& owner, std::string_view point, const std::vector<extension>& parts);

} // namespace coursegate::slices
