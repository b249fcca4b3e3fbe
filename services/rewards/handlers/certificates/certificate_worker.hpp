// The certificate worker: consumes events that affect eligibility, sweeps every hour, and drains the queue table
// `issuance_queue`. Any number of instances may run at once.
//
// A crash before an event's COMMIT: the event comes again. After it: the event enqueues the person again, and the
// worker finds nothing to do. storage/certificates/issuance_queue.hpp says what a crash of the worker leaves.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/async/background_loop.hpp"
#include "coursegate/db/listener.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

namespace coursegate::rewards {

// Pass `listener` and `loop` to the daemon's run(). `ctx` must outlive the worker.
struct certificate_worker
{
    certificate_worker(runtime::slice_daemon& daemon, const context& ctx);

    async::loop loop;
    db::listener listener;
};

} // namespace coursegate::rewards
