// The settings file on disk: /etc/coursegate/coursegate.env, or the one that COURSEGATE_SETTINGS names.
#pragma once

#include "domain/settings_file.hpp"

#include <string>

namespace coursegate::ctl {

std::string settings_path();

// Empty if the file does not exist, or if we may not read it: it belongs to root.
setting_values read_settings_file();

// The environment that this process was started with.
setting_values environment_settings();

// Adds the file's settings to this process's environment. Variables that are already set win.
void export_settings_to_env();

// Takes a lock that lasts until this process ends. Throws runtime_error if another command has it.
void lock_settings_file();

// Throws runtime_error unless a copy of the file can be written beside it.
void require_writable_settings();

// Changes values in the file, and saves it as save_settings_file() does.
void update_settings_file(const setting_values& changes);

// Rewrites the file, readable only by root. A crash leaves the old file or the new one, never a part.
void save_settings_file(const std::string& text);

// The same for one daemon's part of the settings, at `path`, as systemd's EnvironmentFile= reads it. Throws
// invalid_argument for a value of several lines.
void save_daemon_settings(const std::string& path, const setting_values& part);

// The same for targets.json beside the settings file, which everybody may read. It lists the targets for Prometheus.
void save_prometheus_targets(const std::string& text);

} // namespace coursegate::ctl
