#include "coursegate/slices/student_pages.hpp"

#include "coursegate/slices/slices.hpp"
#include "joined_view.hpp"

namespace coursegate::slices {

void join_student_pages(db::session& owner)
{
    std::vector<joined_part> parts;
    for (const auto& s : all())
        for (const auto& entry : s.navigation)
            if (!entry.only_for.empty())
                parts.push_back({s.service, entry.only_for, entry.path});
    join_view(
        owner, {"accounts.v_student_pages", "only_for", {"path", "text"}, {{"user_id", "uuid"}}}, parts);
}

} // namespace coursegate::slices
