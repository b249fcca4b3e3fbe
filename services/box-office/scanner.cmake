# The ticket scanner's fallback libraries, from npm (Debian has neither): zxing-wasm reads QR codes, and
# @noble/ed25519 checks signatures. Sets `scanner_files` to the files that could be fetched.
include(${CMAKE_CURRENT_LIST_DIR}/../../libs/npm.cmake)

set(zxing_version 3.1.9)
set(zxing_sha256 4f273385f024311f47ea4a183a13fc1fef21fac6fdca975c783353e6514fcb3c)
set(zxing ${CMAKE_CURRENT_BINARY_DIR}/zxing-${zxing_version})
if(NOT EXISTS ${zxing}/zxing.js)
  coursegate_fetch_npm(zxing-wasm ${zxing_version} ${zxing_sha256} ${zxing} "only Chrome on Android will film tickets"
    package/LICENSE package/dist/iife/reader/index.js package/dist/reader/zxing_reader.wasm)
  if(is_fetched)
    file(READ ${zxing}/package/LICENSE licence)
    string(APPEND licence "\nzxing_reader.wasm is zxing-cpp, under the Apache License 2.0: "
      "https://www.apache.org/licenses/LICENSE-2.0\n")
    file(READ ${zxing}/package/dist/iife/reader/index.js code)
    file(WRITE ${zxing}/zxing.js "/*! zxing-wasm ${zxing_version}\n${licence}*/\n${code}")
  endif()
endif()

set(noble_version 3.3.0)
set(noble_sha256 51dbeeb0f4fd4dfdfa3e8054a4e413f223d38e95bc7c174191852e32d9bdf1b9)
set(noble ${CMAKE_CURRENT_BINARY_DIR}/noble-${noble_version})
if(NOT EXISTS ${noble}/ed25519.js)
  coursegate_fetch_npm(@noble/ed25519 ${noble_version} ${noble_sha256} ${noble} "older phones will not check tickets"
    package/LICENSE package/index.js)
  if(is_fetched)
    file(READ ${noble}/package/LICENSE licence)
    file(READ ${noble}/package/index.js code)
    file(WRITE ${noble}/ed25519.js "/*! @noble/ed25519 ${noble_version}\n${licence}*/\n${code}")
  endif()
endif()

file(GLOB scanner_files ${zxing}/zxing.js ${zxing}/package/dist/reader/zxing_reader.wasm ${noble}/ed25519.js)
