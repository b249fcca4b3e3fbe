// Counts things in progress. Each counts until its handle is destroyed, which may be after the counter is.
#pragma once

#include <memory>

namespace coursegate::stepik_sync {

class usage_counter
{
public:
    using use = std::shared_ptr<void>;

    usage_counter() = default;
    usage_counter(const usage_counter&) = delete;

    [[nodiscard]] use add() { return shared_; }
    long count() const { return shared_.use_count() - 1; }

private:
    use shared_ = std::make_shared<char>();
};

} // namespace coursegate::stepik_sync
