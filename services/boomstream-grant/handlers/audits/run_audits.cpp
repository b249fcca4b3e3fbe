#include "handlers/audits/run_audits.hpp"

#include "coursegate/boomstream/boomstream_client.hpp"
#include "coursegate/log/log.hpp"
#include "storage/audits/audits.hpp"
#include "storage/courses/secret_encryption.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <stdexcept>

namespace coursegate::boomstream_grant {

namespace {

constexpr std::size_t max_findings = 1000;
constexpr int max_list_attempts = 4;
constexpr std::chrono::minutes max_permit_wait{10}; // for the call budget and acquire_list_permit()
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
void repair_within_budget(
    db::transaction& tx, const audit_start& audit, int max_repairs, comparison& compared)
{
    compared.repaired.assign(compared.findings.size(), false);
    std::vector<finding> to_repair;
    for (std::size_t i = 0; i < compared.findings.size() && static_cast<int>(to_repair.size()) < max_repairs;
        ++i)
        if (compared.findings[i].can_repair) {
            to_repair.push_back(compared.findings[i]);
            compared.repaired[i] = true;
        }
    if (!to_repair.empty()) {
        compared.repairs = repair_findings(tx, to_repair, audit.course);
        const bool has_claim = record_repairs(tx, audit.request, compared.repairs);
        if (!has_claim)
            throw claim_lost_error(); // rolls the repairs back
    }
}

nlohmann::json finding_json(const finding& found, const std::string& subscription, bool is_repaired)
{
    nlohmann::json out = {{"kind", base::name_of(found.kind)}, {"subscription", subscription},
        {"detail", found.detail}, {"repaired", is_repaired}};
    if (found.user_id)
        out["user_id"] = base::to_string(*found.user_id);
    if (found.buyer_id)
        out["buyer_ref"] = base::to_string(*found.buyer_id);
    if (!found.email.empty())
        out["email"] = found.email;
    return out;
}

// Records that Boomstream has refused to list a subscription. Returns whether the audit reports it, which it does not
// if the subscription is gone and the course no longer uses it.
bool record_rejected_list(
    db::transaction& tx, std::int64_t course_id, const std::string& subscription, const call_error& error)
{
    if (!error.needs_person)
        return true;
    if (!uses_subscription(tx, course_id, subscription))
        return false;
    record_subscription_problem(tx, course_id, subscription, error.message);
    return true;
}

// Longer than any step between two renewals of the claim: the deadline of a buyer list, and two minutes to compare it.
std::chrono::seconds audit_lease_duration(const worker_settings& settings)
{
    return std::chrono::seconds(120) + std::chrono::ceil<std::chrono::seconds>(
                                           settings.call_deadline * boomstream::buyer_list_deadline_factor);
}

// One audit under one claim. After a crash the claim expires, and the audit starts again with the rest of its budget.
class audit_run
{
public:
    audit_run(worker_context& context, workers& grant_workers, audit_start audit)
        : context_(context), workers_(grant_workers), audit_(std::move(audit))
    {
        const auto& request = audit_.request;
        repairs_left_ = request.dry_run ? 0 : std::max(0, request.max_repairs - request.repaired);
        result_.repaired = request.repaired;
    }

    // For each subscription: reads Boomstream's list, then our rows, then compares them. Rows that changed after
    // the list was requested are ignored. Throws claim_lost_error.
    async::task<void> run()
    {
        std::string problem; // claim_next_audit() has reported it
        const auto key = decrypt_api_key(context_.keys, audit_.course, problem);
        for (const auto& subscription : audit_.subscriptions) {
            const auto requested_at = co_await context_.db.transact(read_database_time);
            const auto listed = co_await fetch_list(key, subscription);
            if (context_.is_stopping)
                co_return; // restarted when the claim expires
            if (listed.has_value())
                co_await compare_and_repair(subscription, *listed, requested_at);
            else if (listed.error().code == outcome::rejected)
                co_await report_unknown_subscription(subscription, listed.error());
            else {
                result_.failed = subscription + ": " + listed.error().message;
                break;
            }
        }
        co_await save_result();
    }

private:
    async::task<call_result<std::vector<listed_buyer>>> fetch_list(base::secret key, std::string subscription)
    {
        using steady = std::chrono::steady_clock;
        call_error last_error;
        last_error.message = "timed out waiting for the rate limiter";
        int attempts = 0;
        const auto until = steady::now() + max_permit_wait;
        while (steady::now() < until && attempts < max_list_attempts && !context_.is_stopping) {
            auto permit = co_await context_.acquire_permit(audit_.request.course_id, call_priority::fresh);
            bool has_claim = false;
            bool may_list = false;
            co_await context_.db.transact([&](db::transaction& tx) {
                has_claim = renew_audit_claim(tx, audit_.request, audit_lease_duration(context_.settings));
                may_list = has_claim && permit && acquire_list_permit(tx, subscription);
            });
            if (!may_list) {
                permit.reset();
                if (!has_claim)
                    throw claim_lost_error();
                co_await async::sleep_for(std::chrono::seconds(1));
                continue;
            }
            ++attempts;
            auto listed = co_await context_.provider.list_buyers(key, subscription);
            permit.reset();
            if (listed.has_value() || listed.error().code == outcome::rejected ||
                listed.error().code == outcome::misconfigured)
                co_return listed;
            last_error = listed.error();
        }
        co_return last_error;
    }

    async::task<void> compare_and_repair(const std::string& subscription,
        const std::vector<listed_buyer>& listed, base::time_point requested_at)
    {
        const auto compared = co_await context_.db.transact([&](db::transaction& tx) {
            comparison out;
            record_subscription_problem(tx, audit_.request.course_id, subscription, /*problem=*/"");
            out.findings =
                compare_buyer_list(tx, context_.keys, audit_.course, subscription, listed, requested_at);
            repair_within_budget(tx, audit_, repairs_left_, out);
            return out;
        });
        repairs_left_ -= compared.repairs;
        result_.repaired += compared.repairs;
        for (std::size_t i = 0; i < compared.findings.size(); ++i)
            add_finding(compared.findings[i], subscription, compared.repaired[i]);
        if (compared.repairs > 0)
            workers_.wake_queues();
    }

    void add_finding(const finding& found, const std::string& subscription, bool is_repaired)
    {
        result_.missing += found.kind == finding_kind::missing;
        result_.still_missing += found.kind == finding_kind::missing && !is_repaired;
        result_.extra += found.kind == finding_kind::extra;
        result_.wrong_expiry_count += found.kind == finding_kind::wrong_expiry;
        if (findings_.size() < max_findings)
            findings_.push_back(finding_json(found, subscription, is_repaired));
        else
            ++omitted_findings_;
    }

    async::task<void> report_unknown_subscription(const std::string& subscription, call_error error)
    {
        const bool is_finding = co_await context_.db.transact([&](db::transaction& tx) {
            return record_rejected_list(tx, audit_.request.course_id, subscription, error);
        });
        if (is_finding)
            findings_.push_back(
                {{"kind", "unreadable"}, {"subscription", subscription}, {"detail", error.message}});
    }

    async::task<void> save_result()
    {
        if (omitted_findings_ > 0)
            findings_.push_back({{"kind", "more"},
                {"detail", std::to_string(omitted_findings_) + " more findings are not listed."}});
        result_.findings = findings_.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
        co_await context_.db.transact([this](db::transaction& tx) {
            finish_audit(tx, audit_.request, result_, context_.settings.daily_audit_budget);
        });
        log::info(
            "audit finished", {{"course_id", audit_.request.course_id}, {"dry_run", audit_.request.dry_run},
                                  {"missing", result_.missing}, {"extra", result_.extra},
                                  {"wrong_expiry_count", result_.wrong_expiry_count},
                                  {"repaired", result_.repaired}, {"failed", result_.failed.value_or("")}});
    }

    worker_context& context_;
    workers& workers_;
    const audit_start audit_;
    int repairs_left_ = 0;
    audit_result result_;
    nlohmann::json findings_ = nlohmann::json::array();
    std::size_t omitted_findings_ = 0;
};

} // namespace

async::task<std::chrono::microseconds> run_next_audit(worker_context& context, workers& grant_workers)
{
    auto next = co_await context.db.transact([&](db::transaction& tx) {
        return claim_next_audit(tx, context.keys, audit_lease_duration(context.settings));
    });
    if (!next)
        co_return audit_poll_interval;
    try { // any instance restarts a failed audit when its claim expires
        audit_run audit(context, grant_workers, std::move(*next));
        co_await audit.run();
    }
    catch (const claim_lost_error& e) {
        log::warning("audit released to another instance", {{"reason", e.what()}});
    }
    co_return std::chrono::microseconds(0);
}

} // namespace coursegate::boomstream_grant
