#include "coursegate/db/pooling.hpp"

#include "connect_throttle.hpp"
#include "conninfo.hpp"
#include "sql_errors.hpp"

#include <pqxx/pqxx>

namespace coursegate::db {

namespace {

constexpr int rounds = 10; // one is enough unless the pooler has other busy clients

int server_process(pqxx::connection& client)
{
    pqxx::nontransaction work(client);
    return work.exec("select pg_backend_pid()")[0][0].as<int>();
}

// A pooler that rotates its server connections gives one client two of them. A pooler that reuses the latest
// gives two clients the same one.
bool share_server_connections(pqxx::connection& first, pqxx::connection& second)
{
    const int own = server_process(first);
    for (int i = 0; i < rounds; ++i)
        if (server_process(first) != own || server_process(second) == own)
            return true;
    return false;
}

} // namespace

pooling detect_pooling(const settings& configured)
{
    const auto options = connection_string(configured);
    connect_throttle throttle;
    try {
        const auto first = throttle.connect(options);
        // A pooler invents the process ID that it announces at login, because it routes cancellations itself.
        if (server_process(*first) == first->backendpid())
            return pooling::none;
        const auto second = throttle.connect(options);
        return share_server_connections(*first, *second) ? pooling::transaction : pooling::session;
    }
    catch (const pqxx::failure& e) {
        throw unavailable("PostgreSQL is unavailable: " + first_line(e.what()));
    }
}

} // namespace coursegate::db
