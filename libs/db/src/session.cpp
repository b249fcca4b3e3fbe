#include "connect_throttle.hpp"
#include "connection.hpp"
#include "coursegate/db/pool.hpp"
#include "sql_errors.hpp"
#include "transaction_access.hpp"

namespace coursegate::db {

struct session::impl
{
    explicit impl(const settings& options) : link(options, attached, throttle) {}
    attachments attached;
    connect_throttle throttle;
    connection link;
};

session::session(const settings& options) : impl_(std::make_unique<impl>(options))
{
    try {
        impl_->link.ensure_open();
    }
    catch (const pqxx::broken_connection& e) {
        throw unavailable("PostgreSQL is unavailable: " + first_line(e.what()));
    }
}

session::~session() = default;

void session::execute_plain(const std::string& sql)
{
    impl_->link.execute_plain(sql);
}

void session::run(const std::function<void(transaction&)>& body)
{
    for (const auto& call : impl_->link.transact(body, commit_mode::transactional, [] { return true; }).calls)
        call();
}

} // namespace coursegate::db
