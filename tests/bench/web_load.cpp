// An HTTP load generator, on one thread and with little processor time of its own: the server that is measured shares
// the machine with it.
//
//   bench_web_load requests PORT PATH COOKIES CONNECTIONS SECONDS [PER_SECOND]
//       COOKIES is a file with a Cookie header a line, or another header with its name; each request takes the
//       next one. A connection asks again as soon as it has its response. With PER_SECOND requests are due at
//       fixed times instead, and their time counts from then on, whether a connection was free or not.
//   bench_web_load streams PORT PATH TOKEN STREAMS SECONDS
//       Follows that many streams of server-sent events; the time counts from "time" in an event's data.
//   bench_web_load pages PORT PATH COOKIES PAGES SECONDS
//       That many pages which are open and visible, as the site's script keeps them (live_updates.js): a stream each, which
//       reconnects when it breaks, and a reload of PATH when the stream says so and now and then.
//       SIGTERM ends them before their time.
//
// Prints one line of JSON, and ends with 1 when a response was an error or a stream ended.
#include <fmt/format.h>

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

namespace {

using steady = std::chrono::steady_clock;
using milliseconds = std::chrono::duration<double, std::milli>;

constexpr std::chrono::seconds first_response_timeout{30}; // for a first response
volatile std::sig_atomic_t is_stop_requested = 0;

// Less than 0 where nobody listens. `from`: the last byte of 127.0.1.x, one may have 2,000 connections; 0: any.
int try_connection(int port, int from)
{
    const int fd = ::socket(AF_INET, SOCK_STREAM, 0);
    if (from != 0) {
        sockaddr_in local_address{};
        local_address.sin_family = AF_INET;
        local_address.sin_addr.s_addr = htonl(0x7f000100u + static_cast<std::uint32_t>(from));
        ::bind(fd, reinterpret_cast<sockaddr*>(&local_address), sizeof local_address);
    }
    sockaddr_in server{};
    server.sin_family = AF_INET;
    server.sin_port = htons(static_cast<std::uint16_t>(port));
    server.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int yes = 1;
    ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    if (fd >= 0 && ::connect(fd, reinterpret_cast<sockaddr*>(&server), sizeof server) != 0) {
        ::close(fd);
        return -1;
    }
    return fd;
}

int connect_or_exit(int port)
{
    const int fd = try_connection(port, 0);
    if (fd < 0) {
        fmt::print(stderr, "no connection to port {}: {}\n", port, std::strerror(errno));
        std::exit(1);
    }
    return fd;
}

std::vector<std::string> read_lines(const std::string& file)
{
    std::vector<std::string> out;
    std::ifstream in(file);
    for (std::string line; std::getline(in, line);)
        out.push_back(line);
    return out;
}

// The value of a header, of which `name` is the start of the line as the three servers may write it.
std::string_view header_value(std::string_view head, std::string_view name)
{
    const auto same = [](char a, char b) { return std::tolower(a) == std::tolower(b); };
    const auto at = std::search(head.begin(), head.end(), name.begin(), name.end(), same);
    if (at == head.end())
        return {};
    const auto from = static_cast<std::size_t>(at - head.begin()) + name.size();
    return head.substr(from, head.find('\r', from) - from);
}

class latency_stats
{
public:
    void add(milliseconds elapsed) { all_.push_back(static_cast<float>(elapsed.count())); }
    std::size_t count() const { return all_.size(); }
    std::string percentiles_json()
    {
        std::sort(all_.begin(), all_.end());
        const auto at = [&](double share) {
            return all_.empty()
                       ? 0
                       : all_[static_cast<std::size_t>(share * static_cast<double>(all_.size() - 1))];
        };
        return fmt::format(R"("p50": {:.3f}, "p95": {:.3f}, "p99": {:.3f}, "max": {:.3f})", at(0.5), at(0.95),
            at(0.99), at(1));
    }

private:
    std::vector<float> all_;
};

struct connection
{
    int fd = -1;
    steady::time_point due{};
    std::string head{};      // of the response, until it is whole
    std::size_t missing = 0; // bytes of its body
    bool closes = false;     // the server ends the connection with this response
};

class load_generator
{
public:
    load_generator(
        int port, std::string path, const std::string& cookies, std::size_t connections, double per_second)
        : port_(port), path_(std::move(path)), all_(connections), per_second_(per_second)
    {
        cookies_ = read_lines(cookies);
        for (auto& c : all_) {
            send_request(c);
            free_.push_back(&c);
        }
    }

    void run(std::chrono::milliseconds duration)
    {
        began_ = steady::now();
        const auto end = began_ + duration;
        std::vector<epoll_event> ready(all_.size());
        // A short run on a busy machine continues until its first response.
        for (auto now = began_; now < (times_.count() > 0 ? end : end + first_response_timeout);
            now = steady::now())
        {
            send_due_requests(now);
            const auto wait = std::chrono::nanoseconds(
                std::clamp<steady::duration>(next_request_time() - now, {}, std::chrono::milliseconds(100)));
            const timespec timeout{0, static_cast<long>(wait.count())};
            const int count =
                ::epoll_pwait2(epoll_, ready.data(), static_cast<int>(ready.size()), &timeout, nullptr);
            for (int i = 0; i < count; ++i)
                read_response(*static_cast<connection*>(ready[static_cast<std::size_t>(i)].data.ptr));
        }
        const auto elapsed = std::chrono::duration<double>(steady::now() - began_).count();
        fmt::print("{{\"per_second\": {:.1f}, \"failed\": {}, \"bytes\": {}, {}}}\n",
            static_cast<double>(times_.count()) / elapsed, failed_,
            times_.count() > 0 ? bytes_ / times_.count() : 0, times_.percentiles_json());
    }
    bool is_successful() const { return failed_ == 0 && times_.count() > 0; }

private:
    void send_request(connection& client)
    {
        client.fd = connect_or_exit(port_);
        epoll_event event{};
        event.events = EPOLLIN;
        event.data.ptr = &client;
        ::epoll_ctl(epoll_, EPOLL_CTL_ADD, client.fd, &event);
    }

    steady::time_point next_request_time() const
    {
        return per_second_ > 0
                   ? began_ + std::chrono::duration_cast<steady::duration>(
                                  std::chrono::duration<double>(static_cast<double>(sent_) / per_second_))
                   : steady::time_point::max();
    }

    void send_due_requests(steady::time_point now)
    {
        while (!free_.empty() && (per_second_ == 0 || next_request_time() <= now)) {
            auto& client = *free_.front();
            free_.pop_front();
            client.due = per_second_ > 0 ? next_request_time() : now;
            const auto& by = cookies_[sent_++ % cookies_.size()];
            const auto request = fmt::format("GET {} HTTP/1.1\r\nHost: 127.0.0.1:{}\r\n{}{}\r\n\r\n", path_,
                port_, by.find(": ") == by.npos ? "Cookie: " : "", by);
            if (::send(client.fd, request.data(), request.size(), MSG_NOSIGNAL) !=
                static_cast<ssize_t>(request.size()))
                ++failed_;
        }
    }

    void read_response(connection& client)
    {
        const auto bytes_read = ::recv(client.fd, buffer_.data(), buffer_.size(), 0);
        std::string_view bytes(buffer_.data(), static_cast<std::size_t>(std::max<ssize_t>(bytes_read, 0)));
        if (bytes.empty()) { // in the middle of a response, or while it was asked for one
            ++failed_;
            return finish_request(client, true);
        }
        bytes_ += bytes.size();
        if (client.missing == 0) {
            client.head += bytes;
            const auto blank = client.head.find("\r\n\r\n");
            if (blank == client.head.npos)
                return;
            const std::string_view head(client.head.data(), blank + 2);
            failed_ += head[9] == '2' || head[9] == '3' ? 0 : 1;
            client.closes = header_value(head, "\r\nConnection: ") == "close";
            const auto length = header_value(head, "\r\nContent-Length: ");
            client.missing =
                std::strtoul(std::string(length).c_str(), nullptr, 10) - (client.head.size() - blank - 4);
        }
        else
            client.missing -= bytes.size();
        if (client.missing == 0)
            finish_request(client, client.closes);
    }

    void finish_request(connection& client, bool closes)
    {
        times_.add(steady::now() - client.due);
        client.head.clear();
        client.missing = 0;
        if (closes) {
            ::close(client.fd);
            send_request(client);
        }
        free_.push_back(&client);
    }

    int port_;
    std::string path_;
    std::vector<std::string> cookies_;
    std::vector<connection> all_;
    std::deque<connection*> free_;
    double per_second_;
    int epoll_ = ::epoll_create1(0);
    std::vector<char> buffer_ = std::vector<char>(1 << 18);
    steady::time_point began_{};
    std::size_t sent_ = 0;
    std::size_t failed_ = 0;
    std::size_t bytes_ = 0;
    latency_stats times_;
};

// "2026-01-02T03:09:05.400000Z" as the time of its day.
milliseconds parse_time_of_day(std::string_view text)
{
    const auto number = [&](std::size_t at, std::size_t digits) {
        int out = 0;
        for (const char c : text.substr(at, digits))
            out = out * 10 + (c - '0');
        return out;
    };
    return milliseconds(
        (number(11, 2) * 60 + number(14, 2)) * 60'000.0 + number(17, 2) * 1000.0 + number(20, 3));
}

int measure_event_stream_latency(int port, const std::string& path, const std::string& token,
    std::size_t count, std::chrono::milliseconds duration)
{
    constexpr std::string_view mark = "\"time\":\"";
    constexpr std::size_t mark_length = mark.size() + 27;
    constexpr milliseconds a_day = std::chrono::hours(24);
    struct stream
    {
        int fd;
        std::size_t events = 0;
        std::string rest{}; // what may be the beginning of the next mark
    };
    std::vector<stream> all;
    all.reserve(count);
    const int epoll = ::epoll_create1(0);
    const auto request =
        fmt::format("GET {} HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer {}\r\n\r\n", path, token);
    for (std::size_t i = 0; i < count; ++i) {
        auto& subscriber = all.emplace_back(stream{connect_or_exit(port)});
        epoll_event event{};
        event.events = EPOLLIN;
        event.data.ptr = &subscriber;
        ::epoll_ctl(epoll, EPOLL_CTL_ADD, subscriber.fd, &event);
        if (::send(subscriber.fd, request.data(), request.size(), MSG_NOSIGNAL) < 0)
            return 1;
    }
    latency_stats times;
    std::size_t ended = 0;
    std::vector<char> buffer(1 << 18);
    std::vector<epoll_event> ready(count);
    const auto end = steady::now() + duration;
    while (steady::now() < end) {
        const int woken = ::epoll_wait(epoll, ready.data(), static_cast<int>(count), 100);
        for (int i = 0; i < woken; ++i) {
            auto& subscriber = *static_cast<stream*>(ready[static_cast<std::size_t>(i)].data.ptr);
            const auto bytes_read = ::recv(subscriber.fd, buffer.data(), buffer.size(), 0);
            if (bytes_read <= 0) {
                ++ended;
                ::close(subscriber.fd);
                continue;
            }
            const milliseconds now =
                std::chrono::system_clock::now().time_since_epoch() % std::chrono::hours(24);
            subscriber.rest.append(buffer.data(), static_cast<std::size_t>(bytes_read));
            std::size_t offset = 0;
            for (std::size_t found; (found = subscriber.rest.find(mark, offset)) != subscriber.rest.npos &&
                                    found + mark_length <= subscriber.rest.size();
                offset = found + mark_length)
            {
                const auto elapsed =
                    now -
                    parse_time_of_day(std::string_view(subscriber.rest).substr(found + mark.size(), 27));
                times.add(elapsed < milliseconds(0) ? elapsed + a_day : elapsed);
                ++subscriber.events;
            }
            subscriber.rest.erase(
                0, std::max(offset, subscriber.rest.size() - std::min(subscriber.rest.size(), mark_length)));
        }
    }
    const auto [min_it, max_it] = std::minmax_element(
        all.begin(), all.end(), [](const stream& a, const stream& b) { return a.events < b.events; });
    fmt::print("{{\"fewest\": {}, \"most\": {}, \"ended\": {}, {}}}\n", min_it->events, max_it->events, ended,
        times.percentiles_json());
    return ended == 0 ? 0 : 1;
}

class dashboard_clients
{
public:
    dashboard_clients(int port, std::string path, const std::string& cookies, std::size_t count)
        : port_(port), path_(std::move(path)), all_(count)
    {
        const auto known = read_lines(cookies);
        const auto now = steady::now();
        for (std::size_t i = 0; i < count; ++i) {
            all_[i].cookie = known[i % known.size()];
            // They don't come at once, and not in order.
            all_[i].reconnect_at = now + random_delay(milliseconds(3.0 * static_cast<double>(count)));
        }
    }

    void run(std::chrono::milliseconds duration)
    {
        const auto end = steady::now() + duration;
        std::vector<epoll_event> ready(1024);
        std::signal(SIGTERM, [](int) { is_stop_requested = 1; });
        for (auto now = steady::now(); now < end && is_stop_requested == 0; now = steady::now()) {
            for (std::size_t i = 0; i < all_.size(); ++i)
                run_due_requests(i, now);
            const int count = ::epoll_wait(epoll_, ready.data(), static_cast<int>(ready.size()), 20);
            for (int n = 0; n < count; ++n) {
                const auto id = ready[static_cast<std::size_t>(n)].data.u64;
                id % 2 == 0 ? read_event_stream(all_[id / 2]) : read_refresh_response(all_[id / 2]);
            }
        }
        const auto live =
            std::count_if(all_.begin(), all_.end(), [](const page& p) { return p.stream >= 0; });
        fmt::print("{{\"live\": {}, \"broken\": {}, \"looks\": {}, \"failed\": {}, {}}}\n", live, broken_,
            refreshes_.count(), failed_, refreshes_.percentiles_json());
    }

private:
    struct page
    {
        std::string cookie{};
        int stream = -1;
        int refresh_fd = -1;
        steady::time_point reconnect_at{}; // when the stream is opened again
        steady::time_point next{};         // the next periodic refresh
        steady::time_point requested_at = steady::now();
        std::string response{}; // its beginning
    };

    static steady::duration random_delay(milliseconds all)
    {
        return std::chrono::duration_cast<steady::duration>(all * (std::rand() / (RAND_MAX + 1.0)));
    }

    int send_request(std::size_t i, const std::string& target, const char* extra_headers, std::uint64_t id)
    {
        const int fd = try_connection(port_, 1 + static_cast<int>(i % 100));
        if (fd < 0)
            return fd;
        const auto request = fmt::format("GET {} HTTP/1.1\r\nHost: 127.0.0.1\r\nCookie: {}\r\n{}\r\n", target,
            all_[i].cookie, extra_headers);
        ::send(fd, request.data(), request.size(), MSG_NOSIGNAL);
        epoll_event watch{};
        watch.events = EPOLLIN;
        watch.data.u64 = id;
        ::epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &watch);
        return fd;
    }

    void run_due_requests(std::size_t i, steady::time_point now)
    {
        auto& open_page = all_[i];
        if (open_page.stream < 0 && now >= open_page.reconnect_at) {
            const auto age = std::chrono::ceil<std::chrono::seconds>(now - open_page.requested_at).count();
            open_page.stream =
                send_request(i, fmt::format("/dashboard/updates?age={}", std::max<long>(1, age)), "", 2 * i);
            if (open_page.stream < 0)
                open_page.reconnect_at = now + random_delay(spread_);
            else if (open_page.next == steady::time_point{})
                open_page.next = now + std::chrono::seconds(15);
        }
        if (open_page.stream >= 0 && open_page.refresh_fd < 0 && now >= open_page.next) {
            open_page.refresh_fd = send_request(i, path_, "Connection: close\r\n", 2 * i + 1);
            open_page.requested_at = now;
            open_page.next =
                now + std::chrono::duration_cast<steady::duration>(std::chrono::seconds(15) + 3 * spread_);
        }
    }

    void read_event_stream(page& open_page)
    {
        const auto bytes_read = ::recv(open_page.stream, buffer_.data(), buffer_.size(), 0);
        const std::string_view bytes(
            buffer_.data(), static_cast<std::size_t>(std::max<ssize_t>(bytes_read, 0)));
        const bool is_refused = bytes.starts_with("HTTP/") && !bytes.starts_with("HTTP/1.1 200");
        if (bytes.empty() || is_refused) {
            ++broken_;
            ::close(open_page.stream);
            open_page.stream = -1;
            open_page.reconnect_at = steady::now() + random_delay(spread_);
            return;
        }
        if (const auto at = bytes.rfind("retry: "); at != bytes.npos)
            spread_ = milliseconds(std::atoi(bytes.data() + at + 7)); // an event ends with a line
        if (bytes.find("event: changed") != bytes.npos)
            open_page.next = steady::now();
    }

    void read_refresh_response(page& open_page)
    {
        const auto bytes_read = ::recv(open_page.refresh_fd, buffer_.data(), buffer_.size(), 0);
        if (bytes_read > 0) {
            if (open_page.response.size() < 12)
                open_page.response.append(
                    buffer_.data(), static_cast<std::size_t>(std::min<ssize_t>(bytes_read, 12)));
            return;
        }
        if (open_page.response.starts_with("HTTP/1.1 200"))
            refreshes_.add(steady::now() - open_page.requested_at);
        else
            ++failed_;
        open_page.response.clear();
        ::close(open_page.refresh_fd);
        open_page.refresh_fd = -1;
    }

    int port_;
    std::string path_;
    std::vector<page> all_;
    milliseconds spread_{1000};
    int epoll_ = ::epoll_create1(0);
    std::vector<char> buffer_ = std::vector<char>(1 << 18);
    std::size_t broken_ = 0;
    std::size_t failed_ = 0;
    latency_stats refreshes_;
};

} // namespace

int main(int argc, char** argv)
{
    const std::vector<std::string> args(argv + 1, argv + argc);
    if (args.size() < 6)
        return 2;
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
    const int port = std::atoi(args[1].c_str());
    const auto count = std::stoul(args[4]);
    const std::chrono::milliseconds duration(std::lround(1000 * std::stod(args[5])));
    if (args[0] == "streams")
        return measure_event_stream_latency(port, args[2], args[3], count, duration);
    if (args[0] == "pages") {
        dashboard_clients(port, args[2], args[3], count).run(duration);
        return 0;
    }
    load_generator load(port, args[2], args[3], count, args.size() > 6 ? std::stod(args[6]) : 0);
    load.run(duration);
    return load.is_successful() ? 0 : 1;
}
