// Lists, redrives and drops dead letters: messages that no daemon could handle.
//
// Synchronous, with its own connections: meant for operators, not for the message path. Queue names have no prefix
// ("boomstream-grant.passes"). Only one caller at a time scans a queue's dead letters; the others wait. Every method
// throws base::dependency_down when no broker responds, or when another reader holds the dead letters for 20 seconds.
#pragma once

#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/amqp/topology.hpp"

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::amqp {

class dead_letters
{
public:
    explicit dead_letters(const settings& options);

    // The queues of `topology` that have dead letters, each with their count. A queue looks empty during a scan, so
    // this method waits up to a second for the scan to end.
    std::vector<std::pair<std::string, std::size_t>> count_by_queue(const topology& topology);

    // Calls `visit` for the first `limit` dead letters, in order. The messages stay in the queue even if the
    // caller throws or crashes.
    void for_each_message(
        const std::string& queue, std::size_t limit, const std::function<void(const dead_letter&)>& visit);

    // Moves the dead letters with these ids back into their queue, resets their attempts to 0 and returns the
    // count. Needs a login that may write to the queue: the queue's consumer or the administrator. A crash in
    // the middle leaves some messages in both queues, and the consumer's inbox drops the duplicates.
    std::size_t redrive(const std::string& queue, const std::set<std::string>& ids);

    // For all other logins: asks the daemon that consumes the queue to redrive. A daemon that is down
    // redrives when it is back.
    void request_redrive(const std::string& queue, const std::set<std::string>& ids);

    // Deletes the dead letters with these ids and returns the count.
    std::size_t delete_messages(const std::string& queue, const std::set<std::string>& ids);

private:
    settings configuration_;
};

} // namespace coursegate::amqp
