// A scripted SMTP server on a loopback socket. Serves one connection at a time.
#pragma once

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>

#include <atomic>
#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace coursegate::testkit {

class mail_server
{
public:
    // Replies that replace the usual replies, by a command's first word; an empty reply closes the connection. The key
    // "text" sets the reply to the email itself.
    using replies = std::map<std::string, std::string>;

    // One set of replies for each connection; later connections get the usual replies.
    explicit mail_server(std::vector<replies> all = {})
        : replies_(std::move(all)), acceptor_(context_, tcp::endpoint(tcp::v4(), 0)),
          port_(acceptor_.local_endpoint().port()), thread_([this] { serve(); })
    {}
    ~mail_server()
    {
        stopping_ = true;
        tcp::socket last(context_); // wakes the thread that waits in accept()
        boost::system::error_code gone;
        last.connect({boost::asio::ip::address_v4::loopback(), port_}, gone);
        thread_.join();
    }

    std::string url() const { return "smtp://127.0.0.1:" + std::to_string(port_) + "/site.example.org"; }

    // The emails in order of arrival, including those that were not accepted.
    std::vector<std::string> emails() const
    {
        const std::lock_guard lock(mutex_);
        return emails_;
    }

    // Every line that was no part of an email, in order of arrival.
    std::vector<std::string> commands() const
    {
        const std::lock_guard lock(mutex_);
        return commands_;
    }

private:
    using tcp = boost::asio::ip::tcp;

    void serve()
    {
        for (std::size_t ordinal = 0; !stopping_; ++ordinal) {
            boost::system::error_code gone;
            auto socket = acceptor_.accept(gone);
            if (gone || stopping_)
                return;
            run_smtp_session(socket, ordinal < replies_.size() ? replies_[ordinal] : replies{});
        }
    }

    static std::string reply_to_command(const std::string& command, const replies& overrides)
    {
        static const replies usual{{"greeting", "220 here"}, {"DATA", "354 go on"}, {"QUIT", "221 bye"}};
        for (const auto* all : {&overrides, &usual})
            if (const auto found = all->find(command); found != all->end())
                return found->second;
        return "250 fine";
    }

    void run_smtp_session(tcp::socket& socket, const replies& overrides)
    {
        boost::system::error_code gone;
        std::string read, email;
        std::string command = "greeting";
        while (true) {
            const auto text = reply_to_command(command, overrides);
            if (text.empty())
                return;
            boost::asio::write(socket, boost::asio::buffer(text + "\r\n"), gone);
            const bool in_text = text.starts_with("354");
            while (!gone) {
                const auto size =
                    boost::asio::read_until(socket, boost::asio::dynamic_buffer(read), "\r\n", gone);
                if (gone)
                    break;
                const auto line = read.substr(0, size - 2);
                read.erase(0, size);
                command = in_text ? "text" : line.substr(0, line.find(' '));
                if (!in_text) {
                    const std::lock_guard lock(mutex_);
                    commands_.push_back(line);
                }
                if (!in_text || line == ".")
                    break;
                email += line + "\n";
            }
            if (gone)
                return;
            if (in_text) {
                const std::lock_guard lock(mutex_);
                emails_.push_back(std::exchange(email, {}));
            }
        }
    }

    std::vector<replies> replies_;
    std::atomic<bool> stopping_{false};
    mutable std::mutex mutex_;
    std::vector<std::string> emails_;
    std::vector<std::string> commands_;
    boost::asio::io_context context_;
    tcp::acceptor acceptor_;
    unsigned short port_;
    std::thread thread_;
};

} // namespace coursegate::testkit
