#include "storage/person_search.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {

void set_search_timeout(db::transaction& tx)
{
    tx.exec_script("set local statement_timeout = '3s'");
}

} // namespace coursegate::web_gateway
