// What a slice.json declares about a service's pages and API behind web-gateway: routes, navigation entries,
// and the scopes of API keys.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/slices/team_rights.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace coursegate::slices {

// Who may call a route, and who sees an entry of the navigation.
enum class audience
{
    anybody,
    students, // everybody who is signed in
    staff,    // users with a staff role
    authors,  // users who may change a course, including admins
    admins,
    tools,     // programs, by the JSON API: keys with the route's scope, the admin token, our daemons
    providers, // external servers: they get no session, and the service gets the raw body
};

std::string_view to_string(audience value); // "students", as in slice.json

// What a page is to the core, which links to it without knowing its path or its service (page_roles.hpp).
enum class page_role
{
    none,
    shop,
    purchases,
    invitations,
};
BOOST_DESCRIBE_ENUM(page_role, none, shop, purchases, invitations)

struct route
{
    std::string method; // GET, POST, PUT, PATCH or DELETE
    std::string path;   // "/admin/webhooks/{id}"
    audience open_to = audience::admins;
    std::string scope; // for tools: the scope that a personal key needs; empty: personal keys are refused
    std::size_t body_limit = 0; // bytes; 0: web-gateway's default for such callers
    bool app = false;           // the Mini App has the page, too, below /app
    bool fresh = false;         // requires a sign-in within the last ten minutes
    bool waits = false;         // a long poll: exempt from the caller's ordinary concurrency limit
    right needs = right::owner; // what a member of a team needs, on routes for staff, authors and tools
    bool uses_camera = false;   // the page may ask for the camera
    bool uses_microphone = false;
    bool uses_video = false; // the page may play live streams, and fetch from MEDIA_URL
    bool uses_wasm = false;  // the page, or the worker whose script the route serves, may run WebAssembly
    page_role role = page_role::none;
};

// Where a staff navigation entry appears.
enum class menu_location
{
    settings, // apart from the daily work
    // The groups of the menu. A group is named after its first entry.
    today,
    contacts,
    courses,
    sales,
    channels,
    analytics,
    create, // in the list of things to create
    health, // no entry: the page is a section of the page Health
    course, // a tab of each course; the link has ?course=<id>
};
BOOST_DESCRIBE_ENUM(
    menu_location, settings, today, contacts, courses, sales, channels, analytics, create, health, course)

struct navigation_entry
{
    std::string path;  // of a GET route of the same service
    std::string title; // a translatable text
    audience open_to = audience::admins;
    right needs = right::owner; // that of its route
    menu_location place = menu_location::settings;
    // For `health`: a kind of row in accounts.v_today, which marks Health in the menu. May be empty.
    std::string only_with{};
};

struct api_scope
{
    std::string name;  // "courses"
    std::string title; // what a key with this scope may do, for its owner: a translatable text
    audience open_to = audience::staff;
};

// True if one request path can match both patterns: "/a/{id}" and "/a/new" overlap, "/a/{id}" and "/a/{id}/b" don't.
bool patterns_overlap(std::string_view left_path, std::string_view right_path);

} // namespace coursegate::slices
