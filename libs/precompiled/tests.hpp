// The headers that most tests include. Nothing may rely on this list: include what you use.
#pragma once

#include "common.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>
