// Sends the ledger's messages, in order within each chat, as fast as Telegram accepts them.
//
// Claims, rate limits and pauses are in the database (storage/outgoing.hpp, which also describes crashes), so
// any number of instances share the same limits.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/turn.hpp"
#include "storage/outgoing.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/async/gate.hpp"
#include "coursegate/async/loop.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct sender_settings
{
    std::string instance;
    telegram_bot::limits limits;
    std::size_t calls_at_once = 96; // for each bot
    int tries = 8;                  // tries that fail at Telegram
};

class sender final : public async::component
{
public:
    sender(async::executor ex, tools& with, telegram_client& telegram, sender_settings s);
    ~sender() override;

    std::string_view name() const override { return "sender"; }
    async::task<void> start() override;
    async::task<void> stop() override; // lets calls that have begun end
    async::health check() const override;

private:
    struct bot_state;  // of one bot
    struct conclusion; // a message's outcome and its side effects

    async::task<void> loop(bot_state& s);
    async::task<void> rest(bot_state& s, std::chrono::steady_clock::time_point until);
    async::task<void> take_back(bot_state& s);
    async::task<std::chrono::microseconds> settle_lost();
    async::task<void> send(bot_state& s, outgoing m);
    conclusion read_error(bot_state& s, const outgoing& m, const base::error& why);
    conclusion read_refusal(bot_state& s, const outgoing& m, const telegram_answer& why);
    conclusion once_more(bot_state& s, const outgoing& m, std::string why, bool is_unsure);
    void wait_for_telegram(bot_state& s);
    async::task<void> ask_until_it_answers(bot_state& s);
    conclusion obey(bot_state& s, const outgoing& m, std::chrono::milliseconds pause);
    void note(db::transaction& tx, const std::vector<conclusion>& ended);

    async::executor executor_;
    tools& with_;
    telegram_client& telegram_;
    sender_settings settings_;
    std::vector<std::shared_ptr<bot_state>> bots_;
    bool stopping_ = false;
    async::gate loops_;
    async::loop lost_;
    std::chrono::steady_clock::time_point seen_at_; // the last successful database access
    std::chrono::steady_clock::time_point judges_from_;
    async::gate asking_; // probes whether Telegram is back
    async::gate calls_;
};

} // namespace coursegate::telegram_bot
