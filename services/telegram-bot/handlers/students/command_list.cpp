#include "handlers/students/command_list.hpp"

#include "coursegate/site/student_tabs.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::telegram_bot {

using texts::say;

std::vector<command> student_commands(const integration_hooks& hooks)
{
    std::vector<command> all;
    for (const auto& tab : site::student_tabs())
        all.push_back({tab.name, tab.title});
    const std::vector<command> shortcuts{
        {"next", say("What to do next")},
        {"my", say("Unlocked videos")},
        {"why", say("What is locked, and why")},
        {"check", say("Refresh my progress from Stepik")},
        {"site", say("Sign in to the site")},
        {"notify", say("Notification preferences")},
        {"lang", say("Language")},
        {"stop", say("Turn off Telegram notifications")},
    };
    all.insert(all.end(), shortcuts.begin(), shortcuts.end());
    for (const auto& added : hooks.commands)
        all.push_back({added.name, added.description});
    return all;
}

} // namespace coursegate::telegram_bot
