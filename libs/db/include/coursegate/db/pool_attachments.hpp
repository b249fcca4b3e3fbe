// Objects that a pool's transactions look up by type: the outbox's relay, and the caches that the
// transactions share.
#pragma once

#include <memory>
#include <mutex>
#include <typeindex>
#include <unordered_map>

namespace coursegate::db {

// Any thread.
class attachments
{
public:
    void put(std::type_index type, std::weak_ptr<void> attachment)
    {
        const std::lock_guard lock(mutex_);
        all_[type] = std::move(attachment);
    }

    std::shared_ptr<void> find(std::type_index type) const
    {
        const std::lock_guard lock(mutex_);
        const auto found = all_.find(type);
        return found == all_.end() ? nullptr : found->second.lock();
    }

    template <class T>
    T& shared_instance()
    {
        const std::lock_guard lock(mutex_);
        auto& instance = instances_[typeid(T)];
        if (!instance)
            instance = std::make_shared<T>();
        return *static_cast<T*>(instance.get());
    }

private:
    mutable std::mutex mutex_;
    std::unordered_map<std::type_index, std::weak_ptr<void>> all_;
    std::unordered_map<std::type_index, std::shared_ptr<void>> instances_;
};

} // namespace coursegate::db
