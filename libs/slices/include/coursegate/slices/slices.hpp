// What every service declares of itself, collected at build time from services/*/slice.json and
// services/*/migrations/**.sql: schemas, role, views it reads, events it publishes, queues it consumes, pages and API
// that people reach through web-gateway.
// `coursegate-ctl migrate`, the daemons and the tests read the same declaration, so a new daemon adds a
// folder and touches nothing.
#pragma once

#include "coursegate/amqp/topology.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/slices/calls.hpp"
#include "coursegate/slices/faults.hpp"
#include "coursegate/slices/routes.hpp"
#include "coursegate/slices/today.hpp"

#include <string>
#include <vector>

namespace coursegate::slices {

// A column of sealed boxes (base/keyring.hpp), and the names that the boxes are bound to.
struct sealed_column
{
    std::string table;  // "access.buyers"
    std::string column; // "hash_box"
    // The columns whose values, with '/' between them, name the row: {"buyer_id"}.
    std::vector<std::string> row;
};

struct slice
{
    std::string service;                  // "stepik-sync"
    std::vector<std::string> schemas;     // the schemas it owns; the first holds outbox, inbox, leases
    std::vector<std::string> reads;       // views of others it may select: "catalog.v_courses"
    std::vector<std::string> append_only; // its own tables in which its role may only insert and select
    std::vector<std::string> publishes;   // routing keys: "lesson_passed.v1"
    std::vector<std::string> works;  // events that are work for this slice alone; no other slice may listen
    std::vector<amqp::queue> queues; // with the binding "*" already expanded: see all()
    std::vector<route> routes;       // the routes it serves behind web-gateway
    std::vector<navigation_entry> navigation;
    std::vector<api_scope> scopes; // that a key to the JSON API may have for them
    std::string entitles;          // its view that says who has a right to which course; empty: none
    std::string reserves;          // its view with courses that open to nobody else; empty: none
    std::string goods;             // its view with what can be sold beside lessons; empty: nothing
    std::string goods_terms;       // its view with the goods that are sold by the piece; empty: none are
    std::string stocks;            // its view with the limits of its goods; empty: none runs out
    std::string returned_goods;    // its view with the pieces that were given back; empty: none ever is
    std::string goods_standings;   // its view with where people stand with these goods; empty: nothing to say
    std::string used_goods;        // its view with the purchases that are used up; empty: none ever is
    std::string listings;       // its view with the goods for which billing keeps the products; empty: none
    std::string listing_guests; // its view with who may order a restricted listing; empty: nobody
    std::string personal_data;  // its view with what it keeps about people; empty: nothing
    std::string faults;         // its view with what is broken now; empty: none
    std::vector<fault_kind> fault_kinds;
    std::string today; // its view with what waits for staff, and what has happened; empty: none
    std::vector<today_line> today_lines;
    std::vector<sealed_column> boxes;      // all of its tables', those that every slice has among them
    bool redrives = false;                 // it may read any service's dead letters, to show and redrive them
    std::vector<db::migration> migrations; // the migrations of its schemas, in order

    std::vector<api_call> calls; // the routes of web-gateway that its token opens
    represented speaks_for = represented::nobody;
    std::vector<std::string>
        audits; // the subjects ("guest") and single deeds ("course.for_buyers") that it notes

    bool may_audit(std::string_view what) const; // whether `audits` covers a deed such as "guest.invite"

    std::string role() const;         // "coursegate_stepik_sync": default login role
    std::string url_variable() const; // "STEPIK_SYNC": suffix of DATABASE_URL_… and AMQP_URL_…
    std::string search_path() const;  // "learning"
};

// Every slice of the build, sorted by service name. The order ignores which views a slice reads, because
// migrations refer only to their own schemas. A queue with the binding "*" gets every event of every slice
// except the slices' `works`. Throws std::logic_error naming the file and the member that is wrong.
const std::vector<slice>& all();
const slice& find(const std::string& service); // throws std::logic_error on an unknown name

// The queues of one service, or of all.
amqp::topology topology_of(const slice& s);
amqp::topology whole_topology();

// Migrations of all slices, each slice's own preceded by the built-in one that creates outbox, inbox and
// leases.
std::vector<db::migration> migrations();

// Creates or alters the login roles and grants each exactly what its slice declares: CONNECT, its own
// schemas' tables (rows only: the tables belong to the migrating owner), sequences and functions, SELECT on the
// views it names in `reads`. What a role had beyond that is revoked, and PUBLIC loses schema public and the database.
// One transaction, idempotent; running daemons notice nothing. A declared view that does not exist is logged
// and left out. Throws std::runtime_error for a role that is superuser or otherwise powerful, or that is the
// owner's own.
struct role_setting
{
    std::string service;
    std::string role;
    std::string password; // empty: the role keeps its current password
};
void apply_roles(db::session& owner, const std::vector<role_setting>& roles);

} // namespace coursegate::slices
