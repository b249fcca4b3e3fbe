#include "domain/ingest/fair_slots.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::stage {

fair_slots::slot fair_slots::take(const std::string& owner, std::function<void()> on_evicted)
{
    if (taken_ == capacity_)
        evict_one();
    const auto serial = ++last_serial_;
    by_owner_[owner][serial] = std::move(on_evicted);
    ++taken_;
    return {this, [owner, serial](fair_slots* self) { self->release(owner, serial); }};
}

void fair_slots::evict_one()
{
    const auto count_then_age = [&](const auto& entry) {
        return std::pair(entry.second.size(), last_serial_ - entry.second.begin()->first);
    };
    const auto largest = std::ranges::max_element(by_owner_, {}, count_then_age);
    const auto [serial, on_evicted] = *largest->second.begin();
    release(largest->first, serial);
    on_evicted();
}

void fair_slots::release(const std::string& owner, std::uint64_t serial)
{
    const auto found = by_owner_.find(owner);
    if (found == by_owner_.end())
        return;
    taken_ -= found->second.erase(serial);
    if (found->second.empty())
        by_owner_.erase(found);
}

} // namespace coursegate::stage
