#include "connect_throttle.hpp"

#include <libpq-fe.h>

#include <ctime>

namespace coursegate::db {

namespace {

// libpq measures connect_timeout by time(). When that clock was set forward meanwhile, the timeout says nothing about
// the server, and the connection is retried.
std::unique_ptr<pqxx::connection> connect_to(const std::string& options)
{
    for (;;) {
        const auto began = std::chrono::steady_clock::now();
        const auto began_by_time = std::time(nullptr);
        try {
            return std::make_unique<pqxx::connection>(options);
        }
        catch (const pqxx::broken_connection&) {
            const std::chrono::seconds took_by_time{std::time(nullptr) - began_by_time};
            const std::chrono::seconds rounding{2}; // time() counts whole seconds
            if (took_by_time < std::chrono::steady_clock::now() - began + rounding)
                throw;
        }
    }
}

} // namespace

std::unique_ptr<pqxx::connection> connect_throttle::connect(const std::string& options)
{
    {
        const std::lock_guard lock(mutex_);
        if (std::chrono::steady_clock::now() < closed_until_)
            throw pqxx::broken_connection(refusal_);
    }
    try {
        auto out = connect_to(options);
        const std::lock_guard lock(mutex_);
        pause_.reset();
        return out;
    }
    catch (const pqxx::broken_connection& error) {
        if (::PQping(options.c_str()) == PQPING_OK) { // the server is up, so it refused us
            const std::lock_guard lock(mutex_);
            refusal_ = error.what();
            closed_until_ = std::chrono::steady_clock::now() + pause_.next();
        }
        throw;
    }
}

} // namespace coursegate::db
