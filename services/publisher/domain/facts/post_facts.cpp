#include "domain/facts/post_facts.hpp"

#include "domain/facts/placeholder_rendering.hpp"

#include "coursegate/base/encoding.hpp"

#include <tuple>

namespace coursegate::publisher {

std::vector<material_fact> changed_material_facts(const post_facts& before, const post_facts& current)
{
    const auto price = [](const post_facts& facts) {
        return std::tie(facts.prices, facts.is_lowest_price, facts.term, facts.days, facts.until);
    };
    std::vector<material_fact> out;
    // A cancelled show has no tickets, which does not count as a price change.
    if (price(before) != price(current) && before.is_cancelled == current.is_cancelled)
        out.push_back(material_fact::price);
    if (before.starts_at != current.starts_at || before.time_zone != current.time_zone)
        out.push_back(material_fact::time);
    if (before.place != current.place || before.is_online != current.is_online)
        out.push_back(material_fact::venue);
    if (before.is_cancelled != current.is_cancelled)
        out.push_back(material_fact::cancelled);
    return out;
}

std::string poster_url(
    const std::string& site_url, const base::uuid& post_id, int revision, const post_facts& facts)
{
    auto poster_content = std::to_string(revision) + (facts.is_cancelled ? " cancelled" : "");
    for (const auto& s : placeholders_of(facts, "en", ""))
        if (s.name != "seats_left" && s.name != "description") // not on the poster
            poster_content += "\n" + s.value;
    return site_url + "/posters/" + base::to_string(post_id) + "/" +
           base::to_hex(base::sha256(poster_content)).substr(0, 16) + ".jpg";
}

} // namespace coursegate::publisher
