// What every service declares of itself, collected at build time from services/*/slice.json and
// services/*/{migrations,sql}/**.sql: schemas, role, views it reads, events it publishes, queues it consumes, pages and
// API that people reach through web-gateway.
// `coursegate-ctl migrate`, the daemons and the tests read the same declaration, so a new daemon adds a
// folder and touches nothing.
#pragma once

#include "coursegate/amqp/topology.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/slices/api_calls.hpp"
#include "coursegate/slices/extension_views.hpp"
#include "coursegate/slices/notification_topics.hpp"
#include "coursegate/slices/problem_kinds.hpp"
#include "coursegate/slices/routes.hpp"
#include "coursegate/slices/row_kinds.hpp"
#include "coursegate/slices/today_items.hpp"

#include <map>
#include <string>
#include <vector>

namespace coursegate::slices {

// An encrypted column (base/keyring.hpp), and the context that its values are bound to.
struct encrypted_column
{
    std::string table;  // "access.buyers"
    std::string column; // "hash_ciphertext"
    // The columns whose values, with '/' between them, name the row: {"buyer_id"}.
    std::vector<std::string> row;
};

struct slice
{
    std::string service;    // "stepik-sync"
    bool is_module = false; // false: a part of the core
    std::string summary;    // one line in English
    std::vector<std::string> required_modules;
    std::vector<std::string> schemas;     // the schemas it owns; the first holds outbox, inbox, leases
    std::vector<std::string> reads;       // views of others it may select: "catalog.v_courses"
    std::vector<std::string> append_only; // its own tables in which its role may only insert and select
    std::vector<std::string> disposable;  // its own tables whose rows may be dropped with the module
    std::vector<std::string> in_use;      // its own views whose rows, like its data, forbid disabling it
    std::vector<std::string> publishes;   // routing keys: "lesson_passed.v1"
    std::vector<std::string>
        work_items;                  // events that are work for this slice alone; no other slice may listen
    std::vector<amqp::queue> queues; // with the binding "*" already expanded: see all()
    std::vector<route> routes;       // the routes it serves behind web-gateway
    std::vector<navigation_entry> navigation;
    std::vector<api_scope> scopes; // the API key scopes that its routes may require
    std::vector<extension_point> extension_points;
    std::vector<extension> extensions;
    std::vector<fault_kind> problem_kinds;
    std::vector<today_line> today_lines;
    std::vector<row_kind> row_kinds;
    std::vector<notification_topic> topics;
    std::vector<encrypted_column> encrypted_columns; // including those of the built-in tables
    bool redrives = false;                 // it may read any service's dead letters, to show and redrive them
    std::vector<db::migration> migrations; // the migrations of its schemas, in order

    std::vector<api_call> calls; // the routes of web-gateway that its token opens
    represented acts_for = represented::nobody;
    // The subjects ("guest") and single actions ("course.require_purchase") that it records.
    std::vector<std::string> audits;
    std::map<std::string, std::string> audit_labels; // translatable texts, by action

    int extra_connections = 0; // to the database, beside its pool: for LISTEN, or a second pool
    // How many of them it opens beside a pool of this size: at most half that size, rounded up.
    int extra_connections_beside(int pool_size) const;

    bool extends(std::string_view point) const;    // "access.v_entitlements"
    bool may_audit(std::string_view action) const; // whether `audits` covers an action such as "guest.invite"

    std::string role() const;         // "coursegate_stepik_sync": default login role
    std::string url_variable() const; // "STEPIK_SYNC": suffix of DATABASE_URL_… and AMQP_URL_…
    std::string search_path() const;  // "learning"
};

// Every slice of the build, enabled or not (enabled_modules.hpp), with all integrations, sorted by service name. A
// queue with the binding "*" gets every event of every slice except the slices' `work_items`. Throws
// std::logic_error naming the file and the member that is wrong.
const std::vector<slice>& all();
// The slice as enabled_slices() has it; a disabled module as all() has it. Throws std::logic_error on an unknown name.
const slice& find(const std::string& service);

// The queues of one service, or of all that are enabled.
amqp::topology topology_of(const slice& declared);
amqp::topology full_topology();

// The versioned migrations of the enabled slices, and then the repeatable ones. In both groups the core comes first,
// and a module follows those that it requires. A slice's own files follow its extension points and the built-in files.
std::vector<db::migration> migrations();

struct role_setting
{
    std::string service;
    std::string role;
    std::string password; // empty: the role keeps its current password
};

// Creates or alters the login roles and grants each exactly what its slice declares: CONNECT, its own
// schemas' tables (rows only: the tables belong to the migrating owner), sequences and functions, SELECT on the
// views it names in `reads`. What a role had beyond that is revoked, and PUBLIC loses schema public and the database.
// One transaction, idempotent; running daemons notice nothing. A declared view that does not exist is logged
// and left out. Throws std::runtime_error for a role that is superuser or otherwise powerful, or that is the
// owner's own. A role that the owner may not alter keeps its password and settings, and objects of other owners
// keep their privileges.
void apply_roles(db::session& owner, const std::vector<role_setting>& roles);

} // namespace coursegate::slices
