// `stage rtmp-guard`: the process that media/coursegate-media runs beside the origin's nginx, with the origin's
// settings. It has no database or broker login, and a restart of the daemon does not affect it.
#pragma once

namespace coursegate::stage {

// Exits with 0 when nginx exits, and with an error if it cannot start.
[[noreturn]] void run_rtmp_guard();

} // namespace coursegate::stage
