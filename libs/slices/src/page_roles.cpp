#include "coursegate/slices/page_roles.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::slices {

role_page find_page_by_role(page_role role)
{
    for (const auto& declared : enabled_slices())
        for (const auto& r : declared.routes)
            if (r.role == role && !r.path.contains('{'))
                return {declared.service, r.path};
    return {};
}

page_role role_of_page(std::string_view target)
{
    const auto first_segment = [](std::string_view path) {
        return path.substr(0, path.find_first_of("/?#", 1));
    };
    for (const auto& s : enabled_slices())
        for (const auto& r : s.routes)
            if (r.role != page_role::none && first_segment(r.path) == first_segment(target))
                return r.role;
    return page_role::none;
}

} // namespace coursegate::slices
