#include "handlers/workers/call_sequence.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

call_sequence::call_sequence(worker_context& context, std::int64_t course_id, call_priority priority,
    base::secret api_key, std::string subscription, std::function<bool(db::transaction&)> renew)
    : context_(context), course_id_(course_id), priority_(priority), api_key_(std::move(api_key)),
      subscription_(std::move(subscription)), renew_(std::move(renew))
{}

template <class T>
async::task<T> call_sequence::send(async::task<call_result<T>> request)
{
    const auto permit = co_await context_.acquire_permit(course_id_, priority_);
    if (!permit || !co_await context_.db.transact(renew_)) {
        call_error error;
        error.code = outcome::not_sent;
        error.message = "rate limit reached";
        throw failed_call{error};
    }
    auto response = co_await std::move(request);
    if (!response.has_value())
        throw failed_call{response.error()};
    if constexpr (!std::is_void_v<T>)
        co_return std::move(*response);
}

async::task<boomstream::granted> call_sequence::add_buyer(access request)
{
    request.api_key = api_key_;
    request.subscription = subscription_;
    co_return co_await send(context_.provider.grant(std::move(request)));
}

async::task<void> call_sequence::update_buyer(access request)
{
    request.api_key = api_key_;
    request.subscription = subscription_;
    co_await send(context_.provider.extend(std::move(request)));
}

async::task<void> call_sequence::delete_buyer(base::secret hash)
{
    return send(context_.provider.revoke(api_key_, subscription_, std::move(hash)));
}

async::task<std::vector<listed_buyer>> call_sequence::list_buyers()
{
    return send(context_.provider.list_buyers(api_key_, subscription_));
}

async::task<std::optional<listed_subscription>> call_sequence::fetch_subscription()
{
    const auto all = co_await send(context_.provider.list_subscriptions(api_key_));
    const auto found = std::ranges::find(all, subscription_, &listed_subscription::code);
    co_return found == all.end() ? std::nullopt : std::optional(*found);
}

async::task<bool> call_sequence::has_video(std::string video)
{
    const auto all = co_await send(context_.provider.list_videos(api_key_, subscription_));
    co_return std::ranges::count(all, video, &video_info::media) > 0;
}

async::task<void> call_sequence::add_video(std::string video)
{
    return send(context_.provider.add_video(api_key_, subscription_, std::move(video)));
}

async::task<std::chrono::microseconds> finish_job(
    worker_context& context, std::int64_t course_id, std::optional<call_error> failure)
{
    co_await context.throttle_after_call(course_id, failure);
    if (failure && failure->code == outcome::misconfigured)
        co_await context.record_rejected_key(course_id, failure->message);
    co_return failure ? context.settings.poll : std::chrono::milliseconds(0);
}

} // namespace coursegate::boomstream_grant
