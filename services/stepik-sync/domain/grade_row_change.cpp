#include "domain/grade_row_change.hpp"

namespace coursegate::stepik_sync {

row_change classify_row_change(const grade_row& row, const known_row* stored_row, base::time_point read_at)
{
    if (stored_row == nullptr)
        return row_change::appeared;
    // Two reads may arrive out of order (a sweep's page and a "Refresh progress").
    if (read_at <= stored_row->last_read_at)
        return row_change::older;
    if (stored_row->results_digest != row.results_digest || stored_row->has_left ||
        stored_row->is_teacher != row.is_teacher)
        return row_change::changed;
    return stored_row->last_viewed == row.last_viewed ? row_change::unchanged : row_change::viewed;
}

} // namespace coursegate::stepik_sync
