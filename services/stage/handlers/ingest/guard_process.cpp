#include "handlers/ingest/guard_process.hpp"

#include "handlers/ingest/rtmp_guard.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/runtime/environment.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <functional>
#include <string>

namespace coursegate::stage {
namespace {

namespace asio = boost::asio;

struct guard_settings
{
    std::string host, certificate_file, key_file;
    unsigned short rtmp_port, rtmps_port, health_port, nginx_rtmp_port, nginx_http_port;
};

// The script media/coursegate-media describes these settings, and supplies their defaults.
guard_settings read_guard_settings()
{
    runtime::environment env;
    const auto port = [&](const char* name) {
        return static_cast<unsigned short>(env.integer(name, "a port", 1, 65535));
    };
    guard_settings out{.host = env.text("RTMP_HOST", "an IP address"),
        .certificate_file = env.text("RTMPS_CERTIFICATE", "a PEM file", ""),
        .key_file = env.text("RTMPS_KEY", "a PEM file", ""),
        .rtmp_port = port("RTMP_PORT"),
        .rtmps_port = port("RTMPS_PORT"),
        .health_port = port("RTMP_HEALTH_PORT"),
        .nginx_rtmp_port = port("RTMP_INTERNAL_PORT"),
        .nginx_http_port = port("ORIGIN_PORT")};
    env.throw_if_errors();
    return out;
}

// The guard has no state to save, so it exits without destructors, and the kernel closes its connections.
[[noreturn]] void exit_guard(int status)
{
    log::flush();
    std::_Exit(status);
}

// `setting_names` are the environment variables that the operator should check after a failure.
async::task<void> exit_on_failure(async::task<void> work, const char* setting_names)
try {
    co_await std::move(work);
}
catch (const std::exception& error) {
    log::error("the RTMP guard cannot start", {{"settings", setting_names}, {"error", error.what()}});
    exit_guard(EXIT_FAILURE);
}

async::task<void> accept_encoders(
    rtmp_guard& guard, std::string host, unsigned short port, asio::ssl::context* tls)
{
    const auto ex = co_await async::this_executor();
    asio::ip::tcp::acceptor listener(ex, {asio::ip::make_address(host), port});
    for (;;) {
        auto [error, socket] = co_await listener.async_accept(asio::as_tuple(asio::use_awaitable));
        if (error) // the process may be out of file descriptors
            co_await async::sleep_for(std::chrono::milliseconds(10));
        else
            asio::co_spawn(ex, guard.serve(std::move(socket), tls), asio::detached);
    }
}

async::task<void> accept_tls_encoders(rtmp_guard& guard, const guard_settings& settings)
{
    asio::ssl::context tls(asio::ssl::context::tls_server);
    tls.set_options(asio::ssl::context::no_tlsv1 | asio::ssl::context::no_tlsv1_1);
    tls.use_certificate_chain_file(settings.certificate_file);
    tls.use_private_key_file(settings.key_file, asio::ssl::context::pem);
    co_await accept_encoders(guard, settings.host, settings.rtmps_port, &tls);
}

async::task<http::response> report_ingest_health(const rtmp_guard& guard, http::request&)
{
    const bool is_ready = co_await guard.is_origin_ready();
    co_return http::response::text(is_ready ? 204 : 503, "");
}

} // namespace

void run_rtmp_guard()
{
    log::set_service("rtmp-guard");
    const auto settings = read_guard_settings();
    asio::io_context io(1);
    rtmp_guard guard(io.get_executor(), settings.nginx_rtmp_port, settings.nginx_http_port);

    http::server_settings health_settings;
    health_settings.port = settings.health_port;
    health_settings.set_by = "RTMP_HEALTH_PORT";
    health_settings.access_log = false;
    http::server health(io.get_executor(), health_settings,
        {{"GET", "/ready", std::bind_front(report_ingest_health, std::cref(guard))}});

    // Standard input is a pipe that nginx holds open and never writes to. It becomes readable only when nginx has
    // exited, and the guard then exits too.
    asio::posix::stream_descriptor nginx_pipe(io, STDIN_FILENO);
    nginx_pipe.async_wait(
        asio::posix::descriptor_base::wait_read, [&](const boost::system::error_code&) { io.stop(); });
    const auto start = [&](async::task<void> work, const char* names) {
        asio::co_spawn(io, exit_on_failure(std::move(work), names), asio::detached);
    };
    start(accept_encoders(guard, settings.host, settings.rtmp_port, /*tls=*/nullptr), "RTMP_HOST, RTMP_PORT");
    if (!settings.certificate_file.empty())
        start(accept_tls_encoders(guard, settings), "RTMPS_CERTIFICATE, RTMPS_KEY, RTMPS_PORT");
    start(health.start(), "RTMP_HEALTH_PORT");
    io.run();
    exit_guard(EXIT_SUCCESS);
}

} // namespace coursegate::stage
