#include "config.hpp"

namespace coursegate::sandbox {

config read_config(runtime::environment& env)
{
    config out;
    out.runtime = runtime::read_settings(env, "sandbox");
    out.port = static_cast<int>(env.integer(
        "PORT", "port for the simulated services, the control API and the web interface", 1, 65535, 8090));
    out.students = static_cast<int>(
        env.integer("SANDBOX_STUDENTS", "students enrolled in the sample course at start", 0, 100'000, 0));
    out.telegram_log =
        env.text("SANDBOX_TELEGRAM_LOG", "file to which each Bot API request is appended; empty: none", "");
    out.school_file = env.text("SANDBOX_SCHOOL",
        "JSON file with courses and people that replace the sample course; empty: none", "");
    return out;
}

} // namespace coursegate::sandbox
