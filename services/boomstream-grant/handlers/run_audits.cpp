// Audits compare Boomstream's lists with our rows and repair some of the differences.
#include "handlers/workers.hpp"

#include "coursegate/boomstream/boomstream_client.hpp"
#include "coursegate/log/log.hpp"
#include "storage/secret_encryption.hpp"
#include "storage/unconfirmed_calls.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <stdexcept>

namespace coursegate::boomstream_grant {

namespace {

constexpr std::size_t max_findings = 1000;
constexpr std::chrono::minutes max_permit_wait{10}; // for a permit and a list slot
constexpr std::chrono::seconds audit_poll_interval{10};

// Another instance has claimed the audit.
struct claim_lost_error : std::runtime_error
{
    claim_lost_error() : std::runtime_error("audit lease expired and was taken by another instance") {}
};

// One subscription at Boomstream against our rows.
struct comparison
{
    std::vector<finding> findings;
    std::vector<bool> repaired;
    int repairs = 0;
};

// Repairs what can be repaired, `max_repairs` findings at most. Throws claim_lost_error.
void repair_within_budget(db::transaction& tx, const audit_start& a, int max_repairs, comparison& c)
{
    c.repaired.assign(c.findings.size(), false);
    std::vector<finding> chosen;
    for (std::size_t i = 0; i < c.findings.size() && static_cast<int>(chosen.size()) < max_repairs; ++i)
        if (c.findings[i].can_repair) {
            chosen.push_back(c.findings[i]);
            c.repaired[i] = true;
        }
    if (!chosen.empty()) {
        c.repairs = repair_findings(tx, chosen, a.course);
        const bool mine = record_repairs(tx, a.request, c.repairs);
        if (!mine)
            throw claim_lost_error(); // rolls the repairs back
    }
}

nlohmann::json finding_json(const finding& f, const std::string& subscription, bool is_repaired)
{
    nlohmann::json j = {{"kind", base::name_of(f.kind)}, {"subscription", subscription}, {"detail", f.detail},
        {"repaired", is_repaired}};
    if (f.user_id)
        j["user_id"] = base::to_string(*f.user_id);
    if (f.buyer_id)
        j["buyer_ref"] = base::to_string(*f.buyer_id);
    if (!f.email.empty())
        j["email"] = f.email;
    return j;
}

// False: the subscription is gone, but nothing needs it.
bool record_rejected_list(
    db::transaction& tx, std::int64_t course_id, const std::string& subscription, const call_error& why)
{
    if (!why.needs_person)
        return true;
    if (!uses_subscription(tx, course_id, subscription))
        return false;
    record_subscription_problem(tx, course_id, subscription, why.message);
    return true;
}

} // namespace

async::task<void> workers::start_subscription_check()
{
    auto due =
        co_await db_.transact([this](db::transaction& tx) { return claim_subscription_check(tx, keys_); });
    if (due && !stopping_)
        calls_.spawn("subscriptions", [this, check = std::move(*due)] { return check_subscriptions(check); });
}

// The project's list may be incomplete, so only "not found" for the subscription itself proves that it is gone.
async::task<void> workers::check_subscriptions(subscription_check check)
{
    auto permit = co_await acquire_permit(check.course_id, call_priority::backfill);
    if (!permit)
        co_return;
    const auto listed = co_await provider_.list_subscriptions(check.api_key);
    permit.reset();
    if (!listed.has_value() && !listed.error().needs_person) // an empty project may be "not found", too
        co_return;
    std::map<std::string, std::string> problems; // by subscription; empty: none
    for (const auto& code : check.subscriptions) {
        auto is_used = [&](db::transaction& tx) { return uses_subscription(tx, check.course_id, code); };
        bool is_suspect =
            !listed.has_value() || std::ranges::count(*listed, code, &listed_subscription::code) == 0;
        if (is_suspect)
            is_suspect = co_await db_.transact(is_used);
        if (!is_suspect)
            problems[code] = "";
        else if (const auto next = co_await acquire_permit(check.course_id, call_priority::backfill)) {
            const auto videos = co_await provider_.list_videos(check.api_key, code);
            if (videos.has_value() || videos.error().needs_person)
                problems[code] = videos.has_value() ? "" : videos.error().message;
        }
    }
    co_await db_.transact([&](db::transaction& tx) {
        for (const auto& [code, problem] : problems)
            record_subscription_problem(tx, check.course_id, code, problem);
    });
}

async::task<std::chrono::microseconds> workers::run_next_audit()
{
    auto next = co_await db_.transact(
        [this](db::transaction& tx) { return claim_next_audit(tx, keys_, audit_lease_duration()); });
    if (!next)
        co_return audit_poll_interval;
    try { // any instance restarts a failed audit when its claim expires
        co_await run_audit(std::move(*next));
    }
    catch (const claim_lost_error& e) {
        log::warning("audit released to another instance", {{"reason", e.what()}});
    }
    co_return std::chrono::microseconds(0);
}

// Longer than any step between two renewals of the claim.
std::chrono::seconds workers::audit_lease_duration() const
{
    return std::chrono::seconds(120) + std::chrono::ceil<std::chrono::seconds>(
                                           settings_.call_deadline * boomstream::buyer_list_deadline_factor);
}

async::task<call_result<std::vector<listed_buyer>>> workers::list_for_audit(
    audit_request a, base::secret key, std::string subscription)
{
    call_error last;
    last.message = "timed out waiting for the rate limiter";
    int asked = 0;
    const auto until = steady::now() + max_permit_wait;
    while (steady::now() < until && asked < 4 && !stopping_) {
        auto permit = co_await acquire_permit(a.course_id, call_priority::fresh);
        bool slot = false;
        bool mine = false;
        co_await db_.transact([&](db::transaction& tx) {
            mine = renew_audit_claim(tx, a, audit_lease_duration());
            slot = mine && permit && acquire_list_permit(tx, subscription);
        });
        if (!slot) {
            permit.reset();
            if (!mine)
                throw claim_lost_error();
            co_await async::sleep_for(std::chrono::seconds(1));
            continue;
        }
        ++asked;
        auto again = key;
        auto code = subscription;
        auto listed = co_await provider_.list_buyers(std::move(again), std::move(code));
        permit.reset();
        if (listed.has_value() || listed.error().code == outcome::rejected ||
            listed.error().code == outcome::misconfigured)
            co_return listed;
        last = listed.error();
    }
    co_return last;
}

// For each subscription: reads Boomstream's list, then our rows, then compares them. Rows that changed after
// the list was requested are ignored. After a crash the claim expires, and the audit starts again with the
// rest of its budget.
async::task<void> workers::run_audit(audit_start a)
{
    audit_result end;
    int max_repairs = a.request.dry_run ? 0 : std::max(0, a.request.max_repairs - a.request.repaired);
    end.repaired = a.request.repaired;
    auto kept = nlohmann::json::array();
    std::size_t left_out = 0;
    std::string problem;
    const auto key = decrypt_api_key(keys_, a.course, problem);
    for (const auto& subscription : a.subscriptions) {
        const auto requested_at = co_await db_.transact(read_database_time);
        auto request = a.request;
        auto again = key;
        auto code = subscription;
        const auto listed = co_await list_for_audit(std::move(request), std::move(again), std::move(code));
        if (stopping_)
            co_return; // restarted when the claim expires
        if (!listed.has_value()) {
            const auto& why = listed.error();
            if (why.code == outcome::rejected) // unknown subscription: record a finding and go on
            {
                auto note = [&](db::transaction& tx) {
                    return record_rejected_list(tx, a.request.course_id, subscription, why);
                };
                if (co_await db_.transact(note))
                    kept.push_back(
                        {{"kind", "unreadable"}, {"subscription", subscription}, {"detail", why.message}});
                continue;
            }
            end.failed = subscription + ": " + why.message;
            break;
        }
        const auto c = co_await db_.transact([&](db::transaction& tx) {
            comparison out;
            record_subscription_problem(tx, a.request.course_id, subscription, "");
            out.findings = compare_buyer_list(tx, keys_, a.course, subscription, *listed, requested_at);
            repair_within_budget(tx, a, max_repairs, out);
            return out;
        });
        max_repairs -= c.repairs;
        end.repaired += c.repairs;
        for (std::size_t i = 0; i < c.findings.size(); ++i) {
            const auto& f = c.findings[i];
            end.missing += f.kind == finding_kind::missing;
            end.still_missing += f.kind == finding_kind::missing && !c.repaired[i];
            end.extra += f.kind == finding_kind::extra;
            end.wrong_expiry_count += f.kind == finding_kind::wrong_expiry;
            if (kept.size() >= max_findings) {
                ++left_out;
                continue;
            }
            kept.push_back(finding_json(f, subscription, c.repaired[i]));
        }
        if (c.repairs > 0) {
            backfill_.may_have_due_calls = true;
            wake_queues();
        }
    }
    if (left_out > 0)
        kept.push_back(
            {{"kind", "more"}, {"detail", std::to_string(left_out) + " more findings are not listed."}});
    end.findings = kept.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    const int daily = settings_.daily_audit_budget;
    co_await db_.transact(
        [&a, &end, daily](db::transaction& tx) { finish_audit(tx, a.request, end, daily); });
    log::info("audit finished",
        {{"course_id", a.request.course_id}, {"dry_run", a.request.dry_run}, {"missing", end.missing},
            {"extra", end.extra}, {"wrong_expiry_count", end.wrong_expiry_count}, {"repaired", end.repaired},
            {"failed", end.failed.value_or("")}});
}

} // namespace coursegate::boomstream_grant
