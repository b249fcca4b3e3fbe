// Compares what the enabled daemons need with what the database and the broker allow. `instances` is the
// number of copies of each daemon that may run at once.
#pragma once

#include "domain/settings_file.hpp"

#include <string>
#include <vector>

namespace coursegate::ctl {

struct limits_report
{
    std::vector<std::string> notes; // needs, limits and lost isolation
    std::string shortage;           // empty if everything fits
    std::string fix;
};

// The broker's connection limit shows only when connections are opened until it refuses one. Meanwhile it
// also refuses a daemon that reconnects.
enum class connection_probe
{
    always,
    unless_daemons_run,
};

// Both throw if the owner cannot log in. The first also throws transaction_pooler_error.
limits_report check_database_limits(const setting_values& all, int instances = 1);
limits_report check_broker_limits(const setting_values& all, connection_probe probe, int instances = 1);

// Prints the notes, or throws std::runtime_error for a shortage.
void print_or_throw(const std::string& server, const limits_report& report);

// Lowers DATABASE_CONNECTIONS in `all` until the pools fit, and prints the notes. Throws std::runtime_error for
// a shortage that remains, or a transaction pooler. It leaves the servers as they were.
void fit_to_servers(setting_values& all, int instances = 1);

} // namespace coursegate::ctl
