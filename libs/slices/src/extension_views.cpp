#include "coursegate/slices/extension_views.hpp"

#include "coursegate/db/schema_changes.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/installed_modules.hpp"
#include "union_view.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::slices {

namespace {

const extension_point& find_extension_point(std::string_view view)
{
    for (const auto& s : all())
        for (const auto& point : s.extension_points)
            if (point.view == view)
                return point;
    throw std::logic_error(fmt::format("no slice declares the extension point {}", view));
}

// Leaving out the views of an installed module would open the courses that it reserves.
void require_installed_are_enabled(db::transaction& tx)
{
    for (const auto& module_name : installed_modules(tx))
        if (!is_enabled(module_name))
            throw std::runtime_error(
                fmt::format("the module {} is installed, but MODULES omits it", module_name));
}

} // namespace

void rebuild_extension_views(db::session& owner)
{
    for (const auto& s : enabled_slices())
        for (const auto& point : s.extension_points)
            rebuild_extension_view(owner, point.view, extensions_of(point));
}

void rebuild_extension_view(db::session& owner, std::string_view point, const std::vector<extension>& parts)
{
    const auto& declared = find_extension_point(point);
    db::run_schema_change(owner, declared.view, max_view_attempts, [&](db::transaction& tx) {
        require_installed_are_enabled(tx);
        replace_union_view(tx, declared, parts);
    });
}

} // namespace coursegate::slices
