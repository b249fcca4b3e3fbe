#include "coursegate/amqp/dead_letters.hpp"

#include "queue_scan.hpp"
#include "retry_copies.hpp"
#include "topology_names.hpp"

#include <thread>
#include <utility>

namespace coursegate::amqp {

namespace {

// All dead letters present at the start of the scan: a message that fails again at once must not loop.
constexpr std::size_t scan_limit = 1'000'000;

} // namespace

dead_letters::dead_letters(const settings& options) : configuration_(options) {}

std::vector<std::pair<std::string, std::size_t>> dead_letters::count_by_queue(const topology& topology)
{
    std::vector<std::pair<std::string, std::size_t>> out;
    const auto link = connect_to_any(configuration_, "inspector");
    for (const auto& queue : topology.queues) {
        const auto dead = dead_queue(full_name(configuration_.prefix, queue.name));
        auto found = link->inspect_queue(dead).value_or(queue_counts{});
        for (int again = 0; found.ready == 0 && found.consumers > 0 && again < 50; ++again) {
            std::this_thread::sleep_for(std::chrono::milliseconds(20));
            found = link->inspect_queue(dead).value_or(queue_counts{});
        }
        if (found.ready > 0)
            out.emplace_back(queue.name, found.ready);
    }
    link->close();
    return out;
}

void dead_letters::for_each_message(
    const std::string& queue, std::size_t limit, const std::function<void(const dead_letter&)>& visit)
{
    move_messages(
        configuration_, dead_queue(full_name(configuration_.prefix, queue)), limit, [&](message& letter) {
            visit(as_dead_letter(std::move(letter)));
            return std::nullopt;
        });
}

std::size_t dead_letters::redrive(const std::string& queue, const std::set<std::string>& ids)
{
    const auto full = full_name(configuration_.prefix, queue);
    const auto back = [&](const message& letter) -> std::optional<routed_copy> {
        if (!ids.contains(message_id_of(letter)))
            return std::nullopt;
        routed_copy out{copies_exchange(configuration_.prefix, full), full, redrive_copy(letter, full)};
        out.content.headers[header::redriven] = "1";
        return out;
    };
    return move_messages(configuration_, dead_queue(full), scan_limit, back);
}

void dead_letters::request_redrive(const std::string& queue, const std::set<std::string>& ids)
{
    if (!inspector(configuration_).publish(redrive_key(queue), make_redrive_request(ids)))
        throw base::dependency_down("RabbitMQ rejected the request to redrive dead letters of " + queue);
}

std::size_t dead_letters::delete_messages(const std::string& queue, const std::set<std::string>& ids)
{
    const auto away = [&](const message& m) {
        return ids.contains(message_id_of(m)) ? std::optional(routed_copy{}) : std::nullopt;
    };
    return move_messages(
        configuration_, dead_queue(full_name(configuration_.prefix, queue)), scan_limit, away);
}

} // namespace coursegate::amqp
