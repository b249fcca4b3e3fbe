#include "coursegate/slices/notification_topics.hpp"

#include "coursegate/slices/enabled_modules.hpp"

namespace coursegate::slices {

std::vector<notification_topic> notification_topics()
{
    std::vector<notification_topic> out;
    for (const auto& s : enabled_slices())
        out.insert(s.is_module ? out.end() : out.begin(), s.topics.begin(), s.topics.end());
    return out;
}

} // namespace coursegate::slices
