// accounts.imports: a table of students, from its upload until its last account is created.
//
// An import is first previewed (each row has its expected outcome), then running, then done. A running import is
// processed in batches. Each batch is one transaction that locks the import's row and commits accounts, their audit
// rows and events, and the rows' outcomes together. A crash between two batches loses nothing, and a crash within a
// batch repeats that batch. Only one gateway works on an import at a time.
#pragma once

#include "domain/people/import_table.hpp"
#include "domain/people/imported_access.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// What `coursegate-ctl move-in` adds to a row. Only the operator may say this, so it is no column of the table.
struct legacy_row
{
    std::optional<base::time_point> access_until{};
    std::int64_t telegram_id = 0; // declared verified; 0: none
    std::string google_sub;       // declared verified, or empty
};

struct new_import
{
    base::uuid import_id{};
    base::uuid user_id{};
    std::string file_name;
    student_table table;
    // The course in which the import sets or removes each student's access expiry.
    std::optional<std::int64_t> course_id{};
    std::map<int, legacy_row> legacy_rows; // for each line of the table; empty for an author's import
};
// Column: accounts.imports.state. API: Import.state.
BOOST_DEFINE_ENUM_CLASS(import_state, previewed, running, done)

// What the preview expects of a row, and then what the import has done with it.
// Column: accounts.import_rows.outcome. API: ImportOutcome.
enum class import_outcome
{
    new_, // will be created
    created,
    known, // the importer sees an account with the email
    fills, // the row has something that this account lacks
    filled,
    refused, // for example, another user has the Stepik ID
};
BOOST_DESCRIBE_ENUM(import_outcome, new_, created, known, fills, filled, refused)

constexpr std::string_view api_name(import_outcome outcome)
{
    switch (outcome) {
    case import_outcome::known:
        return "unchanged";
    case import_outcome::fills:
        return "to_update";
    case import_outcome::filled:
        return "updated";
    case import_outcome::new_:
    case import_outcome::created:
    case import_outcome::refused:
        break;
    }
    return base::name_of(outcome);
}

// How far the search for an imported student's Stepik account has come.
enum class stepik_link_status
{
    linked,
    awaited,
    not_found,
    several,
    unclear,
    linked_to_other_user,
    student_of_other_author, // found before unverified IDs were restricted to their author's courses
};
BOOST_DESCRIBE_ENUM(stepik_link_status, linked, awaited, not_found, several, unclear, linked_to_other_user,
    student_of_other_author)

constexpr std::string_view api_name(stepik_link_status status)
{
    return status == stepik_link_status::awaited   ? "pending"
           : status == stepik_link_status::several ? "multiple_matches"
           : status == stepik_link_status::unclear ? "uncertain_match"
                                                   : base::name_of(status);
}

// Stores the table with the expected outcome of each row. It changes no account.
// Only the newest few of a person's unstarted imports are kept. Writes an audit row.
void save_import_preview(
    db::transaction& tx, const base::keyring& keys, const actor& by, const new_import& upload);
inline constexpr int max_import_previews = 5;

struct import_view
{
    base::uuid import_id{};
    std::string file_name;
    std::vector<std::string> unused_columns;
    std::vector<std::string> used_headings; // as in `student_table`
    std::vector<std::string> used_fields;
    std::string encoding;  // in which the table was read
    std::string separator; // "," ";" or a tab; empty: one column
    import_state state = import_state::previewed;
    base::time_point created_at{};
    int total = 0;   // rows; the sum of the next six
    int waiting = 0; // new and not created yet
    int created = 0;
    int known = 0;
    int fills = 0; // would fill in an account, and have not yet
    int filled = 0;
    int refused = 0;
    int people = 0; // created, filled or known rows whose account the importer made
    int linked = 0; // of `people`, those linked to Stepik: their progress is watched
};
// Nothing for another person's import.
std::optional<import_view> find_import(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& import_id);
// Newest first; `before` is the last import of the previous page.
std::vector<import_view> list_imports(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& before, int limit);

struct import_row
{
    int line = 0;
    std::string email;
    std::string first_name;
    std::string last_name;
    import_outcome outcome = import_outcome::new_;
    std::vector<std::string> fills{}; // the fields that the row fills in
    std::optional<row_error> error{};
    // Only for an account that the importer made, and not before the start.
    std::optional<stepik_link_status> link_status{};
    std::optional<base::uuid> user_id{};          // set for the same accounts
    std::optional<base::secret> generated_code{}; // the generated code, if the table had none
    std::optional<import_effect> access_effect{}; // the expected one; none without a course
    std::vector<std::string> identities{};        // the providers whose IDs are to be linked
};
struct import_row_filter
{
    std::optional<import_outcome> outcome{};
    bool is_unlinked = false;        // only people whose progress is not read from Stepik's gradebook
    bool has_warnings_first = false; // for a list that is cut off, and has no further pages
};
// The rows after line `after`, in the order of the file.
std::vector<import_row> list_import_rows(db::transaction& tx, const base::keyring& keys,
    const base::uuid& import_id, const import_row_filter& filter, int after, int limit);

// The lines whose accounts have a role by now.
std::set<int> staff_account_lines(db::transaction& tx, const base::uuid& import_id);

// Also writes the audit row. False if no such import waits to be started: it was started already.
bool start_import(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& import_id);

// Processes one batch of a running import that no other gateway has locked. False if there is none.
bool process_import_batch(db::transaction& tx, const base::keyring& keys, int max_rows);

// Deletes up to `limit` imports a day after they were uploaded (running ones stay); returns how many.
int purge_imports(db::transaction& tx, int limit);

extern const db::due_condition import_is_running;

} // namespace coursegate::web_gateway
