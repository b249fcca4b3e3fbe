#include "handlers/students/command_list.hpp"

#include "coursegate/site/student_tabs.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::telegram_bot {

using texts::msg;

std::vector<command> student_commands(const integration_hooks& hooks)
{
    std::vector<command> commands;
    for (const auto& tab : site::student_tabs())
        commands.push_back({tab.name, tab.title});
    const std::vector<command> shortcuts{
        {"next", msg("What to do next")},
        {"my", msg("Unlocked videos")},
        {"why", msg("What is locked, and why")},
        {"check", msg("Refresh my progress from Stepik")},
        {"site", msg("Sign in to the site")},
        {"notify", msg("Notification preferences")},
        {"lang", msg("Language")},
        {"stop", msg("Turn off Telegram notifications")},
    };
    commands.insert(commands.end(), shortcuts.begin(), shortcuts.end());
    for (const auto& route : hooks.commands)
        commands.push_back({route.name, route.description});
    return commands;
}

} // namespace coursegate::telegram_bot
