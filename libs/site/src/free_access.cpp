#include "coursegate/site/free_access.hpp"

#include "coursegate/site/text_validation.hpp"
#include "coursegate/slices/page_roles.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::site {

void require_free_access(const visitor& viewer, std::int64_t course_id, const std::string& field)
{
    const bool has_shop = !slices::find_page_by_role(slices::page_role::shop).path.empty();
    if (!has_shop || rights_of(viewer, right::free_access).can_edit(course_id))
        return;
    throw validation_error(field,
        texts::msg(
            "This change gives something away for free. Ask the course owner for the “Free access” permission."));
}

} // namespace coursegate::site
