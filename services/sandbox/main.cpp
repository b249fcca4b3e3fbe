#include "config.hpp"
#include "coursegate/runtime/daemon.hpp"
#include "embedded.hpp"
#include "handlers/control/school_file.hpp"
#include "handlers/routes.hpp"

using namespace coursegate;

int main(int argc, char** argv)
try {
    sandbox::config cfg;
    runtime::configure(argc, argv, "sandbox",
        "Simulates stepik.org, boomstream.com, play.boomstream.com, api.telegram.org, YooKassa, Stripe, "
        "Crypto Pay\n"
        "and a language model on one HTTP port. Includes a sample course, fault injection, a control API "
        "under\n"
        "/control/, and pages for acting as a student: / to pass lessons, /phone to chat with bots",
        [&cfg](runtime::environment& env) { cfg = sandbox::read_config(env); });
    runtime::daemon daemon{cfg.runtime};

    sandbox::world world{base::system_clock(),
        {sandbox::embedded_file("course/247644.tsv"), sandbox::embedded_file("course/recorded-row.tsv")},
        cfg.school_file.empty() ? sandbox::school{} : sandbox::read_school(cfg.school_file)};
    for (int i = 0; i < cfg.students; ++i)
        world.add_student(*world.classrooms().front(), {});

    sandbox::fault_injector stage{world};
    sandbox::stepik_api stepik{world};
    sandbox::boomstream_api boomstream{world};
    sandbox::telegram_webhooks webhooks{daemon.executor(), world, stage.waiting()};
    sandbox::telegram_api telegram{world, stage.waiting(), webhooks};
    if (!cfg.telegram_log.empty())
        telegram.log_requests_to(cfg.telegram_log);
    sandbox::payment_webhooks payment_hooks{daemon.executor(), world, stage.waiting()};
    http::server server{daemon.executor(), sandbox::server_settings(cfg.runtime.admin_host, cfg.port),
        sandbox::routes(world, stage, stepik, boomstream, telegram, payment_hooks)};

    // The fault injector stops first, so that calls it keeps waiting on purpose don't hold up the server's stop.
    daemon.start_in_order({server, stage, webhooks, payment_hooks});
    return daemon.run();
}
catch (const std::exception& e) {
    return runtime::report_fatal(e);
}
