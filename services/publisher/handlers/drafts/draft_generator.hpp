// Takes due drafts from the database and calls the model for them. Lives on the daemon's executor.
//
// A crash before a claim changes nothing. After the claim, the draft stays `running` until its lease ends; any instance
// then counts the call as lost and paid, and calls again. A result is stored in one transaction, fenced by the number
// of the call, so an instance that comes back late changes nothing.
#pragma once

#include "clients/drafts/model_client.hpp"
#include "handlers/context.hpp"
#include "storage/drafts/draft_generation_queue.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/http/client.hpp"

namespace coursegate::publisher {

class draft_generator
{
public:
    draft_generator(runtime::slice_daemon& daemon, const context& dependencies);

    // Looks for due drafts in the background, unless enough calls are running.
    void wake();

    const context& ctx;

private:
    async::task<void> run_worker();
    async::task<void> generate_draft(claimed_draft draft);

    async::task_group& background_;
    http::client web_;
    int workers_ = 0;
};

} // namespace coursegate::publisher
