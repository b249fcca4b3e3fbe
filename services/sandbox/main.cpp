// sandbox: simulates every outside service for the demo and the tests. Wiring only.
#include "config.hpp"
#include "coursegate/runtime/daemon.hpp"
#include "embedded.hpp"
#include "handlers/control/school_file.hpp"
#include "handlers/routes.hpp"

using namespace coursegate;

int main(int argc, char** argv)
try {
    sandbox::config config;
    runtime::configure(argc, argv, "sandbox",
        "Simulates stepik.org, boomstream.com, play.boomstream.com, api.telegram.org, YooKassa, Stripe, "
        "Crypto Pay\n"
        "and a language model on one HTTP port. Includes a sample course, fault injection, a control API "
        "under\n"
        "/control/, and pages for acting as a student: / to pass lessons, /phone to chat with bots",
        [&config](runtime::environment& env) { config = sandbox::read_config(env); });
    runtime::daemon daemon{config.runtime};

    sandbox::world world{base::system_clock(),
        {sandbox::embedded_file("course/247644.tsv"), sandbox::embedded_file("course/recorded-row.tsv")},
        config.school_file.empty() ? sandbox::school{} : sandbox::read_school(config.school_file)};
    for (int i = 0; i < config.students; ++i)
        world.add_student(*world.classrooms().front(), {});

    sandbox::fault_injector fault_injector{world};
    sandbox::stepik_api stepik_api{world};
    sandbox::boomstream_api boomstream_api{world};
    sandbox::telegram_webhooks telegram_webhooks{daemon.executor(), world, fault_injector.waiting()};
    sandbox::telegram_api telegram_api{world, fault_injector.waiting(), telegram_webhooks};
    if (!config.telegram_log.empty())
        telegram_api.log_requests_to(config.telegram_log);
    sandbox::payment_webhooks payment_webhooks{daemon.executor(), world, fault_injector.waiting()};
    http::server server{daemon.executor(), sandbox::server_settings(config.runtime.admin_host, config.port),
        sandbox::routes(world, fault_injector, stepik_api, boomstream_api, telegram_api, payment_webhooks)};

    // The fault injector stops first, so that calls it keeps waiting on purpose don't hold up the server's stop.
    daemon.start_in_order({server, fault_injector, telegram_webhooks, payment_webhooks});
    return daemon.run();
}
catch (const std::exception& e) {
    return runtime::report_fatal(e);
}
