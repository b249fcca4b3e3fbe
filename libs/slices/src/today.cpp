#include "coursegate/slices/today.hpp"

#include "coursegate/slices/slices.hpp"
#include "joined_view.hpp"

namespace coursegate::slices {

void join_today(db::session& owner)
{
    std::vector<joined_part> parts;
    for (const auto& s : all())
        if (!s.today.empty())
            parts.push_back({s.service, s.today, s.service});
    join_view(owner,
        {"accounts.v_today", "today", {"slice", "text"},
            {{"kind", "text"}, {"courses", "bigint[]"}, {"since", "timestamptz"}, {"path", "text"},
                {"currency", "text"}, {"amount", "bigint"}}},
        parts);
}

} // namespace coursegate::slices
