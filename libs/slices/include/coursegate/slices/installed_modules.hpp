// Lists and removes a database's modules. A module may be removed only while it holds nothing that people made, bought
// or earned: without its rows, paid courses would open to everybody.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <string>
#include <vector>

namespace coursegate::slices {

// The modules of which at least one migration is applied. Any role may ask.
module_set installed_modules(db::transaction& tx);

// The tables of `declared` that have rows and are not `disposable`, sorted: {"billing.orders"}. The outbox counts,
// because its events would be lost, and so do the views of `in_use`. For the owner of the database.
std::vector<std::string> tables_with_data(db::transaction& tx, const slice& declared);

// Throws std::runtime_error with the reason if a module is installed, is not enabled, and holds data.
// Changes nothing.
void require_removable(db::transaction& tx);

// Removes the installed modules that are not enabled, and returns them: their views leave the extension
// points, their schemas are dropped, and their daemons' roles lose all rights in this database. It is one
// transaction, so a crash changes nothing. Throws like require_removable(), also for a row that a running
// daemon commits at the same moment.
module_set remove_disabled_modules(db::session& owner);

} // namespace coursegate::slices
