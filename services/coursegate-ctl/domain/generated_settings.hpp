// Generates the settings that an installation needs: secrets, a login for each daemon at database and broker, ports.
#pragma once

#include "domain/settings_file.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::ctl {

// `url` (or each of several, comma separated) with another user and password.
std::string url_with_login(std::string_view url, std::string_view user, std::string_view password);

// Sets a new address for MIGRATE_DATABASE_URL or AMQP_URL (`name`). The daemons' URLs for the previous server
// move there, too, each with its user and password. URLs with another address, such as a proxy's, stay.
// A shared login becomes the new one.
void change_server_url(setting_values& all, const std::string& name, const std::string& url);

// Whether a daemon's URL has a login as generate_missing_settings() makes them.
bool is_generated_login(std::string_view url);

// Whether the site is on this machine itself, for trying things out.
bool is_loopback(std::string_view site);
// Why users could not sign in at this URL; empty if they can.
std::string validate_site_url(std::string_view site);

// Where database and broker are, when the settings don't say so.
struct servers
{
    std::string database = "127.0.0.1";
    std::string broker = "127.0.0.1";
};

// Adds the settings that `all` lacks, and returns their names. `declared_by_daemon`: the names that each daemon reads.
// Where daemons share the owner's login, new daemons share it, too.
std::vector<std::string> generate_missing_settings(setting_values& all,
    const std::map<std::string, std::vector<std::string>>& declared_by_daemon,
    const servers& server_urls = {});

// Random hexadecimal digits, which are safe in a URL.
std::string generate_password();

} // namespace coursegate::ctl
