// The memory that request bodies of more than 4 KB may take together, and each sender's and network's share
// of it. A body holds its declared length from before its first byte is read until its handler has ended.
#pragma once

#include "domain/middleware/bandwidth_limiter.hpp"
#include "handlers/middleware/fair_queue.hpp"

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>

namespace coursegate::web_gateway {

// A body up to this size is a form or a list, and a larger one is a file.
inline constexpr std::size_t max_form_bytes = 128 << 10;

// In bytes. docs/reference/limits.md adds them up for the container of 512 MB.
struct body_budget_limits
{
    struct share
    {
        std::size_t total;
        std::size_t per_network;
    };
    share files{32 << 20, 16 << 20};
    share forms{8 << 20, 1 << 20}; // a separate pool, so that uploads never delay forms
    // Longer than a body may take to arrive (15 s), so a waiting sender outlasts the slow senders before it.
    std::chrono::seconds wait_timeout{16};
};
// Larger for staff: one network can upload the largest allowed image in Base64 and a photo at the same time.
inline constexpr body_budget_limits staff_body_limits{
    .files = {44 << 20, 36 << 20}, .forms = {4 << 20, 1 << 20}};

// Lives on one executor.
class body_budget
{
public:
    explicit body_budget(const body_budget_limits& shares = {});

    // Waits for a permit of `sender` (one file and two small bodies at a time), for the sender's bandwidth limit, and
    // for memory. The result releases permit and memory when it is destroyed. An empty `sender` is the admin token,
    // which waits only for memory. Throws async::busy when the wait is too long.
    async::task<std::shared_ptr<void>> reserve(std::string sender, std::string network, std::size_t bytes);

private:
    struct memory_pool;

    std::shared_ptr<memory_pool> file_memory_;
    std::shared_ptr<memory_pool> form_memory_;
    std::chrono::seconds wait_timeout_;
    fair_queue files_;
    fair_queue forms_;
    bandwidth_limiter bandwidth_;
};

} // namespace coursegate::web_gateway
