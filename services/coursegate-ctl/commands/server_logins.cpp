#include "commands/server_logins.hpp"

#include "clients/url_credentials.hpp"
#include "commands/provisioning.hpp"
#include "domain/generated_settings.hpp"
#include "domain/shared_logins.hpp"
#include "storage/database_allowance.hpp"
#include "storage/upgrade_state.hpp"

#include "coursegate/amqp/settings.hpp"
#include "coursegate/db/pooling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace coursegate::ctl {
namespace {

bool can_log_in(const setting_values& all, const std::string& setting)
{
    auto database = owner_settings(all);
    database.url = base::secret{all.at(setting)};
    try {
        require_own_sessions(database, setting);
        return true;
    }
    catch (const db::unavailable&) {
        return false;
    }
}

// Replaces the daemons' generated logins by the owner's. If any daemon's own login works, the operator manages them,
// so all stay separate.
void share_unless_any_works(setting_values& all, const login_settings& server,
    const std::function<bool(const std::string&)>& can_log_in)
{
    std::vector<std::string> generated;
    for (const auto& daemon : enabled_daemon_names()) {
        const auto name = server.of(daemon);
        const auto url = setting_or_empty(all, name);
        if (url.empty() || have_same_user(url, all.at(server.owner)))
            continue;
        if (can_log_in(name))
            return;
        if (is_generated_login(url))
            generated.push_back(name);
    }
    for (const auto& name : generated)
        all[name] = all.at(server.owner);
}

// A pooler usually has its own list of users, and would not know new roles.
bool can_create_database_logins(const setting_values& all)
{
    const auto owner = owner_settings(all);
    return !require_own_sessions(owner) && read_allowance(owner).can_create_roles;
}

// A virtual host other than "/" means a shared broker, whose users we must not manage even on this machine.
bool can_create_broker_logins(const setting_values& all)
{
    return is_broker_local(all) &&
           amqp::parse_addresses(base::secret{all.at("AMQP_URL")}).front().vhost == "/";
}

} // namespace

bool require_own_sessions(const db::settings& database, const std::string& setting)
{
    const auto mode = db::detect_pooling(database);
    if (mode == db::pooling::transaction)
        throw transaction_pooler_error(
            setting +
            " leads to a transaction pooler, such as PgBouncer, but Coursegate needs prepared statements and "
            "LISTEN. Use the direct address of the database, or a pool in session mode");
    return mode == db::pooling::session;
}

bool is_database_reachable(const setting_values& all)
{
    return can_log_in(all, database_logins.owner);
}

void share_logins_where_needed(setting_values& all)
{
    if (is_database_reachable(all) && !can_create_database_logins(all))
        share_unless_any_works(
            all, database_logins, [&](const std::string& name) { return can_log_in(all, name); });
    const auto can_log_in = [&](const std::string& name) {
        return broker_login_error(all, name, "coursegate-ctl").empty();
    };
    if (can_log_in(broker_logins.owner) && !can_create_broker_logins(all))
        share_unless_any_works(all, broker_logins, can_log_in);
}

void require_usable_daemon_urls(const setting_values& all)
{
    const auto owner = owner_settings(all);
    const auto allowed = read_allowance(owner);
    for (const auto& daemon : enabled_daemon_names()) {
        const auto name = database_logins.of(daemon);
        const auto url = setting_or_empty(all, name);
        const auto parsed_login = parse_login(base::secret{url});
        if (!parsed_login.has_value() || url == owner.url.expose())
            continue;
        const bool exists = std::ranges::count(allowed.roles, parsed_login->user) > 0;
        if (!can_log_in(all, name) && !exists && !allowed.can_create_roles)
            throw std::runtime_error(fmt::format(
                "{0}: the role {1} does not exist, and the database owner lacks CREATEROLE. Create a role at "
                "your provider, and pass its URL to coursegate-ctl setup --set {0}=URL",
                name, parsed_login->user));
    }
}

void require_upgraded(const setting_values& all)
{
    if (!is_database_reachable(all))
        return;
    if (db::session owner{owner_settings(all)}; is_upgrade_pending(owner))
        throw std::runtime_error(
            "version " COURSEGATE_VERSION " is installed, but the database is not upgraded yet. "
            "Run coursegate-ctl upgrade first. Nothing was changed");
}

} // namespace coursegate::ctl
