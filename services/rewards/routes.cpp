#include "handlers/gifts/routes.hpp"
#include "handlers/attempts/routes.hpp"
#include "handlers/certificates/open_badges_routes.hpp"
#include "handlers/certificates/staff_routes.hpp"
#include "handlers/certificates/student_and_public_routes.hpp"
#include "handlers/context.hpp"
#include "handlers/exams/author_routes.hpp"
#include "handlers/leaderboard/leaderboard.hpp"

#include <iterator>

namespace coursegate::rewards {

std::vector<site::inner_route> routes(const context& ctx)
{
    std::vector<site::inner_route> out;
    const auto add = [&out](std::vector<site::inner_route> group) {
        out.insert(out.end(), std::make_move_iterator(group.begin()), std::make_move_iterator(group.end()));
    };
    add(credential_routes(ctx));
    add(gifts::gift_page_routes(ctx));
    add(gifts::rule_page_routes(ctx));
    add(gifts::api_routes(ctx));
    add(exam_author_routes(ctx));
    add(leaderboard_routes(ctx));
    add(holder_page_routes(ctx));
    add(public_certificate_routes(ctx));
    add(holder_api_routes(ctx));
    add(template_page_routes(ctx));
    add(holder_list_routes(ctx));
    add(certificate_admin_api_routes(ctx));
    add(attempt_page_routes(ctx));
    add(attempt_api_routes(ctx));
    return out;
}

} // namespace coursegate::rewards
