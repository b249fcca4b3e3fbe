// accounts.imports: a table of students between its upload and the last of its accounts.
//
// An import is looked at (each row has what would become of it), then running, then done. Running ones are
// carried out in slices, each one transaction that holds the import's row: accounts, their audit rows and
// events, and the rows' outcomes are committed together. A crash between two slices loses nothing, one within
// a slice leaves it to be done again, and of several gateways one works on an import at a time.
#pragma once

#include "domain/people/student_table.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct new_import
{
    base::uuid import_id{};
    base::uuid user_id{};
    std::string file_name;
    student_table table;
};
// Looks which rows are known (the e-mail has an account), which of these have something for it that it lacks, and
// which rows are refused (somebody else has the Stepik id), and keeps all of it. No account is touched.
// Of what one person has looked at and never started, the newest few are kept. With its audit row.
void keep_import(db::transaction& tx, const base::keyring& keys, const actor& by, const new_import& i);
inline constexpr int most_looked_at = 5;

struct import_view
{
    base::uuid import_id{};
    std::string file_name;
    std::vector<std::string> unused;
    std::string encoding;  // the table was read in
    std::string separator; // "," ";" or a tab; empty: one column
    std::string state;     // looked_at, running, done
    base::time_point created_at{};
    int total = 0;   // rows; the sum of the next six
    int waiting = 0; // new and not created yet
    int created = 0;
    int known = 0;
    int fills = 0; // have something for an account, and have not brought it yet
    int filled = 0;
    int refused = 0;
    int people = 0; // whose accounts the importer has made, of those created, filled and known
    int linked = 0; // to Stepik, of these: their progress is watched
};
// Nothing for somebody else's.
std::optional<import_view> find_import(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& import_id);
// Newest first; `before` is the last of the page before.
std::vector<import_view> imports_of(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& before, int limit);

struct import_row
{
    int line = 0;
    std::string email;
    std::string first_name;
    std::string last_name;
    std::string outcome;              // new, created, known, fills, filled, refused
    std::vector<std::string> fills{}; // fields
    std::optional<row_fault> fault{};
    // How a person whose account the importer has made stands with Stepik; empty for others, and before the start.
    std::string at_stepik{};
    std::optional<base::uuid> user_id{};     // of the same
    std::optional<base::secret> made_code{}; // of a created one, where the table had none
};
// In the order of the file, behind `after`; `outcome` empty: all; "not_linked": people whom Stepik's grade book is not
// read for.
std::vector<import_row> rows_of_import(db::transaction& tx, const base::keyring& keys,
    const base::uuid& import_id, const std::string& outcome, int after, int limit);

// Whose accounts have a role by now.
std::set<int> lines_of_staff(db::transaction& tx, const base::uuid& import_id);

// With its audit row. False when there is none that waits for it: it was started already.
bool start_import(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& import_id);

// One slice of one running import that nobody else is at. False when there is none.
bool carry_out_slice(db::transaction& tx, const base::keyring& keys, int most_rows);

// Forgets up to `most` imports a day after they were uploaded (running ones stay); returns how many.
int purge_imports(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
