// Gives libs/db, and no other code, the means to create a transaction.
#pragma once

#include "coursegate/db/transaction.hpp"

namespace coursegate::db {

// What is to be done once the transaction has committed.
struct post_commit_actions
{
    std::vector<std::string> topics;
    std::vector<std::function<void()>> calls;
};

struct transaction::access
{
    // Runs body, rethrows the first error of a statement even when the body caught it, and commits nothing. `single`:
    // a second statement is refused.
    static void run_transaction_callback(pqxx::transaction_base& work, connection& owner,
        attachments* attached, const std::function<void(transaction&)>& body,
        post_commit_actions& post_commit, bool single = false)
    {
        transaction tx;
        tx.work_ = &work;
        tx.connection_ = &owner;
        tx.attachments_ = attached;
        tx.single_ = single;
        body(tx);
        if (tx.first_error_)
            std::rethrow_exception(tx.first_error_);
        post_commit.topics = std::move(tx.topics_);
        post_commit.calls = std::move(tx.calls_);
    }
};

} // namespace coursegate::db
