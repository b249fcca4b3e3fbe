// The dead letters of every daemon (amqp/dead_letters.hpp), for pages and the API: search them, drop them, or
// have the daemon that reads their queue send them back. Calls to the broker block, so they run on their own
// threads.
#pragma once

#include "storage/operations/dead_letters.hpp"

#include "coursegate/amqp/dead_letters.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/async/thread_pool.hpp"

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

// An empty field matches all messages.
struct dead_letter_filter
{
    std::set<std::string> ids{};
    std::string cause{};                          // matches a substring
    std::optional<base::time_point> from{}, to{}; // when it failed first; `to` is not included
    std::optional<std::int64_t> course_id{};
    std::optional<std::set<std::string>> people{};   // any of their ids, here or at Stepik
    std::optional<std::set<std::int64_t>> courses{}; // those that the viewer may repair

    bool matches(const failed_message& message) const;
};

struct dead_letter_matches
{
    std::vector<failed_message> messages; // in the order of the queue
    bool more = false;                    // the queue has more than were scanned
};

// Every call throws base::dependency_down if no broker answers, and busy if too many calls run at once.
class dead_letters
{
public:
    dead_letters(amqp::settings settings, async::thread_pool& threads);

    // Is there such a queue in our topology?
    static bool is_known_queue(const std::string& queue);

    async::task<std::vector<std::pair<std::string, std::size_t>>> list(); // queues with something in them

    // Searches the first 20,000 messages of a queue, and leaves them in it.
    async::task<dead_letter_matches> search(std::string queue, dead_letter_filter filter);

    // Asks the daemon that reads the queue to do it: this daemon's login may not write there.
    async::task<void> redrive(std::string queue, std::vector<std::string> ids);

    // Deletes the messages permanently.
    async::task<void> drop(std::string queue, std::vector<std::string> ids);

private:
    amqp::settings broker_;
    async::thread_pool& threads_;
};

} // namespace coursegate::web_gateway
