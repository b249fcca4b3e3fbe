#include "handlers/call_sequence.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

call_sequence::call_sequence(const job_context& job, base::secret api_key, std::string subscription,
    std::function<bool(db::transaction&)> renew)
    : job_(job), api_key_(std::move(api_key)), subscription_(std::move(subscription)),
      renew_(std::move(renew))
{}

template <class T>
async::task<T> call_sequence::send(async::task<call_result<T>> request)
{
    const auto permit = co_await job_.wait_for_permit();
    if (!permit || !co_await job_.db.transact(renew_)) {
        call_error no;
        no.code = outcome::not_sent;
        no.message = "rate limit reached";
        throw failed_call{no};
    }
    auto response = co_await std::move(request);
    if (!response.has_value())
        throw failed_call{response.error()};
    if constexpr (!std::is_void_v<T>)
        co_return std::move(*response);
}

async::task<boomstream::granted> call_sequence::add_buyer(access buyer)
{
    buyer.api_key = api_key_;
    buyer.subscription = subscription_;
    co_return co_await send(job_.provider.grant(std::move(buyer)));
}

async::task<void> call_sequence::update_buyer(access buyer)
{
    buyer.api_key = api_key_;
    buyer.subscription = subscription_;
    co_await send(job_.provider.extend(std::move(buyer)));
}

async::task<void> call_sequence::delete_buyer(base::secret hash)
{
    return send(job_.provider.revoke(api_key_, subscription_, std::move(hash)));
}

async::task<std::vector<listed_buyer>> call_sequence::list_buyers()
{
    return send(job_.provider.list_buyers(api_key_, subscription_));
}

async::task<std::optional<listed_subscription>> call_sequence::fetch_subscription()
{
    const auto all = co_await send(job_.provider.list_subscriptions(api_key_));
    const auto found = std::ranges::find(all, subscription_, &listed_subscription::code);
    co_return found == all.end() ? std::nullopt : std::optional(*found);
}

async::task<bool> call_sequence::has_video(std::string video)
{
    const auto all = co_await send(job_.provider.list_videos(api_key_, subscription_));
    co_return std::ranges::count(all, video, &video_info::media) > 0;
}

async::task<void> call_sequence::add_video(std::string video)
{
    return send(job_.provider.add_video(api_key_, subscription_, std::move(video)));
}

} // namespace coursegate::boomstream_grant
