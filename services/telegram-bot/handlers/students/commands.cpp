#include "handlers/students/commands.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::telegram_bot {

using texts::say;

std::vector<command> student_commands(const integration_hooks& hooks)
{
    std::vector<command> all{
        {"courses", say("Courses, modules and lessons")},
        {"next", say("What to do next")},
        {"my", say("Videos that are open")},
        {"why", say("What is locked, and why")},
        {"check", say("Read my results from Stepik now")},
        {"site", say("Open the site, signed in")},
        {"notify", say("When and where to write to me")},
        {"lang", say("Language")},
        {"stop", say("No more notices here")},
    };
    for (const auto& added : hooks.commands)
        all.push_back({added.name, added.about});
    all.push_back({"help", say("Help, and a question to a person")});
    all.push_back({"start", say("Start over")});
    return all;
}

} // namespace coursegate::telegram_bot
