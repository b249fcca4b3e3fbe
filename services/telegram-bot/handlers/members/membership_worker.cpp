#include "handlers/members/membership_worker.hpp"

#include "handlers/notifications/channel_membership.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <nlohmann/json.hpp>

#include <string>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

constexpr int max_member_calls = 8;                     // at a time
constexpr std::chrono::seconds member_call_deadline{8}; // shorter than the claim
constexpr std::chrono::seconds membership_poll_interval{5};

std::string step_parameters(const member_step& step)
{
    nlohmann::json out{{"chat_id", step.chat_id}};
    if (step.telegram_id != 0)
        out["user_id"] = step.telegram_id;
    if (step.step == member_step_kind::banChatMember)
        out["until_date"] = step.ban_until;
    if (step.step == member_step_kind::unbanChatMember) // without it, Telegram removes a member
        out["only_if_banned"] = true;
    if (step.step == member_step_kind::createChatInviteLink ||
        step.step == member_step_kind::editChatInviteLink)
        out["creates_join_request"] = true;
    // This edit changes nothing. It is the only way to ask Telegram whether a link is still valid.
    if (step.step == member_step_kind::editChatInviteLink)
        out["invite_link"] = step.invite_link;
    return out.dump();
}

member_call_result parse_member_response(const base::result<telegram_response>& api_result)
{
    member_call_result out;
    if (!api_result)
        return out;
    if (api_result->ok)
        out.result = nlohmann::json::parse(api_result->body)["result"].dump();
    else if (api_result->status == 400 || api_result->status == 403)
        out.refusal = api_result->description;
    out.retry_after = api_result->retry_after;
    return out;
}

} // namespace

membership_worker::membership_worker(async::executor ex, bot_context& ctx, telegram_client& telegram)
    : ctx_(ctx), telegram_(telegram), loops_(ex),
      steps_(loops_.add("member-steps", [this] { return process_steps(); })), calls_(std::move(ex))
{
    loops_.add("member-sweep", [this] { return sweep_due_channels(); });
    ctx_.db.on_commit(members_topic, steps_.waker());
}

async::task<void> membership_worker::stop()
{
    co_await loops_.stop();
    co_await calls_.close(/*cancel=*/false);
}

async::task<std::chrono::microseconds> membership_worker::sweep_due_channels()
{
    const bool has_more =
        co_await ctx_.db.autocommit([](db::transaction& tx) { return reconcile_channel_members(tx); });
    steps_.wake();
    co_return has_more ? std::chrono::seconds(0) : membership_poll_interval;
}

async::task<std::chrono::microseconds> membership_worker::process_steps()
{
    const int capacity = max_member_calls - running_calls_;
    if (capacity == 0 || ctx_.bots.empty())
        co_return membership_poll_interval;
    std::vector<std::string> bots;
    bots.reserve(ctx_.bots.size());
    for (const auto& b : ctx_.bots)
        bots.push_back(b.name);
    const auto steps = co_await ctx_.db.transact([&](db::transaction& tx) {
        auto claimed_steps = claim_member_steps(tx, bots, capacity);
        for (const auto& s : claimed_steps)
            if (is_notification_step(s.step))
                notify_member(tx, ctx_, s);
        return claimed_steps;
    });
    for (const auto& step : steps)
        if (!is_notification_step(step.step)) {
            ++running_calls_;
            calls_.spawn("channel membership call", [this, step] { return execute_step(step); });
        }
    if (!steps.empty())
        co_return std::chrono::seconds(0);
    co_return std::chrono::steady_clock::now() < busy_until_
        ? std::chrono::seconds(1)
        : 2 * membership_poll_interval; // the sweep wakes this loop sooner
}

async::task<void> membership_worker::execute_step(member_step step)
{
    struct running_call // frees the call slot on every exit path
    {
        membership_worker& owner;
        ~running_call()
        {
            --owner.running_calls_;
            owner.steps_.wake();
        }
    };
    const running_call guard{*this};
    const std::string method(base::name_of(step.step));
    const auto api_result =
        co_await telegram_.call(step.bot, method, step_parameters(step), member_call_deadline);
    const auto call_result = parse_member_response(api_result);
    const auto* const outcome = call_result.result ? "done" : call_result.refusal ? "refused" : "unknown";
    metrics::get_counter("coursegate_telegram_member_calls_total",
        "Telegram API calls for channel membership", {{"method", method}, {"outcome", outcome}})
        .increment();
    if (!call_result.result) {
        busy_until_ = std::chrono::steady_clock::now() + call_result.retry_after + membership_poll_interval;
        log::info("channel membership call failed",
            {{"channel_id", step.channel_id}, {"method", method},
                {"error", api_result ? api_result->description : api_result.error().detail}});
    }
    co_await ctx_.db.transact([&](db::transaction& tx) { record_member_step_result(tx, step, call_result); });
}

} // namespace coursegate::telegram_bot
