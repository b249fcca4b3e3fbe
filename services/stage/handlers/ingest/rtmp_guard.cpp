#include "handlers/ingest/rtmp_guard.hpp"

#include "coursegate/http/address_networks.hpp"

#include <boost/asio/experimental/awaitable_operators.hpp>

#include <array>
#include <chrono>
#include <limits>
#include <utility>
#include <variant>
#include <vector>

namespace coursegate::stage {
namespace {

using namespace std::chrono_literals;
using boost::asio::experimental::awaitable_operators::operator||;

constexpr auto preamble_timeout = 10s;
constexpr auto key_check_timeout = 20s; // long enough for a restart of stage

async::task<bool> succeeds(async::task<void> work)
try {
    co_await std::move(work);
    co_return true;
}
catch (const std::exception&) {
    co_return false;
}

// Throws rtmp_error if `work` fails, or is cancelled by the eviction or the timeout.
async::task<void> run_bounded(async::task<void> work, async::signal& evicted, std::chrono::seconds timeout)
{
    const auto first = co_await (succeeds(std::move(work)) || evicted.wait_for(timeout));
    if (first.index() != 0 || !std::get<0>(first))
        throw rtmp_error("the connection is closed");
}

async::task<void> read_preamble(rtmp_socket& encoder, boost::asio::ssl::context* tls, rtmp_preamble& preamble)
{
    if (tls != nullptr)
        co_await encoder.accept_tls(*tls);
    co_await encoder.write(rtmp_handshake_response(co_await encoder.read(1 + rtmp_handshake_packet_bytes)));
    co_await encoder.read(rtmp_handshake_packet_bytes);
    std::array<char, 1024> buffer{};
    while (!preamble.key())
        co_await encoder.write(preamble.respond_to(co_await encoder.read_some(buffer)));
}

// Later chunk headers refer to earlier ones, so nginx gets the encoder's own bytes. Its responses to the commands that
// the guard has answered are dropped.
async::task<void> replay_preamble(const rtmp_preamble& preamble, rtmp_socket& encoder, rtmp_socket& origin)
{
    co_await origin.write(preamble.received());
    rtmp_reader responses;
    std::array<char, 1024> buffer{};
    for (int i = 0; i < preamble.answered_commands(); ++i)
        while (!responses.next_command())
            responses.append(co_await origin.read_some(buffer));
    co_await encoder.write(responses.unread());
}

// Ends only when `from` closes. Write errors are ignored, because bytes that `to` sent before it closed may still have
// to be relayed in the other direction.
async::task<void> copy_bytes(rtmp_socket& from, rtmp_socket& to)
{
    std::vector<char> buffer(65'536);
    for (;;)
        co_await succeeds(to.write(co_await from.read_some(buffer)));
}

async::task<void> relay_video(rtmp_socket& encoder, rtmp_socket& origin)
{
    co_await succeeds(copy_bytes(encoder, origin));
    origin.finish_writing();
    co_await async::sleep_for(10s); // nginx closes as soon as it has read the last frames
}

// nginx closes the connection of a silent encoder.
async::task<void> relay_both_ways(rtmp_socket& encoder, rtmp_socket& origin)
{
    co_await (succeeds(relay_video(encoder, origin)) || succeeds(copy_bytes(origin, encoder)));
}

http::client_settings key_check_settings()
{
    http::client_settings out;
    out.circuit_after = std::numeric_limits<int>::max(); // encoders reconnect at once after a crash
    out.proxies.emplace();                               // no outbound proxy
    return out;
}

} // namespace

rtmp_guard::rtmp_guard(const async::executor& ex, unsigned short rtmp_port, unsigned short http_port)
    : rtmp_port_(rtmp_port),
      key_check_url_("http://127.0.0.1:" + std::to_string(http_port) + "/hooks/check-key"),
      http_(ex, key_check_settings()), key_checks_(ex, 1)
{}

async::task<void> rtmp_guard::serve(boost::asio::ip::tcp::socket socket, boost::asio::ssl::context* tls)
{
    const auto ex = socket.get_executor();
    const auto network = http::networks_of(socket.remote_endpoint().address().to_string()).back().name;
    socket.set_option(boost::asio::ip::tcp::no_delay(true));
    rtmp_socket encoder(std::move(socket));
    async::signal evicted(ex);
    const auto evict = [&evicted] { evicted.set(); };

    auto slot = anonymous_.take(network, evict);
    rtmp_preamble preamble;
    co_await run_bounded(read_preamble(encoder, tls, preamble), evicted, preamble_timeout);
    const auto& key = preamble.key().value();
    co_await run_bounded(require_valid_key(key, network), evicted, key_check_timeout);

    slot = admitted_.take(base::to_string(key.show_id), evict);
    rtmp_socket origin{boost::asio::ip::tcp::socket(ex)};
    co_await run_bounded(origin.connect_to_origin(rtmp_port_), evicted, preamble_timeout);
    co_await run_bounded(replay_preamble(preamble, encoder, origin), evicted, preamble_timeout);
    co_await run_bounded(relay_both_ways(encoder, origin), evicted, std::chrono::years(1));
}

std::shared_ptr<async::semaphore> rtmp_guard::key_checks_of(
    const std::string& network, const async::executor& ex)
{
    if (auto existing = key_checks_by_network_[network].lock())
        return existing;
    std::erase_if(key_checks_by_network_, [](const auto& entry) { return entry.second.expired(); });
    auto created = std::make_shared<async::semaphore>(ex, 1);
    key_checks_by_network_[network] = created;
    return created;
}

// Checks run one at a time and with a pause, so guessed keys take only a part of one of stage's database connections.
// Each client network queues one check at a time, so an encoder does not wait behind all guesses of an attacker.
async::task<void> rtmp_guard::require_valid_key(const offered_key& key, const std::string& network)
{
    const auto own_checks = key_checks_of(network, co_await async::this_executor());
    const auto network_turn = co_await own_checks->acquire();
    const auto turn = co_await key_checks_.acquire();
    co_await async::sleep_for(3ms);
    http::client_request request;
    request.destination = http::destination::internal;
    request.method = "POST";
    request.url = key_check_url_;
    request.body = base::to_string(key.show_id) + "?key=" + key.secret;
    request.deadline = key_check_timeout;
    request.idempotent = true;
    request.retries = 1; // the kept connection may have died with nginx's worker
    const auto response = co_await http_.send(std::move(request));
    if (!response || response->status != 200)
        throw rtmp_error("the stream key is not accepted");
}

async::task<bool> rtmp_guard::is_origin_ready() const
{
    const auto ex = co_await async::this_executor();
    rtmp_socket origin{boost::asio::ip::tcp::socket(ex)};
    async::signal never(ex);
    co_return co_await succeeds(run_bounded(origin.connect_to_origin(rtmp_port_), never, 2s));
}

} // namespace coursegate::stage
