// The checks that add, change and delete buyers. Boomstream may report success for a call that had no effect, so each
// write is read back from the list and tried in the player.
#include "boomstream_checks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/boomstream/moscow_time.hpp"
#include "coursegate/boomstream/placeholder_email.hpp"

#include <algorithm>

namespace coursegate::probe {
namespace {

// The device limit that boomstream-grant gives the one buyer that all visitors of a free lesson share.
constexpr int visitors_devices = 1'000'000;

// Boomstream may keep only the day.
bool has_expiry(const boomstream::listed_buyer& entry, base::time_point end)
{
    return std::chrono::abs(entry.ends_at.value_or(boomstream::no_expiry_date()) - end) <=
           std::chrono::hours(24);
}

} // namespace

boomstream_checks::buyer boomstream_checks::new_buyer(
    const std::string& subscription, std::size_t video) const
{
    return {.api_key = key_,
        .subscription = subscription,
        .media = session_.configuration.videos[video],
        .email = "probe-" + base::to_hex(base::random_bytes(4)) + "@" +
                 boomstream::placeholder_email_domain(session_.configuration.site_url),
        .hash = base::secret(base::random_digits(9)),
        .ends_at = boomstream::no_expiry_date()};
}

// The list's entries with this buyer's code; nullopt if the list can't be read.
async::task<std::optional<boomstream_checks::buyers>> boomstream_checks::list_buyer_entries(
    const buyer& student)
{
    auto listed = co_await client_.list_buyers(key_, student.subscription);
    if (!session_.succeeded("B4", listed))
        co_return std::nullopt;
    std::erase_if(*listed, [&](const auto& entry) { return entry.hash != student.hash; });
    co_return std::move(*listed);
}

// Like boomstream-grant, this raises the device limit of a buyer whom Boomstream creates with a limit of 0.
async::task<bool> boomstream_checks::add_buyer(std::string_view id, const buyer& student)
{
    const auto added = co_await client_.grant(student);
    if (!session_.succeeded(id, added))
        co_return false;
    if (added->activations_left == 0) {
        auto with_devices = student;
        with_devices.activations = 20;
        session_.succeeded("B13", co_await client_.extend(with_devices));
    }
    co_return true;
}

async::task<void> boomstream_checks::check_buyers()
{
    const auto student = new_buyer(first_subscription_, 0);
    if (!co_await add_buyer("B3", student))
        co_return;
    session_.record_verdict("B3", verdict::holds);
    co_await check_lists(first_subscription_);
    co_await check_code_required(student);
    co_await check_idempotency(student);
    co_await check_devices(student);
    co_await check_expiry(student);
    co_await check_deletion(student);
    co_await check_code_per_video();
    co_await check_shared_code();
}

async::task<void> boomstream_checks::check_idempotency(const buyer& student)
{
    const auto before = co_await client_.list_buyers(key_, first_subscription_);
    const bool is_listed =
        session_.succeeded("B4", before) &&
        session_.record_expectation("B4", !before->empty() && before->front().email == student.email,
            "A new buyer is missing from the list.");
    if (is_listed)
        session_.record_expectation("B3",
            before->front().hash == student.hash && has_expiry(before->front(), student.ends_at),
            "The buyer is listed with a different code or expiry date.");
    if (!co_await add_buyer("B6", student) || !is_listed)
        co_return;
    const auto after = co_await client_.list_buyers(key_, first_subscription_);
    if (session_.succeeded("B4", after))
        session_.record_expectation(
            "B6", after->size() == before->size(), "The repeated call changed the number of buyers.");
}

async::task<void> boomstream_checks::check_devices(buyer student)
{
    co_await check_repeat_keeps_devices(student);
    session_.succeeded("B13", co_await client_.fetch_activations(student));
    student.activations = visitors_devices;
    if (!session_.succeeded("B13", co_await client_.extend(student)))
        co_return;
    if (const auto entries = co_await list_buyer_entries(student); entries && !entries->empty())
        session_.record_expectation("B13", entries->front().activations_left == student.activations,
            "The Recovery field differs from the value sent.");
}

async::task<void> boomstream_checks::check_expiry(buyer student)
{
    for (const bool is_open : {false, true}) {
        student.ends_at = is_open ? boomstream::no_expiry_date() : base::now() - std::chrono::days(3);
        if (!session_.succeeded("B6", co_await client_.extend(student)))
            co_return;
        if (const auto entries = co_await list_buyer_entries(student); entries && !entries->empty())
            session_.record_expectation("B6", has_expiry(entries->front(), student.ends_at),
                "The listed expiry date differs from the one sent.");
        co_await expect_playback("B6", student, is_open,
            is_open ? "The video stays locked after access was extended."
                    : "The video plays after access has expired.");
    }
}

async::task<void> boomstream_checks::check_deletion(const buyer& student)
{
    if (!session_.succeeded("B7", co_await client_.revoke(key_, student.subscription, student.hash)))
        co_return;
    if (const auto entries = co_await list_buyer_entries(student); entries && !entries->empty())
        session_.record_verdict("B7", verdict::fails, "A deleted buyer is still listed.");
    co_await expect_playback(
        "B7", student, /*should_play=*/false, "The code of a deleted buyer still works.");
    session_.succeeded("B7", co_await client_.revoke(key_, student.subscription, student.hash));
}

async::task<void> boomstream_checks::check_code_per_video()
{
    const auto first = new_buyer(second_subscription_, 0);
    if (!co_await add_buyer("B3", first))
        co_return;
    auto unauthorized = first;
    unauthorized.media = session_.configuration.videos[1];
    co_await expect_playback("B11", first, /*should_play=*/true,
        "A code does not unlock a video that is also in another subscription.");
    co_await expect_playback(
        "B11", unauthorized, /*should_play=*/false, "A code unlocks another video in the subscription.");

    auto second = new_buyer(second_subscription_, 1);
    second.email = first.email;
    if (!co_await add_buyer("B10", second))
        co_return;
    if (const auto entries = co_await list_buyer_entries(first))
        session_.record_expectation("B10", !entries->empty(), "The second code replaced the first.");
    co_await expect_playback(
        "B10", second, /*should_play=*/true, "The second code for an email address does not work.");
}

async::task<void> boomstream_checks::check_shared_code()
{
    const auto in_first_subscription = new_buyer(first_subscription_, 0);
    auto in_second_subscription = in_first_subscription;
    in_second_subscription.subscription = second_subscription_;
    in_second_subscription.media = session_.configuration.videos[1];
    if (!co_await add_buyer("B3", in_first_subscription))
        co_return;
    if (!co_await add_buyer("B2", in_second_subscription))
        co_return;
    if (const auto entries = co_await list_buyer_entries(in_first_subscription); entries && entries->empty())
        session_.record_verdict("B2", verdict::fails, "The code was removed from its first subscription.");
    co_await expect_playback("B2", in_second_subscription, /*should_play=*/true,
        "The code does not work in its second subscription.");
}

// A stalled player repeats addbuyer. If that refilled the devices, one code could be shared without limit.
async::task<void> boomstream_checks::check_repeat_keeps_devices(buyer student)
{
    constexpr int few_devices = 3;
    auto lowered = student;
    lowered.activations = few_devices;
    co_await client_.extend(lowered);
    if (co_await activations_left(student) != few_devices)
        co_return; // B4 or B13 says why
    student.activations.reset();
    if (session_.succeeded("B16", co_await client_.grant(student)))
        session_.record_expectation("B16", co_await activations_left(student) <= few_devices,
            "Recovery rose after the repeated call.");
}

} // namespace coursegate::probe
