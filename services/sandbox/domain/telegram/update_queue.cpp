#include "domain/telegram/update_queue.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <cstring>

namespace coursegate::sandbox::telegram {

namespace {

// Not from the seeded generator: a bot that remembers update ids must not get the same ids after the sandbox
// restarts.
std::int32_t random_first_update_id()
{
    std::uint32_t random_value = 0;
    std::memcpy(&random_value, base::random_bytes(sizeof random_value).data(), sizeof random_value);
    constexpr std::uint32_t min_value = 2'000'001, max_value = 1'000'000'000;
    return static_cast<std::int32_t>(min_value + random_value % (max_value - min_value));
}

} // namespace

std::string_view update::type() const
{
    if (const auto* const m = std::get_if<message>(&payload); m != nullptr && m->is_channel_post)
        return "channel_post";
    if (const auto* const c = std::get_if<member_update>(&payload); c != nullptr && c->is_about_bot)
        return "my_chat_member";
    static constexpr std::string_view types[]{"message", "callback_query", "chat_member",
        "pre_checkout_query", "chat_join_request", "subscription"};
    return types[payload.index()];
}

std::pair<int, std::int64_t> update::ordering_key() const
{
    const auto kind = static_cast<int>(payload.index());
    if (const auto* const m = std::get_if<message>(&payload))
        return {kind, m->chat};
    if (const auto* const p = std::get_if<callback_query>(&payload))
        return {kind, p->from};
    if (const auto* const c = std::get_if<pre_checkout_query>(&payload))
        return {kind, c->from};
    if (const auto* const r = std::get_if<join_request>(&payload))
        return {kind, r->from};
    if (const auto* const s = std::get_if<subscription_update>(&payload))
        return {kind, s->from};
    const auto& change = std::get<member_update>(payload);
    return change.is_about_bot ? std::pair(kind, change.chat)
                               : update{.payload = join_request{0, change.user, {}, {}}}.ordering_key();
}

void update_queue::push(update update, base::time_point now)
{
    drop_expired(now);
    if (waiting_.size() >= max_size)
        return;
    if (last_id_ == 0 || (waiting_.empty() && now >= pushed_at_ + id_reset_after))
        last_id_ = random_first_update_id() - 1;
    pushed_at_ = now;
    update.id = ++last_id_;
    next_expiry_ = std::min(next_expiry_, update.expires_at);
    waiting_.emplace(update.id, std::move(update));
}

std::int32_t update_queue::apply_offset(std::int32_t offset, base::time_point now)
{
    drop_expired(now);
    if (offset < 0) {
        auto keep = waiting_.end();
        for (auto left = static_cast<std::int64_t>(offset); left < 0 && keep != waiting_.begin(); ++left)
            --keep;
        waiting_.erase(waiting_.begin(), keep);
        return 0;
    }
    constexpr std::int32_t max_offset_ahead = 10;
    const std::int64_t head = waiting_.empty() ? last_id_ + 1 : waiting_.begin()->first;
    const bool is_near =
        offset <= last_id_ + 1 + max_offset_ahead && offset >= head - static_cast<std::int64_t>(max_size);
    if (offset > 0 && is_near)
        waiting_.erase(waiting_.begin(), waiting_.lower_bound(offset));
    return offset;
}

void update_queue::drop_expired(base::time_point now)
{
    if (now < next_expiry_)
        return;
    next_expiry_ = base::time_point::max();
    std::erase_if(waiting_, [&](const auto& entry) {
        const bool is_over = entry.second.expires_at <= now;
        if (!is_over)
            next_expiry_ = std::min(next_expiry_, entry.second.expires_at);
        return is_over;
    });
}

polling::plan polling::plan_poll(
    std::int32_t asked_offset, int limit, int timeout, base::time_point now, int time_scale)
{
    plan out;
    const bool is_same = asked_offset == offset && call > 0;
    out.must_wait =
        is_same && timeout < 3 && now < requested_at + std::chrono::milliseconds(3000) / time_scale;
    out.limit = is_same && now < requested_at + std::chrono::milliseconds(500) / time_scale ? 1 : limit;
    offset = asked_offset;
    requested_at = now;
    ++call;
    return out;
}

} // namespace coursegate::sandbox::telegram
