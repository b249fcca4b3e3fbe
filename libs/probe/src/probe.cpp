#include "coursegate/probe/probe.hpp"

#include "boomstream_checks.hpp"
#include "stepik_checks.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::probe {
namespace {

async::task<void> run_until_interrupted(session& current, char service, async::task<void> checks)
{
    try {
        current.stop_if_cancelled();
        co_await std::move(checks);
    }
    catch (const interruption& interrupted) {
        current.record_interruption(service, interrupted);
    }
}

} // namespace

async::task<result> run(settings options)
{
    const auto ex = co_await async::this_executor();
    session current{ex, std::move(options)};
    if (!current.configuration.ask)
        current.skip_assumptions({"S2", "S6", "S7", "S8", "S13", "B9"},
            "Requires a manual test: run coursegate-ctl probe --person.");

    stepik_checks at_stepik{ex, current};
    co_await run_until_interrupted(current, 'S', at_stepik.run());
    if (current.was_rate_limited())
        current.record_verdict("S4", verdict::fails, "Stepik responded with HTTP 429.");

    boomstream_checks at_boomstream{current};
    co_await run_until_interrupted(current, 'B', at_boomstream.run());
    co_await at_boomstream.clean_up();
    co_return current.finish();
}

std::string with_player_status(const std::string& report, std::string_view player_status, bool is_audible)
{
    auto out = nlohmann::ordered_json::parse(report);
    out["player_status"] = out["playback_heard"] = nullptr;
    if (!player_status.empty()) {
        out["player_status"] = player_status;
        out["playback_heard"] = is_audible;
    }
    return out.dump(2) + "\n";
}

} // namespace coursegate::probe
