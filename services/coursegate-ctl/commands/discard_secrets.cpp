// discard-secrets: lets an installation start again after its SECRET_KEY is lost.
//
// It is one transaction, so a crash changes nothing. The preview runs the same statements, and rolls them back.
#include "commands/command.hpp"

#include "clients/settings_store.hpp"
#include "commands/provisioning.hpp"
#include "storage/lost_secrets.hpp"

#include "coursegate/runtime/settings.hpp"

#include <fmt/format.h>

namespace coursegate::ctl {

int run_discard_secrets(runtime::environment& env, const std::vector<std::string>& argv)
{
    const arguments args{argv, {}, {"--yes", "--dry-run"}};
    if (!args.positional().empty())
        throw usage_error("takes no positional arguments");
    const bool should_apply = args.has("--yes") && !args.has("--dry-run");
    const auto keys = runtime::read_secret_key(env);
    env.throw_if_errors();
    auto owner = owner_settings(environment_settings());
    owner.statement_timeout = owner.slow = std::chrono::hours(1);

    db::session session{owner};
    const auto [discarded, missing] = discard_lost_secrets(session, keys.expose(), should_apply);

    if (discarded.empty())
        fmt::print("SECRET_KEY matches every stored secret, so there is nothing to discard.\n");
    else
        fmt::print("{}:\n",
            should_apply ? "Discarded" : "SECRET_KEY cannot decrypt these, so they would be discarded");
    for (const auto& secrets : discarded)
        fmt::print("  {}: {}{}\n", secrets.name, secrets.count,
            secrets.effect.empty() ? "" : " (" + secrets.effect + ")");
    if (!missing.empty())
        fmt::print("To enter again:\n  {}\n", fmt::join(missing, "\n  "));
    if (!discarded.empty())
        fmt::print("{} See docs/operations/lost-secret-key.md\n",
            should_apply ? "Now start the daemons."
                         : "Nothing was changed. If the old key is lost for good, run again with --yes.");
    return 0;
}

} // namespace coursegate::ctl
