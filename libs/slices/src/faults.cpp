#include "coursegate/slices/faults.hpp"

#include "coursegate/slices/slices.hpp"
#include "joined_view.hpp"

namespace coursegate::slices {

void join_faults(db::session& owner)
{
    std::vector<joined_part> parts;
    for (const auto& s : all())
        if (!s.faults.empty())
            parts.push_back({s.service, s.faults, s.service});
    join_view(owner,
        {"accounts.v_faults", "faults", {"slice", "text"},
            {{"kind", "text"}, {"course_id", "bigint"}, {"user_id", "uuid"}, {"since", "timestamptz"},
                {"n", "bigint"}, {"people", "bigint"}, {"detail", "text"}, {"reasons", "jsonb"}}},
        parts);
}

} // namespace coursegate::slices
