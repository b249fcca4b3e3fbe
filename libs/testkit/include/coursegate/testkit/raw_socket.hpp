// Raw ends of a connection: a peer that sends exactly the given bytes, and a server that responds from a script.
#pragma once

#include "coursegate/async/task.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace coursegate::testkit::wire {

namespace asio = boost::asio;
using tcp = asio::ip::tcp;

struct reply
{
    int status = 0;
    std::string head;
    std::map<std::string, std::string> headers; // names in lower case
    std::string body;
    bool is_truncated = false; // the connection ended before the reply was whole
};

class peer
{
public:
    explicit peer(tcp::socket connected) : socket(std::move(connected)) {}

    // False when the other side is gone.
    async::task<bool> send(std::string text)
    {
        boost::system::error_code ec;
        co_await asio::async_write(socket, asio::buffer(text), asio::redirect_error(asio::use_awaitable, ec));
        co_return !ec;
    }

    // Reads up to and including `mark`, or until the connection ends.
    async::task<std::string> read_until(std::string mark)
    {
        bool is_open = true;
        while (is_open && !buffer_.contains(mark))
            is_open = co_await read_more();
        co_return take(is_open ? buffer_.find(mark) + mark.size() : buffer_.size());
    }

    async::task<std::string> read_bytes(std::size_t count)
    {
        bool is_open = true;
        while (is_open && buffer_.size() < count)
            is_open = co_await read_more();
        co_return take(std::min(count, buffer_.size()));
    }

    async::task<std::string> read_all()
    {
        bool is_open = true;
        while (is_open)
            is_open = co_await read_more();
        co_return take(buffer_.size());
    }

    async::task<reply> read_reply(bool to_head = false)
    {
        reply out;
        out.head = co_await read_until("\r\n\r\n");
        if (out.head.size() < 12) {
            out.is_truncated = true;
            co_return out;
        }
        out.status = std::stoi(out.head.substr(9, 3));
        for (std::size_t at = out.head.find("\r\n") + 2; at < out.head.size();) {
            const auto end = out.head.find("\r\n", at);
            const auto colon = out.head.find(": ", at);
            if (colon < end) {
                auto name = out.head.substr(at, colon - at);
                std::transform(name.begin(), name.end(), name.begin(), ::tolower);
                out.headers[name] = out.head.substr(colon + 2, end - colon - 2);
            }
            at = end + 2;
        }
        if (to_head)
            co_return out;
        if (out.headers.count("content-length")) {
            const auto size = std::stoul(out.headers["content-length"]);
            out.body = co_await read_bytes(size);
            out.is_truncated = out.body.size() < size;
        }
        else if (out.headers.count("transfer-encoding"))
            for (;;) {
                const auto line = co_await read_until("\r\n");
                if (line.size() < 3) {
                    out.is_truncated = true;
                    break;
                }
                const auto size = std::stoul(line, nullptr, 16);
                out.body += co_await read_bytes(size);
                co_await read_bytes(2);
                if (size == 0)
                    break;
            }
        co_return out;
    }

    async::task<bool> read_more()
    {
        if (has_ended_)
            co_return false;
        char space[16 * 1024];
        boost::system::error_code ec;
        const auto count = co_await socket.async_read_some(
            asio::buffer(space), asio::redirect_error(asio::use_awaitable, ec));
        buffer_.append(space, count);
        was_reset = was_reset || ec == asio::error::connection_reset;
        has_ended_ = static_cast<bool>(ec);
        co_return !ec;
    }

    void reset() // aborts the connection: RST instead of FIN
    {
        boost::system::error_code ignored;
        socket.set_option(asio::socket_base::linger(true, 0), ignored);
        socket.close(ignored);
    }

    tcp::socket socket;
    bool was_reset = false;

private:
    std::string take(std::size_t count)
    {
        auto out = buffer_.substr(0, count);
        buffer_.erase(0, count);
        return out;
    }

    std::string buffer_;
    bool has_ended_ = false;
};

inline async::task<std::shared_ptr<peer>> dial(int port)
{
    const auto ex = co_await asio::this_coro::executor;
    tcp::socket socket(ex);
    const tcp::endpoint endpoint(asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(port));
    co_await socket.async_connect(endpoint, asio::use_awaitable);
    co_return std::make_shared<peer>(std::move(socket));
}

// Runs `script` on each connection, telling it the connection's number (from 1); closes the connection after
// it.
class scripted_server
{
public:
    using script = std::function<async::task<void>(peer&, int)>;

    scripted_server(async::executor ex, script behavior)
        : state_(std::make_shared<state>(ex, std::move(behavior)))
    {
        asio::co_spawn(ex, run_accept_loop(state_), asio::detached);
    }
    scripted_server(asio::io_context& loop, script behavior)
        : scripted_server(loop.get_executor(), std::move(behavior))
    {}
    ~scripted_server()
    {
        boost::system::error_code ignored;
        state_->acceptor.close(ignored);
        for (auto& p : state_->open)
            if (const auto known = p.lock())
                known->socket.close(ignored);
    }

    int port() const { return state_->acceptor.local_endpoint().port(); }
    int accepted() const { return state_->accepted; }
    std::string url(const std::string& target = "/") const
    {
        return fmt::format("http://127.0.0.1:{}{}", port(), target);
    }

private:
    struct state
    {
        state(const async::executor& ex, script behavior)
            : acceptor(ex, tcp::endpoint(asio::ip::address_v4::loopback(), 0)), play(std::move(behavior))
        {}
        tcp::acceptor acceptor;
        script play;
        int accepted = 0;
        std::vector<std::weak_ptr<peer>> open;
    };

    static async::task<void> serve(std::shared_ptr<state> server, std::shared_ptr<peer> client, int number)
    {
        co_await server->play(*client, number);
        boost::system::error_code ignored;
        client->socket.close(ignored);
    }

    static async::task<void> run_accept_loop(std::shared_ptr<state> server)
    {
        for (;;) {
            boost::system::error_code ec;
            auto socket =
                co_await server->acceptor.async_accept(asio::redirect_error(asio::use_awaitable, ec));
            if (ec)
                co_return;
            const auto client = std::make_shared<peer>(std::move(socket));
            server->open.push_back(client);
            asio::co_spawn(
                server->acceptor.get_executor(), serve(server, client, ++server->accepted), asio::detached);
        }
    }

    std::shared_ptr<state> state_;
};

// A port nobody listens on (any more).
inline int closed_port(asio::io_context& loop)
{
    tcp::acceptor a(loop, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    return a.local_endpoint().port();
}

} // namespace coursegate::testkit::wire
