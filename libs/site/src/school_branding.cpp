#include "coursegate/site/school_branding.hpp"

#include <mutex>
#include <utility>

namespace coursegate::site {
namespace {

struct school_state
{
    std::mutex mutex;
    school branding;
};

school_state& global_school()
{
    static school_state instance;
    return instance;
}

} // namespace

void set_school(school branding)
{
    const std::lock_guard lock(global_school().mutex);
    global_school().branding = std::move(branding);
}

school current_school()
{
    const std::lock_guard lock(global_school().mutex);
    return global_school().branding;
}

std::string name_of_school()
{
    auto out = current_school().name;
    return out.empty() ? "Coursegate" : out;
}

} // namespace coursegate::site
