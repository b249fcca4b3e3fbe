// Reading catalog.v_courses in the storage's own statements.
#pragma once

#include "coursegate/courses/states.hpp"
#include "coursegate/db/transaction.hpp"
#include "storage/course_row.hpp"

namespace coursegate::stepik_sync {

// `row` has the view's state, stepik_client_id, stepik_client_secret_ciphertext, sweep_interval_seconds and updated_at.
// They are null when the catalogue has no such course.
inline course_row read_course(const pqxx::row& row, std::int64_t course_id)
{
    course_row out;
    out.course_id = course_id;
    out.is_connected =
        db::get_optional<courses::course_state>(row, "state") == courses::course_state::connected;
    out.client_id = db::get_optional<std::string>(row, "stepik_client_id").value_or("");
    if (!row["stepik_client_secret_ciphertext"].is_null())
        out.secret_ciphertext = db::get_bytes(row, "stepik_client_secret_ciphertext");
    out.sweep_every = std::chrono::seconds(db::get_optional<int>(row, "sweep_interval_seconds").value_or(0));
    out.as_of = db::get_optional<base::time_point>(row, "updated_at").value_or(base::time_point::min());
    return out;
}

} // namespace coursegate::stepik_sync
