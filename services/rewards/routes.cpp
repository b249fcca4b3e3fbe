#include "handlers/gifts/routes.hpp"
#include "handlers/certificates/credential_routes.hpp"
#include "handlers/certificates/holder.hpp"
#include "handlers/certificates/staff.hpp"
#include "handlers/context.hpp"
#include "handlers/exams/author_routes.hpp"
#include "handlers/places/places.hpp"
#include "handlers/sittings/taking_routes.hpp"

#include <iterator>

namespace coursegate::rewards {

std::vector<site::inner_route> routes(const context& d)
{
    std::vector<site::inner_route> out;
    const auto add = [&out](std::vector<site::inner_route> some) {
        out.insert(out.end(), std::make_move_iterator(some.begin()), std::make_move_iterator(some.end()));
    };
    add(credential_routes(d));
    add(gifts::giving_pages(d));
    add(gifts::rule_pages(d));
    add(gifts::api(d));
    add(exam_author_routes(d));
    add(place_routes(d));
    add(holder_page_routes(d));
    add(public_certificate_routes(d));
    add(holder_api_routes(d));
    add(design_pages(d));
    add(holder_list_pages(d));
    add(certificates_staff_api(d));
    add(taking_pages(d));
    add(taking_api(d));
    return out;
}

} // namespace coursegate::rewards
