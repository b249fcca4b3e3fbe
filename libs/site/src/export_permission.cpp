#include "coursegate/site/export_permission.hpp"

#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::site {

void require_can_export(const visitor& viewer, right listed_by, const std::set<std::int64_t>& courses)
{
    const auto require = [&](right required_right, std::string_view reason) {
        const auto rights = rights_of(viewer, required_right);
        if (!rights.is_staff() || !std::ranges::all_of(courses, [&](auto id) { return rights.can_view(id); }))
            throw request_error(error_kind::forbidden, slug::forbidden, std::string(reason));
    };
    require(listed_by, texts::msg("You can export only the lists that you can view."));
    require(right::exports,
        texts::msg("This list includes a course for which you do not have the export permission."));
}

} // namespace coursegate::site
