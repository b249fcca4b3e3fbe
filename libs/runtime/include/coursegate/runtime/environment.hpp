// Settings from the environment, read once at start. Errors are collected, and throw_if_errors() throws one
// base::bad_configuration that names all of them. What is asked for here is also what --help lists: nothing else is
// read from the environment.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::runtime {

class environment
{
public:
    environment(); // reads the process's environment, and disables core dumps
    explicit environment(std::vector<std::pair<std::string, std::string>> variables); // tests
    ~environment();

    // Each reads `name`. A missing setting gets its default, or is an error if there is no default. `description` is
    // for --help.
    std::string text(
        const std::string& name, const std::string& description, std::optional<std::string> fallback = {});
    std::int64_t integer(const std::string& name, const std::string& description, std::int64_t min_value,
        std::int64_t max_value, std::optional<std::int64_t> fallback = {});
    double number(const std::string& name, const std::string& description, double min_value, double max_value,
        std::optional<double> fallback = {});
    bool flag(const std::string& name, const std::string& description, bool fallback);
    // http:// or https:// without a path's trailing slash.
    std::string url(
        const std::string& name, const std::string& description, std::optional<std::string> fallback = {});
    // `name`, or the file that `name`_FILE names (its trailing newline is dropped); both set is an error. Registered
    // with log::register_secret.
    base::secret secret(const std::string& name, const std::string& description, bool required = true);

    // With a real provider (one of these URLs is https), every secret read so far must be private. Records an error
    // for each secret that is published in this repository or is a server's default. Call it last.
    void reject_known_secrets(const std::vector<std::string>& providers);

    // An error found by the caller (two settings that contradict each other).
    void add_error(std::string sentence);
    void throw_if_errors() const; // throws base::bad_configuration with every error

    struct setting_info
    {
        std::string name, description, default_value;
        bool is_secret = false;
    };
    const std::vector<setting_info>& declared_settings() const;

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::runtime
