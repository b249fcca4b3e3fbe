#include "coursegate/testkit/tcp_proxy.hpp"

#include "coursegate/base/url.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/connect.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include <array>
#include <future>
#include <limits>
#include <list>
#include <stdexcept>
#include <thread>

namespace coursegate::testkit {

namespace asio = boost::asio;
using tcp = asio::ip::tcp;

namespace {

constexpr auto never = std::numeric_limits<std::uint64_t>::max();

// "scheme://user:password@host:port/…": where host and port begin and end.
struct authority
{
    std::size_t begin, end;
    std::string host;
    int port;
};

authority find_authority(const std::string& url)
{
    const auto parts = base::split_connection_url(url);
    const auto name = parts.scheme;
    if (name.empty())
        throw std::runtime_error("not a URL");
    authority out;
    out.end = parts.root.size();
    out.begin = out.end - parts.host_and_port.size();
    out.host = parts.host;
    if (!parts.port.empty())
        out.port = std::stoi(std::string(parts.port));
    else
        out.port = name.starts_with("postgres") ? 5432
                   : name == "amqp"             ? 5672
                   : name == "amqps"            ? 5671
                   : name == "https"            ? 443
                                                : 80;
    return out;
}

} // namespace

// All state lives on the loop; other threads post a request and wait for the response.
struct tcp_proxy::impl
{
    struct link : std::enable_shared_from_this<link>
    {
        explicit link(tcp::socket accepted) : client(std::move(accepted)), server(client.get_executor()) {}

        void reset()
        {
            for (auto* socket : {&client, &server}) {
                boost::system::error_code ignored;
                socket->set_option(asio::socket_base::linger(true, 0), ignored); // RST, not FIN
                socket->close(ignored);
            }
        }

        tcp::socket client;
        tcp::socket server;
        bool responses_ended = false; // by half_close()
    };

    impl(std::string upstream_host, int upstream_port)
        : host(std::move(upstream_host)), target_port(upstream_port),
          acceptor(loop, tcp::endpoint(asio::ip::address_v4::loopback(), 0)), flow(loop)
    {
        flow.expires_at(asio::steady_timer::time_point::max());
        listening_port = acceptor.local_endpoint().port();
        asio::co_spawn(loop, run_accept_loop(), asio::detached);
        thread = std::thread([this] { loop.run(); });
    }

    ~impl()
    {
        run_on_loop([this] {
            boost::system::error_code ignored;
            acceptor.close(ignored);
            paused = false;
            flow.cancel();
            reset_connections();
            loop.stop();
            return 0;
        });
        thread.join();
    }

    template <class F>
    auto run_on_loop(F work) -> decltype(work())
    {
        std::promise<decltype(work())> promised;
        asio::post(loop, [&] { promised.set_value(work()); });
        return promised.get_future().get();
    }

    void reset_connections()
    {
        const auto open_links = links; // reset() ends their coroutines, which leave the list
        for (const auto& l : open_links)
            l->reset();
    }

    asio::awaitable<void> run_accept_loop()
    {
        for (;;) {
            boost::system::error_code error;
            tcp::socket client =
                co_await acceptor.async_accept(asio::redirect_error(asio::use_awaitable, error));
            if (error)
                co_return;
            ++accepted;
            auto proxied = std::make_shared<link>(std::move(client));
            if (refusing)
                proxied->reset();
            else
                asio::co_spawn(loop, serve(proxied), asio::detached);
        }
    }

    asio::awaitable<void> serve(std::shared_ptr<link> proxied)
    {
        links.push_back(proxied);
        boost::system::error_code error;
        tcp::resolver resolver(loop);
        const auto found = co_await resolver.async_resolve(
            host, std::to_string(target_port), asio::redirect_error(asio::use_awaitable, error));
        if (!error)
            co_await asio::async_connect(
                proxied->server, found, asio::redirect_error(asio::use_awaitable, error));
        if (error) {
            proxied->reset();
            links.remove(proxied);
            co_return;
        }
        proxied->client.set_option(tcp::no_delay(true), error);
        proxied->server.set_option(tcp::no_delay(true), error);
        asio::co_spawn(loop, forward_bytes(proxied, /*to_server=*/false),
            [this, proxied](std::exception_ptr) { remove_link(proxied); });
        co_await forward_bytes(proxied, /*to_server=*/true);
        remove_link(proxied);
    }

    // A link is removed when both directions have ended.
    void remove_link(const std::shared_ptr<link>& proxied)
    {
        if (!half_closed.remove(proxied))
            half_closed.push_back(proxied);
        else {
            boost::system::error_code ignored;
            proxied->client.close(ignored);
            proxied->server.close(ignored);
            links.remove(proxied);
        }
    }

    asio::awaitable<void> forward_bytes(std::shared_ptr<link> proxied, bool to_server)
    {
        tcp::socket& from = to_server ? proxied->client : proxied->server;
        tcp::socket& destination = to_server ? proxied->server : proxied->client;
        std::uint64_t& total = to_server ? sent : received;
        std::uint64_t& budget = to_server ? sent_until_cut : received_until_cut;
        std::array<char, 16 * 1024> chunk;
        for (;;) {
            boost::system::error_code error;
            auto size = co_await from.async_read_some(
                asio::buffer(chunk), asio::redirect_error(asio::use_awaitable, error));
            if (error) {
                boost::system::error_code ignored;
                if (error == asio::error::eof)
                    destination.shutdown(tcp::socket::shutdown_send, ignored);
                else
                    proxied->reset();
                co_return;
            }
            if (pause_each.count() > 0) {
                asio::steady_timer timer(loop, pause_each);
                co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, error));
            }
            while (paused)
                co_await flow.async_wait(asio::redirect_error(asio::use_awaitable, error));
            if (!to_server && proxied->responses_ended)
                continue; // swallowed: the client has seen the end already
            const bool last = budget != never && size >= budget;
            if (last)
                size = static_cast<std::size_t>(budget);
            if (budget != never)
                budget -= size;
            total += size;
            co_await asio::async_write(destination, asio::buffer(chunk.data(), size),
                asio::redirect_error(asio::use_awaitable, error));
            if (last) {
                budget = never;
                // Give the other side time to read the bytes, because the reset discards unread data.
                asio::steady_timer timer(loop, std::chrono::milliseconds(20));
                co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, error));
                reset_connections();
                co_return;
            }
            if (error) {
                proxied->reset();
                co_return;
            }
        }
    }

    const std::string host;
    const int target_port;
    int listening_port = 0;

    asio::io_context loop;
    tcp::acceptor acceptor;
    asio::steady_timer flow; // cancelled by resume()
    std::list<std::shared_ptr<link>> links;
    std::list<std::shared_ptr<link>> half_closed;
    bool refusing = false;
    bool paused = false;
    std::chrono::milliseconds pause_each{0};
    std::size_t accepted = 0;
    std::uint64_t sent = 0, received = 0;
    std::uint64_t sent_until_cut = never, received_until_cut = never;
    std::thread thread;
};

tcp_proxy::tcp_proxy(std::string host, int port) : impl_(std::make_unique<impl>(std::move(host), port)) {}

tcp_proxy::tcp_proxy(const std::string& url)
    : impl_(std::make_unique<impl>(find_authority(url).host, find_authority(url).port))
{}

tcp_proxy::~tcp_proxy() = default;

int tcp_proxy::port() const
{
    return impl_->listening_port;
}

std::string tcp_proxy::url(const std::string& original) const
{
    const auto position = find_authority(original);
    return original.substr(0, position.begin) + "127.0.0.1:" + std::to_string(port()) +
           original.substr(position.end);
}

void tcp_proxy::reset_connections()
{
    impl_->run_on_loop([this] {
        impl_->reset_connections();
        return 0;
    });
}

void tcp_proxy::set_refusing(bool is_refusing)
{
    impl_->run_on_loop([&] {
        impl_->refusing = is_refusing;
        return 0;
    });
}

void tcp_proxy::pause()
{
    impl_->run_on_loop([this] {
        impl_->paused = true;
        return 0;
    });
}

void tcp_proxy::resume()
{
    impl_->run_on_loop([this] {
        impl_->paused = false;
        impl_->flow.cancel();
        return 0;
    });
}

void tcp_proxy::set_delay(std::chrono::milliseconds each_way)
{
    impl_->run_on_loop([&] {
        impl_->pause_each = each_way;
        return 0;
    });
}

void tcp_proxy::half_close()
{
    impl_->run_on_loop([this] {
        for (const auto& proxied : impl_->links) {
            boost::system::error_code ignored;
            proxied->responses_ended = true;
            proxied->client.shutdown(tcp::socket::shutdown_send, ignored);
        }
        return 0;
    });
}

void tcp_proxy::cut_after_sent(std::uint64_t bytes)
{
    impl_->run_on_loop([&] {
        impl_->sent_until_cut = bytes;
        return 0;
    });
}

void tcp_proxy::cut_after_received(std::uint64_t bytes)
{
    impl_->run_on_loop([&] {
        impl_->received_until_cut = bytes;
        return 0;
    });
}

std::size_t tcp_proxy::open_connections() const
{
    return impl_->run_on_loop([this] { return impl_->links.size(); });
}

std::size_t tcp_proxy::accepted_connections() const
{
    return impl_->run_on_loop([this] { return impl_->accepted; });
}

std::uint64_t tcp_proxy::bytes_sent() const
{
    return impl_->run_on_loop([this] { return impl_->sent; });
}

std::uint64_t tcp_proxy::bytes_received() const
{
    return impl_->run_on_loop([this] { return impl_->received; });
}

} // namespace coursegate::testkit
