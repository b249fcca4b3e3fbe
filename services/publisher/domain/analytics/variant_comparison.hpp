// A/B test of two variants by conversion rate. Clicks alone can't be compared, because a bot does not learn how many
// people saw a post.
//
// Interval and test are exact and hold under repeated checks ("anytime-valid"): an author who looks daily and stops at
// the first verdict is still misled in at most 5 % of posts.
//
// The test divides the outcomes' probability under a beta mixture per variant by their maximum likelihood under one
// common rate. For equal variants this ratio ever reaches 20 with a probability of at most 5 % (Ville's inequality;
// Wasserman, Ramdas and Balakrishnan, "Universal inference", 2020). The interval is Robbins's confidence sequence.
#pragma once

#include <cstdint>

namespace coursegate::publisher {

// There can be more buyers than clicks if somebody passes the page's URL on. Each buyer then counts as a click.
struct conversion
{
    std::int64_t clicks = 0;
    std::int64_t buyers = 0;
};

struct rate_interval
{
    double low = 0; // both from 0 to 1
    double high = 1;
};

// The 95 % confidence interval of the conversion rate.
rate_interval confidence_interval(const conversion& counts);

// The variant (1 or 2) with the higher conversion rate; 0 if there is not enough data.
int winning_variant(const conversion& first, const conversion& second);

} // namespace coursegate::publisher
