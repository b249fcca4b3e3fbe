// Dumps all data of all slices as lines of JSON, and loads it back. It reads PostgreSQL's catalogue, so a new
// table is included automatically.
//
//   {"coursegate_dump":1,"keys":["XwyaEQ=="],"migrations":{"access":{"0001_grants.sql":"<SHA-256>", …}, …}}
//   ["accounts.users",{"id":"018f…","email":"anna@example.org", …}]
//   ["accounts.feed_seq_seq",{"last_value":17,"is_called":true}]
//
// The same data gives the same bytes: tables are sorted by name, rows by primary key. Encrypted values stay
// encrypted; `keys` names the keys of SECRET_KEY that decrypt them. Unlogged tables, which a crash also
// empties, are left out.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <string>

namespace coursegate::ctl {

using progress_callback = std::function<void(std::int64_t)>; // receives the number of rows so far

// Writes a consistent snapshot of the database, whatever the daemons write meanwhile. Needs little memory.
// Returns the number of rows. Throws db::unavailable, and runtime_error if writing to `out` fails; the last
// line is then missing, so load_dump detects it.
std::int64_t write_dump(db::session& owner, std::ostream& out, const progress_callback& on_progress = {});

struct load_options
{
    std::function<std::unique_ptr<std::istream>()> open; // opens the dump from its beginning, each time
    bool replaces = false;                               // overwrite existing people and courses
    bool is_dry_run = false;                             // load everything, then roll back
    progress_callback on_progress{};
};

// Replaces all data of the slices with a dump. It creates the tables as they were when the dump was written,
// so that `migrate` afterwards upgrades them like any database of that age. One transaction: any error or
// interruption leaves everything as before. Returns the number of rows.
//
// Throws runtime_error with the reason: a damaged file, a dump with other migrations, a module or key that is
// missing here, daemons that are connected, or a database that already has people.
std::int64_t load_dump(db::session& owner, const base::keyring& keys, const load_options& options);

} // namespace coursegate::ctl
