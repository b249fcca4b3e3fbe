// catalog.school: the branding of the school that runs this site.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct school_branding
{
    std::string name;   // empty: none was set
    std::string accent; // "#1a56c4"; empty: the site's own
    std::optional<base::uuid> logo_id{};
};
school_branding load_branding(db::transaction& tx);

// Whether the user is an administrator, or an author of every connected course and of at least one. The branding covers
// all courses, so on a shared site no author may change it.
bool may_brand_school(db::transaction& tx, const base::uuid& user_id);

// Whether this slice has sold, given or awarded anything, reserves a course, or has goods to sell.
bool module_has_content(db::transaction& tx, const std::string& service);

// The PNG; nothing if no logo has this id any more.
std::optional<std::string> find_school_logo(db::transaction& tx, const base::uuid& logo_id);

struct branding_input
{
    std::string name;
    std::string accent;
    std::optional<std::string> logo{}; // PNG; empty: remove the logo; nothing: keep it
};
// With its audit row.
void save_branding(db::transaction& tx, const actor& by, const branding_input& params);

} // namespace coursegate::web_gateway
