// The sandbox's Boomstream project, called without HTTP. Each of its subscriptions holds all videos.
#pragma once

#include "domain/boomstream/pay_per_view.hpp"
#include "model.hpp"
#include "storage/calls/call.hpp"

namespace coursegate::histories {

struct working_code
{
    std::string subscription;
    std::string code;
    std::string video; // empty: every video of a group
};

class simulated_boomstream
{
public:
    // Takes over the types of subscription, the key and the outage.
    void follow(const model& school);
    void pass_time(std::chrono::seconds elapsed) { elapsed_ += elapsed; }

    boomstream_grant::call_outcome respond_to(boomstream_grant::call sent);
    bool accepts(const base::secret& key) const { return key.expose() == project_.key(); }
    bool responds_late_to(const boomstream_grant::call& sent) const;
    bool allows_duplicate_email() const { return same_email_ == sandbox::same_email_handling::second; }

    bool plays(const std::string& video, const std::string& code);
    std::vector<working_code> working_codes() const;
    int call_count() const { return call_count_; }

private:
    std::optional<call_failure> failure_of(const boomstream_grant::call& sent) const;
    std::optional<boomstream::call_error> carry_out(const boomstream_grant::call& sent);
    base::time_point now() const { return base::now() + elapsed_; }

    sandbox::project project_{"key", "The author's project"};
    sandbox::same_email_handling same_email_ = sandbox::same_email_handling::second;
    std::optional<outage> outage_;
    // How far school_database::pass_time() has moved the stored times back. This clock runs ahead by the same amount.
    std::chrono::seconds elapsed_{};
    int call_count_ = 0;
};

} // namespace coursegate::histories
