// Everything known about the students of a batch, read in a handful of set-based statements.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "domain/reconcile.hpp"
#include "storage/courses/course_settings.hpp"
#include "storage/planning/access_codes.hpp"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

struct batch
{
    base::time_point now{}; // the database's clock
    std::vector<course_row> courses;
    loaded_settings settings;
    std::vector<student> students;
    std::map<base::uuid, std::vector<known_code>> codes; // of each student's buyers, gone buyers last
    std::vector<base::uuid> dirty_ids; // ids taken from access.reconcile_queue, with or without an account
    bool full = false;                 // the limit was reached: there may be more
    bool has_locked_students = false;  // another transaction has locked a student's row: retry at once
};

// Takes up to `limit` dirty students that no other worker has, and locks them until the transaction ends. Students
// whose row is locked (a response is being stored) are left for the next round.
batch claim_dirty_students(db::transaction& tx, settings_cache& known, call_priority priority, int limit);

// Values to store for reconciled students: their Stepik accounts, and when to reconcile them again.
struct reconciled_students
{
    std::vector<base::uuid> ids;
    std::vector<std::int64_t> stepik_ids;
    std::vector<std::optional<base::time_point>> since, recheck_at;

    void add(const student& s, std::optional<base::time_point> at);
};
void save_reconciled_students(db::transaction& tx, const reconciled_students& all);

} // namespace coursegate::boomstream_grant
