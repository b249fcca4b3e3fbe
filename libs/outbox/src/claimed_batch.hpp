// The state of one worker of the relay: the rows that it claimed, and the outcomes of its last batch.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/publisher.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::outbox {

struct claimed_batch
{
    std::vector<std::int64_t> ids; // same order as messages
    std::vector<events::outgoing> messages;
};

// The outcomes of the last batch, which are stored together with the next claim.
struct settlement
{
    std::vector<std::int64_t> sent;
    std::vector<std::int64_t> unknown;
    std::vector<std::int64_t> refused;

    bool empty() const { return sent.empty() && unknown.empty() && refused.empty(); }
    bool only_sent() const { return !sent.empty() && unknown.empty() && refused.empty(); }
    std::size_t size() const { return sent.size() + unknown.size() + refused.size(); }
};

inline claimed_batch read_claimed_batch(const pqxx::result& rows)
{
    std::vector<std::pair<std::int64_t, events::outgoing>> all;
    all.reserve(static_cast<std::size_t>(rows.size()));
    for (const auto& row : rows) {
        events::outgoing message;
        message.message_id = row[1].c_str(); // by position: this is the hot path
        message.type = row[2].c_str();
        message.routing_key = row[3].c_str();
        message.correlation_id = row[4].c_str();
        message.traceparent = row[5].c_str();
        message.body = std::string(row[6].c_str(), row[6].size());
        all.emplace_back(db::get<std::int64_t>(row, "id"), std::move(message));
    }
    // RETURNING has no order.
    std::sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
    claimed_batch out;
    out.ids.reserve(all.size());
    out.messages.reserve(all.size());
    for (auto& [id, message] : all) {
        out.ids.push_back(id);
        out.messages.push_back(std::move(message));
    }
    return out;
}

} // namespace coursegate::outbox
