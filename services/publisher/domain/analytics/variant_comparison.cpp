#include "domain/analytics/variant_comparison.hpp"

#include <algorithm>
#include <cmath>

namespace coursegate::publisher {
namespace {

constexpr double error_rate = 0.05;
// A beta prior that expects few buyers. Any prior keeps the error rate; a fitting one needs fewer clicks.
constexpr double prior_buyers = 0.5;
constexpr double prior_others = 4;

struct outcomes
{
    double buyers;
    double others;

    double rate() const { return buyers == 0 ? 0 : buyers / (buyers + others); }
};

outcomes count_outcomes(const conversion& counts)
{
    return {static_cast<double>(counts.buyers),
        static_cast<double>(std::max<std::int64_t>(counts.clicks - counts.buyers, 0))};
}

double log_beta(double alpha, double beta)
{
    int sign = 0; // std::lgamma writes a global
    return ::lgamma_r(alpha, &sign) + ::lgamma_r(beta, &sign) - ::lgamma_r(alpha + beta, &sign);
}

// The logarithm of the outcomes' probability, averaged over the prior.
double log_marginal_likelihood(const outcomes& counts)
{
    return log_beta(counts.buyers + prior_buyers, counts.others + prior_others) -
           log_beta(prior_buyers, prior_others);
}

double log_likelihood(const outcomes& counts, double conversion_rate)
{
    return (counts.buyers > 0 ? counts.buyers * std::log(conversion_rate) : 0) +
           (counts.others > 0 ? counts.others * std::log1p(-conversion_rate) : 0);
}

// Ville's inequality: under the true rate, mixture / likelihood ever reaches 1 / error_rate with at most that
// probability.
bool is_hypothesis_rejected(double log_ratio)
{
    return log_ratio >= -std::log(error_rate);
}

// Bisects between the observed rate and `outside` (0 or 1) for the rate at which the test begins to reject.
double find_interval_bound(const outcomes& counts, double outside)
{
    const double mixture = log_marginal_likelihood(counts);
    double inside = counts.rate();
    for (int step = 0; step < 40; ++step) {
        const double middle = (inside + outside) / 2;
        (is_hypothesis_rejected(mixture - log_likelihood(counts, middle)) ? outside : inside) = middle;
    }
    return outside;
}

} // namespace

rate_interval confidence_interval(const conversion& counts)
{
    const auto observed = count_outcomes(counts);
    return {find_interval_bound(observed, 0), find_interval_bound(observed, 1)};
}

int winning_variant(const conversion& first, const conversion& second)
{
    const auto first_counts = count_outcomes(first);
    const auto second_counts = count_outcomes(second);
    const outcomes pooled{
        first_counts.buyers + second_counts.buyers, first_counts.others + second_counts.others};
    // If the test rejects the likeliest common rate, it rejects every common rate, so the variants differ.
    if (first_counts.buyers + first_counts.others == 0 || second_counts.buyers + second_counts.others == 0 ||
        !is_hypothesis_rejected(log_marginal_likelihood(first_counts) +
                                log_marginal_likelihood(second_counts) -
                                log_likelihood(pooled, pooled.rate())))
        return 0;
    return first_counts.rate() > second_counts.rate() ? 1 : 2;
}

} // namespace coursegate::publisher
