// What people have going on here at the same moment, counted by person and not by connection, so that nobody's thirty
// connections take the place, the database or the processor of all others. Of this process alone.
#pragma once

#include "domain/sign_in/sign_in_pace.hpp"
#include "handlers/boundary/fair_queue.hpp"

#include "coursegate/async/workers.hpp"
#include "coursegate/http/server.hpp"

#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

namespace coursegate::web_gateway {

// Lives on the server's executor, longer than every request.
class person_limits
{
public:
    using work = std::function<async::task<http::response>()>;

    person_limits();

    // What `w` answers, which begins when fewer than two other requests of this person are in progress. Of the live streams
    // that a person follows at one address the oldest gives way to the eleventh; files follow one another. `person` is
    // empty for tools with the admin token, which are not counted. Throws async::busy.
    async::task<http::response> serve(std::string person, const http::request& request, work w);

    // For as long as it is kept: a search or an import. One of a person, two of everybody: the database has more connections.
    // Throws async::busy.
    async::task<fair_queue::place> alone(std::string person);

    // Reads what a request brought. What is long is read on a thread of its own, which gives way to all others.
    template <class F>
    auto read(const http::request& request, F how) -> async::task<std::invoke_result_t<F&>>
    {
        return apart(request.body.size(), std::move(how));
    }
    template <class F>
    auto apart(std::size_t bytes, F how) -> async::task<std::invoke_result_t<F&>>
    {
        if (bytes <= read_at_once)
            co_return how();
        co_return co_await readers_.run(std::move(how));
    }

    // For reading what is long ago in the event log, a page at a time: a stream may ask for 30 days of it.
    fair_queue looks_back;

    // Those who are not signed in, by network.
    fair_queue tries;
    sign_in_pace pace;

private:
    static constexpr std::size_t read_at_once = 16 * 1024;
    struct followed;

    fair_queue requests_;
    fair_queue files_;
    fair_queue alone_;
    async::workers readers_;
    std::shared_ptr<followed> streams_;
};

} // namespace coursegate::web_gateway
