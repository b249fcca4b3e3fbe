#include "domain/gifts/rule_cost_backtest.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

namespace coursegate::rewards::gifts {
namespace {

// Simulates one rule over time.
class rule_simulation
{
public:
    rule_simulation(
        rule gift_rule, const std::vector<catalog_change>& history, std::int64_t max_stars_per_day)
        : rules_{std::move(gift_rule)}, history_(history),
          snapshot_{
              .balance = std::numeric_limits<std::int64_t>::max(), .max_stars_per_day = max_stars_per_day}
    {}

    void plan_gifts_at(base::time_point at, std::vector<occasion> occasions)
    {
        advance_to(at);
        auto plan = plan_gifts(snapshot_, std::move(spent_), rules_, occasions);
        spent_ = std::move(plan.spent);
        spent_.mark_pending_paid(at);
        for (auto& decision : plan.decisions)
            if (decision.skip_reason) {
                waiting_.push_back(std::move(occasions[decision.occasion]));
                reasons_.push_back(std::move(*decision.skip_reason));
            }
            else
                ++gifts_;
    }

    void retry_waiting_occasions(base::time_point at)
    {
        reasons_.clear();
        plan_gifts_at(at, std::exchange(waiting_, {}));
    }

    backtest build_backtest_result() const
    {
        backtest out{
            gifts_ + std::ssize(waiting_), gifts_, spent_.stars_spent_by_bot(base::time_point::min())};
        std::map<std::string_view, reason_count> by_code;
        for (const auto& reason : reasons_) {
            auto& counted = by_code[base::name_of(reason.code)];
            counted = {reason, counted.occasions + 1};
        }
        for (const auto& [code, counted] : by_code)
            out.not_sent_gifts.push_back(counted);
        return out;
    }

private:
    void advance_to(base::time_point at)
    {
        snapshot_.now = at;
        for (; seen_ < history_.size() && history_[seen_].seen_at <= std::max(at, history_[0].seen_at);
            ++seen_)
        {
            const auto& change = history_[seen_];
            std::erase_if(
                snapshot_.catalog, [&change](const gift& g) { return g.gift_id == change.gift_id; });
            if (change.is_listed)
                snapshot_.catalog.push_back(static_cast<const gift&>(change));
        }
    }

    std::vector<rule> rules_;
    const std::vector<catalog_change>& history_;
    std::size_t seen_ = 0; // rows of `history_`
    bot_snapshot snapshot_;
    ledger spent_;
    std::int64_t gifts_ = 0;
    std::vector<occasion> waiting_;
    std::vector<reason> reasons_; // of `waiting_`
};

} // namespace

backtest run_backtest(rule gift_rule, std::vector<occasion> occasions,
    const std::vector<catalog_change>& history, std::int64_t max_stars_per_day, base::time_point now)
{
    const auto from = now - thirty_days;
    gift_rule.since = from;
    gift_rule.stop_reason.reset();
    std::erase_if(occasions, [from](const occasion& o) { return o.at < from; });
    std::sort(occasions.begin(), occasions.end(),
        [](const occasion& a, const occasion& b) { return std::tie(a.at, a.id) < std::tie(b.at, b.id); });

    rule_simulation simulation(std::move(gift_rule), history, max_stars_per_day);
    auto next = occasions.begin();
    for (auto day_ends = from + one_day; day_ends <= now; day_ends += one_day) {
        while (next != occasions.end() && next->at <= day_ends) {
            std::vector<occasion> together;
            for (const auto at = next->at; next != occasions.end() && next->at == at; ++next) {
                next->closed_recipients.clear();
                next->failed_at.reset();
                together.push_back(*next);
            }
            const auto at = together.front().at;
            simulation.plan_gifts_at(at, std::move(together));
        }
        simulation.retry_waiting_occasions(day_ends);
    }
    return simulation.build_backtest_result();
}

} // namespace coursegate::rewards::gifts
