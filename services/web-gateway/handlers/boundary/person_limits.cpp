#include "handlers/boundary/person_limits.hpp"

#include "coursegate/http/network.hpp"

#include <algorithm>
#include <chrono>
#include <list>
#include <stdexcept>
#include <unordered_map>

namespace coursegate::web_gateway {
namespace {

using clock = std::chrono::steady_clock;

constexpr std::size_t most_streams = 10;
// live_pages tells a replaced page through the page's own stream. Other streams are cut off after this grace
// period.
constexpr std::chrono::seconds to_say_so{1};

fair_queue::limits each(
    std::size_t of_one, std::size_t at_once, std::size_t waiting, std::chrono::seconds patience)
{
    fair_queue::limits out;
    out.of_one = of_one;
    out.at_once = at_once;
    out.waiting = waiting;
    out.patience = patience;
    return out;
}

bool is_event_stream(const http::response& r)
{
    return r.headers.get("Content-Type").value_or("").starts_with("text/event-stream");
}

} // namespace

std::string caller_network(const http::request& request)
{
    return http::networks_of(request.remote_address).back().name;
}

struct person_limits::followed
{
    struct seat
    {
        seat(std::shared_ptr<followed> in, std::string whose) : all(std::move(in)), name(std::move(whose))
        {
            auto& others = all->seats[name];
            const auto staying = [](const seat* s) { return s->until == clock::time_point::max(); };
            if (static_cast<std::size_t>(std::count_if(others.begin(), others.end(), staying)) >=
                most_streams)
                (*std::find_if(others.begin(), others.end(), staying))->until = clock::now() + to_say_so;
            others.push_back(this);
        }
        ~seat()
        {
            const auto at = all->seats.find(name);
            at->second.remove(this);
            if (at->second.empty())
                all->seats.erase(at);
        }
        seat(const seat&) = delete;

        bool is_over() const { return clock::now() >= until; }

        std::shared_ptr<followed> all;
        std::string name;
        clock::time_point until = clock::time_point::max();
    };

    class writer final : public http::stream_writer
    {
    public:
        writer(http::stream_writer& to, const seat& mine) : to_(to), mine_(mine) {}

        async::task<bool> write(std::string_view bytes) override
        {
            if (mine_.is_over())
                co_return false;
            co_return co_await to_.write(bytes);
        }
        bool is_open() const override { return !mine_.is_over() && to_.is_open(); }

    private:
        http::stream_writer& to_;
        const seat& mine_;
    };

    std::unordered_map<std::string, std::list<seat*>> seats; // per name, the oldest first
};

person_limits::person_limits()
    : looks_back(each(1, 0, 20'000, std::chrono::minutes(10))),
      tries(each(2, 0, 2000, sign_in_pace::longest)), key_lookups(each(2, 0, 2000, std::chrono::seconds(10))),
      requests_(each(2, 0, 100, std::chrono::seconds(20))),
      // A long poll takes up to 25 s of the handler's 30 s.
      long_polls_(each(8, 0, 100, std::chrono::seconds(4))), files_(each(2, 0, 10, std::chrono::seconds(6))),
      alone_(each(1, 2, 100, std::chrono::seconds(20))), readers_({"reading", 1, 64, true}),
      streams_(std::make_shared<followed>())
{}

async::task<http::response> person_limits::serve(
    std::string person, const http::request& request, work w, bool waits)
{
    if (person.empty())
        co_return co_await w();
    auto& turns = waits ? long_polls_ : requests_;
    const auto place = co_await turns.take(person);
    const auto account = person.substr(0, person.find(' ')); // without the daemon
    co_await changes.admit(account, request);
    auto out = co_await w();
    if (!out.stream)
        co_return out;
    if (!is_event_stream(out))
        co_return co_await with_file_turn(person, std::move(out));
    auto tell = std::move(out.stream);
    out.stream = [all = streams_, name = person + request.path, tell = std::move(tell)](
                     http::stream_writer& to) -> async::task<void> {
        followed::seat mine(all, name);
        followed::writer until_then(to, mine);
        co_await tell(until_then);
    };
    co_return out;
}

async::task<http::response> person_limits::serve_stranger(std::string daemon, std::string network, work w)
{
    auto at = strangers_.find(daemon);
    if (at == strangers_.end())
        at = strangers_.emplace(daemon, each(2, 8, 2000, std::chrono::seconds(20))).first;
    const auto place = co_await at->second.take(network);
    auto out = co_await w();
    if (!out.stream || is_event_stream(out))
        co_return out;
    co_return co_await with_file_turn(network, std::move(out));
}

// The turn ends when the response is destroyed, also if its stream never runs.
async::task<http::response> person_limits::with_file_turn(std::string caller, http::response file)
{
    auto turn = co_await files_.take(std::move(caller));
    auto tell = std::move(file.stream);
    file.stream = [turn = std::move(turn), tell = std::move(tell)](
                      http::stream_writer& to) { return tell(to); };
    co_return file;
}

async::task<fair_queue::place> person_limits::alone(std::string person)
{
    if (person.empty())
        co_return fair_queue::place();
    co_return co_await alone_.take(std::move(person));
}

} // namespace coursegate::web_gateway
