// Fault injection. A rule applies to one target and path prefix, and hits a share of the calls or the next N
// calls. Decisions come from a seeded generator, so a run can be repeated.
#pragma once

#include "domain/seeded_random.hpp"

#include "coursegate/base/enums.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::sandbox {

BOOST_DEFINE_ENUM_CLASS(target, stepik, boomstream, telegram, yookassa, crypto_pay, stripe, model)

enum class fault_kind
{
    latency, // a normal response, but late
    status_401,
    status_403,
    status_404,
    status_429, // with Retry-After
    status_500,
    bad_gateway_html, // 502 with an HTML body
    timeout_before,   // no response, nothing done
    timeout_after,    // done, but no response
    drop,             // connection closed before a response, nothing done
    drop_after,       // done, then connection closed
    drop_late,        // a bot's call: connection closed, then done `millis` later (default two minutes)
    truncated,        // done, the response breaks off in the middle
    failed_200,       // Boomstream: HTTP 200 with Status Failed, nothing done
    empty_body,       // done, HTTP 200 with an empty body
    // Faults of the webhooks that payment providers send to a shop:
    webhook_doubled,   // sent twice, concurrently
    webhook_delayed,   // by `millis`
    webhook_lost,      // never sent
    webhook_forged,    // a forged webhook is also sent: ten times the amount, signed with another key
    webhook_truncated, // half of the body first; the whole body only if the half is rejected
    webhook_reordered, // sent after the next webhook
};
BOOST_DESCRIBE_ENUM(fault_kind, latency, status_401, status_403, status_404, status_429, status_500,
    bad_gateway_html, timeout_before, timeout_after, drop, drop_after, drop_late, truncated, failed_200,
    empty_body, webhook_doubled, webhook_delayed, webhook_lost, webhook_forged, webhook_truncated,
    webhook_reordered)

bool is_webhook_fault(fault_kind kind);
bool applies_before_fault(fault_kind kind); // does the call take effect before this fault shows?

struct fault_rule
{
    int id = 0;
    sandbox::target target = sandbox::target::stepik;
    fault_kind kind = fault_kind::latency;
    double share = 1.0;                // of the calls it applies to
    std::optional<std::int64_t> count; // hits left until the rule is removed; empty: no end
    std::string path; // prefix, "/api/ppv/addbuyer", for bots "/sendMessage"; empty: every call of the target
    std::string body_has;       // a text in the request's body, such as a chat's id; empty: any body
    std::optional<int> millis;  // of latency and delayed webhooks (default 1000), timeouts (default 15000)
    int retry_after = 1;        // seconds, of status_429
    std::optional<bool> effect; // overrides applies_before_fault(kind)
    std::optional<std::string> message; // of failed_200; "" leaves it out; not given: "Temporary error"
    std::int64_t hits = 0;
};

class fault_plan
{
public:
    explicit fault_plan(std::uint64_t seed = 1) : random_(seed) {}

    int add(fault_rule rule);        // assigns and returns an id
    std::vector<fault_rule> clear(); // returns all rules with their hits, including used-up rules
    bool remove(int id);
    void reseed(std::uint64_t seed) { random_ = seeded_random(seed); }
    const std::vector<fault_rule>& rules() const { return rules_; }

    struct decision
    {
        int latency_ms = 0;              // the sum of all latency rules that hit
        std::optional<fault_rule> fault; // the first other rule that hit
    };
    decision pick_fault(target service, std::string_view path, std::string_view body = {});
    // The fault for a webhook. `event` ("payment.succeeded" and so on) is matched against the rules' path.
    std::optional<fault_rule> pick_webhook_fault(target service, std::string_view event);

private:
    decision draw_fault(target service, std::string_view path, std::string_view body, bool is_webhook);

    std::vector<fault_rule> rules_;
    std::vector<fault_rule> used_up_;
    seeded_random random_;
    int last_id_ = 0;
};

} // namespace coursegate::sandbox
