// Includes Boomstream's client for this service. It lives in libs/boomstream, because other programs use it too.
#pragma once

#include "domain/buyer_audit.hpp"

#include "coursegate/boomstream/boomstream_client.hpp"
