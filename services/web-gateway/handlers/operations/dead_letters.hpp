// Dead letters of every daemon (amqp/dead_letters.hpp), for pages and the API: searched, forgotten, and sent back by the daemon that
// reads their queue. A look blocks, so it has threads of its own.
#pragma once

#include "storage/operations/dead_letters.hpp"

#include "coursegate/amqp/dead_letters.hpp"
#include "coursegate/async/task.hpp"
#include "coursegate/async/workers.hpp"

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::web_gateway {

// What is empty leaves none out.
struct letter_filter
{
    std::set<std::string> ids{};
    std::string cause{};                          // a part of it will do
    std::optional<base::time_point> from{}, to{}; // when it failed first; `to` is not included
    std::optional<std::int64_t> course_id{};
    std::optional<std::set<std::string>> people{};   // any of their ids, here or at Stepik
    std::optional<std::set<std::int64_t>> courses{}; // whose trouble the one who looks may mend

    bool takes(const parked_letter& m) const;
};

struct found_letters
{
    std::vector<parked_letter> letters; // in the order of the queue
    bool more = false;                  // the queue has more than were looked at
};

// Every call throws base::dependency_down when no broker answers, async::busy when too many look at once.
class dead_letters
{
public:
    dead_letters(amqp::settings s, async::workers& threads);

    // Is there such a queue in our topology?
    static bool is_queue(const std::string& queue);

    async::task<std::vector<std::pair<std::string, std::size_t>>> list(); // queues with something in them

    // Among the first 20,000 of a queue. They stay where they are.
    async::task<found_letters> search(std::string queue, letter_filter which);

    // By the daemon that reads the queue: this one's login may not write there.
    async::task<void> redrive(std::string queue, std::vector<std::string> ids);

    // For good.
    async::task<void> drop(std::string queue, std::vector<std::string> ids);

private:
    amqp::settings broker_;
    async::workers& threads_;
};

} // namespace coursegate::web_gateway
