#include "handlers/catalog/subscription_creation.hpp"

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/media_view.hpp"
#include "storage/audit_log.hpp"
#include "storage/catalog/free_lessons.hpp"
#include "storage/catalog/media.hpp"
#include "storage/catalog/subscription_requests.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// With the calls before it, this fits into the lease of a request.
constexpr std::chrono::seconds max_time_for_adding{15};

// The response of Boomstream's ppv/create is undocumented, so we find the new subscription in the list by its name.
async::task<next_attempt> create_or_find(gateway& app, base::secret api_key, subscription_request& request)
{
    const auto all = co_await app.checks.boomstream.list_subscriptions(api_key);
    if (all.error)
        co_return next_attempt::later;
    const auto listed =
        std::ranges::find(all.subscriptions, request.name, &boomstream::listed_subscription::name);
    if (listed != all.subscriptions.end()) {
        if (base::find_enum<subscription_type>(listed->type) != subscription_type::single)
            co_return next_attempt::never;
        request.subscription_code = listed->code;
        co_return next_attempt::at_once;
    }
    if (std::ranges::any_of(
            all.subscriptions, [](const auto& subscription) { return subscription.name.empty(); }))
        co_return next_attempt::
            never; // the list has no names, so we could not find the new subscription in it
    if (request.is_sent)
        co_return next_attempt::later;

    request.is_sent = true;
    const bool is_recorded = co_await app.db.transact([&](db::transaction& tx) {
        return save_subscription_request(tx, request, next_attempt::at_lease_end);
    });
    if (!is_recorded)
        co_return next_attempt::later;
    const auto failure = co_await app.checks.boomstream.create_subscription(api_key, request.name);
    if (!failure || failure == boomstream::outcome::unknown)
        co_return next_attempt::at_once;
    request.is_sent = false;
    co_return failure == boomstream::outcome::rejected ? next_attempt::never : next_attempt::later;
}

// boomstream-grant adds the videos of free lessons itself.
std::vector<std::string> videos_to_add(const media_catalog& media, const subscription_request& request)
{
    std::vector<std::string> out;
    if (request.audience == subscription_audience::students)
        for (const auto& video : media.existing)
            if (!video.subscription_code && std::ranges::count(request.added_videos, video.boom_media) == 0)
                out.push_back(video.boom_media);
    return out;
}

// A video that Boomstream refuses does not hold up the others: its status tells the author.
async::task<next_attempt> add_waiting_videos(
    gateway& app, const media_view& view, subscription_request& request)
{
    const auto deadline = std::chrono::steady_clock::now() + max_time_for_adding;
    const auto videos = videos_to_add(view.media, request);
    for (const auto& video : videos) {
        if (std::chrono::steady_clock::now() > deadline)
            break;
        const auto problem =
            co_await app.checks.boomstream.add_video(*view.api_key, *request.subscription_code, video);
        if (problem == credential_problem::boomstream_unavailable ||
            problem == credential_problem::wrong_api_key)
            co_return next_attempt::later;
        request.added_videos.push_back(video);
    }
    co_return next_attempt::at_once;
}

// Call it with the course's lock. A subscription that the author has named in the meantime stays.
void assign_to_course(
    db::transaction& tx, const gateway& app, const course& owner, const subscription_request& request)
{
    actor by;
    by.principal = service_name;
    const auto& code = *request.subscription_code;
    put_subscription(tx, by, owner, code, subscription_type::single);
    finish_subscription_request(tx, request);
    if (request.audience == subscription_audience::visitors) {
        if (!owner.free_lessons_subscription_code)
            put_free_lessons(tx, by, owner.id, free_lesson_status_of(tx, owner.id).ticked, code, "lessons");
    }
    else if (!owner.default_subscription) {
        course_settings changed;
        changed.id = owner.id;
        changed.default_subscription = std::optional(code);
        put_course(tx, app.keys, by, changed, owner.source);
    }
}

} // namespace

async::task<void> create_requested_subscription(gateway& app)
{
    media_view view;
    auto request = co_await app.db.transact([&](db::transaction& tx) {
        auto due = claim_subscription_request(tx);
        if (due)
            view = read_media_view(tx, app, due->course_id);
        return due;
    });
    if (!request || !view.api_key)
        co_return;
    auto next = next_attempt::at_once;
    if (!request->subscription_code)
        next = co_await create_or_find(app, *view.api_key, *request);
    if (request->subscription_code)
        next = co_await add_waiting_videos(app, view, *request);
    co_await app.db.transact([&](db::transaction& tx) {
        lock_course(tx, request->course_id);
        const auto owner = require_course(tx, request->course_id, "course_id");
        if (save_subscription_request(tx, *request, next) && request->subscription_code &&
            videos_to_add(load_media_catalog(tx, owner), *request).empty())
            assign_to_course(tx, app, owner, *request);
    });
}

} // namespace coursegate::web_gateway
