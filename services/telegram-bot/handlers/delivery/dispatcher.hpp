// The dispatcher takes updates from the inbox, in order within a chat and many chats at a time. It runs each
// update's handler and commits the response.
//
// Concurrent turns are batched: one statement identifies the senders in all active chats, and one transaction
// commits all turns that end at the same moment.
#pragma once

#include "handlers/conversation/turn.hpp"
#include "storage/people.hpp"
#include "storage/updates.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/gate.hpp"
#include "coursegate/async/loop.hpp"

#include <chrono>
#include <list>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// An update that this instance has claimed.
struct arrived
{
    waiting_update row;
    telegram_bot::update what;
};

struct dispatcher_settings
{
    std::string instance;
    std::size_t chats_at_once = 256;
    std::chrono::milliseconds inbox_interval{1000}; // poll for updates that sent no wake-up
    int tries = 5;
    std::chrono::milliseconds first_pause{1000}; // after a failure; doubles
    // How long to wait for a dependency that is down.
    std::chrono::seconds patience{600};
};

// A handler that throws is retried, five tries in all; then the update is given up and the person is told. If
// a dependency is down (base::dependency_down), the retries go on longer, and the person is told once. For
// crashes see storage/updates.hpp.
class dispatcher final : public async::component
{
public:
    using finder = turn_handler (*)(const tools&, turn&); // handler_for

    dispatcher(async::executor ex, tools& with, finder find, dispatcher_settings s);
    ~dispatcher() override;

    std::string_view name() const override { return "turns"; }
    async::task<void> start() override;
    async::task<void> stop() override; // lets the turns that have begun end
    async::health check() const override;

    // The name under which new updates may be stored as claimed and then passed to take(); empty while the
    // dispatcher is full.
    std::string taker() const;
    void take(std::vector<arrived> all); // in their order
    void wake() { inbox_.wake(); }       // other updates wait in the inbox

private:
    struct identification;

    // Claim more updates only at or below this many chats: a query for a single chat is not worth its cost.
    std::size_t enough() const { return settings_.chats_at_once * 3 / 4; }
    async::task<std::chrono::microseconds> read_inbox();
    async::task<std::chrono::microseconds> keep_claims();
    async::task<void> handle_chat(std::vector<arrived> all);
    async::task<bool> handle(arrived& one);
    async::task<finished_turn> run(arrived& one);
    async::task<finished_turn> run_in_silence(const bot& b, const update& u, finished_turn out);
    async::task<bool> failed(const arrived& one, const std::string& why, bool is_waiting_for_others);
    async::task<void> commit(finished_turn done);
    async::task<void> read_people(std::vector<identification*> all);
    async::task<void> write_turns(std::vector<const finished_turn*> all);
    texts::voice voice_for(const update& u, const identity& who) const;
    const bot* bot_named(const std::string& name) const;

    tools& with_;
    finder find_;
    dispatcher_settings settings_;
    std::vector<std::string> bots_;
    // Without batches, 2 cores give 600 answers a second instead of 2,600.
    async::batcher<identification*> people_;
    // Without batches, 2 cores give 1,100 answers a second instead of 2,600.
    async::batcher<const finished_turn*> results_;
    chat_position position_;
    std::list<const std::vector<arrived>*> in_hand_; // the claimed updates of each chat
    std::size_t chat_count_ = 0;
    bool stopping_ = false;
    async::loop inbox_;
    async::loop claims_;
    async::gate chats_in_hand_;
};

} // namespace coursegate::telegram_bot
