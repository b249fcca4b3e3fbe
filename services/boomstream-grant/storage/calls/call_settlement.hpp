// Stores the outcomes of calls.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/event.hpp"
#include "storage/calls/provider_call_queue.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// Calls with their numbers. The number keeps the outcome of an earlier call from being applied to a
// later call for the same buyer.
struct call_attempts
{
    std::vector<base::uuid> ids; // of buyers
    std::vector<std::int64_t> numbers;

    void add(const base::uuid& id, int call_number)
    {
        ids.push_back(id);
        numbers.push_back(call_number);
    }
    bool empty() const { return ids.empty(); }
};

using times = std::vector<std::optional<base::time_point>>;

// Successful addbuyer calls, with the expiry dates that Boomstream returned and the activations left (-1 if not
// stated).
struct added_buyers
{
    call_attempts made;
    times ends;
    std::vector<std::int64_t> devices;
    bool replaces = false;  // some of these students were buyers already
    bool per_video = false; // some of these buyers are in a single subscription
};

// Inside one transaction. Each function does nothing where there are no calls.
class settlement
{
public:
    explicit settlement(db::transaction& tx) : tx_(tx) {}

    // Call first. Locks the students in id order to avoid deadlocks. Confirms the grants of `added` in the same round
    // trip, because students wait for them, and collects their grant_issued events.
    void lock_and_confirm(const std::vector<base::uuid>& users, const std::vector<base::uuid>& buyers,
        const added_buyers& added);

    // Stores how many new devices each successful updatebuyer call allowed; -1: the call was not about
    // devices.
    void record_device_renewals(const call_attempts& calls, const std::vector<std::int64_t>& devices);
    // updatebuyer succeeded. `requested`: the expiry dates that we sent; `ends`: those that Boomstream returned, if any.
    void record_extensions(const call_attempts& calls, const times& requested, const times& ends);
    // Boomstream does not know these live buyers: their students are reconciled and become buyers again.
    void record_missing_buyers(const call_attempts& calls, const std::vector<std::string>& reasons);
    // deletebuyer worked.
    void record_deletions(const call_attempts& calls);
    // The calls had no effect and are due again at `due`; a call without a due time waits for manual action. Returns
    // the buyers that are still to be added.
    std::vector<base::uuid> reschedule_calls(const call_attempts& calls, const times& due,
        const std::vector<bool>& rejected, const std::vector<std::string>& reasons);
    // Boomstream rejected these buyers.
    void record_rejections(
        const std::vector<base::uuid>& buyers, const std::vector<std::string>& reasons, const times& due);

    // Call last. Adds the events to the outbox and marks dirty the students who need more work.
    settlement_result finish();

    settlement_result out;

private:
    void add_issued_events(const pqxx::result& grants);

    db::transaction& tx_;
    std::vector<base::uuid> to_recheck_;
    std::vector<events::envelope> envelopes_;
};

} // namespace coursegate::boomstream_grant
