// The one coroutine type of the project and its basic helpers.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <chrono>
#include <exception>
#include <functional>
#include <string>

namespace coursegate::async {

template <class T = void>
using task = boost::asio::awaitable<T>;

using executor = boost::asio::any_io_executor;

// Suspends the calling coroutine. A cancelled wait throws boost::system::system_error(operation_aborted).
task<void> sleep_for(std::chrono::microseconds duration);

// The executor the calling coroutine runs on.
task<executor> this_executor();

// True for the exception that ends a cancelled wait. A loop that catches exceptions and continues must
// rethrow this exception: after a cancellation every further co_await throws it at once.
bool is_cancellation(const std::exception& error);

} // namespace coursegate::async
