# Fuzz targets (libFuzzer): one program per parser of untrusted input. A project of its own, because the parsers are
# instrumented for coverage; tests/fuzz/run builds and runs them.
cmake_minimum_required(VERSION 4.4)
project(coursegate-fuzz LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # There are no C++ modules, and a scan would read each source twice.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
find_package(OpenSSL REQUIRED)
find_package(Boost 1.81 REQUIRED CONFIG)
find_package(fmt REQUIRED)
find_library(phonenumber libphonenumber.so.8 REQUIRED)

set(top ${CMAKE_CURRENT_SOURCE_DIR}/../..)
set(gateway ${top}/services/web-gateway)
# What the targets call, and what that calls: where one is missing, the linker says so.
set(parsers ${gateway}/clients/id_token.cpp ${top}/libs/jose/src/jws.cpp)
foreach(name clock encoding error secret url uuid)
  list(APPEND parsers ${top}/libs/base/src/${name}.cpp)
endforeach()
foreach(name access_code unicode_properties email encoding error_message number phone csv_table_reader
    safe_link text_cleanup url_ids)
  list(APPEND parsers ${top}/libs/input/src/${name}.cpp)
endforeach()
foreach(name csv_writer form multipart mustache plain_text text_validation validation)
  list(APPEND parsers ${top}/libs/site/src/${name}.cpp)
endforeach()
foreach(name message text router)
  list(APPEND parsers ${top}/libs/http/src/${name}.cpp)
endforeach()
foreach(name people/recipient_list event_log/feed_position sign_in/telegram_init_data sign_in/oidc sign_in/session
    people/import_columns people/import_table sign_in/telegram_widget)
  list(APPEND parsers ${gateway}/domain/${name}.cpp)
endforeach()
file(GLOB exams ${top}/services/rewards/domain/exams/*.cpp)
file(GLOB markdown ${top}/libs/site/src/markdown*.cpp)
list(APPEND parsers ${top}/services/box-office/domain/tickets/ticket_code.cpp ${top}/services/stage/domain/studio/origin_responses.cpp
  ${exams} ${markdown})
foreach(name rtmp_preamble rtmp_reader)
  list(APPEND parsers ${top}/services/stage/domain/ingest/${name}.cpp)
endforeach()
add_library(parsers STATIC ${parsers})
# -O1: the fuzzer's own recommendation. Every parser is instrumented, and so is what it calls of ours.
target_compile_options(parsers PUBLIC -O1 -g1 -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all)
target_include_directories(parsers PUBLIC ${gateway} ${top}/libs/http/src ${top}/libs/http/include ${top}/libs/base/include
  ${top}/libs/async/include ${top}/libs/log/include ${top}/libs/courses/include ${top}/libs/events/include ${top}/libs/input/include ${top}/libs/texts/include
  ${top}/libs/jose/include ${top}/libs/site/include ${top}/services/rewards ${top}/services/box-office ${top}/services/stage)
target_link_libraries(parsers PUBLIC OpenSSL::Crypto Boost::headers fmt::fmt cjose cmark utf8proc idn2 ${phonenumber} protobuf)
# Reading these was most of what each of thirty small files took.
target_precompile_headers(parsers PRIVATE <fmt/format.h> <boost/system/result.hpp> <algorithm> <chrono> <functional> <map> <memory>
  <optional> <set> <string> <string_view> <vector>)

# telegram-bot has its own domain/ and clients/
set(bot ${top}/services/telegram-bot)
find_package(simdjson REQUIRED)
add_library(telegram_parsers STATIC ${bot}/clients/update_json.cpp ${bot}/clients/rich_message.cpp
  ${bot}/domain/callback_data.cpp ${top}/libs/base/src/encoding.cpp ${top}/libs/base/src/error.cpp)
target_compile_options(telegram_parsers PUBLIC -O1 -g1 -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all)
target_include_directories(telegram_parsers PUBLIC ${bot} ${top}/libs/base/include)
target_link_libraries(telegram_parsers PUBLIC simdjson::simdjson OpenSSL::Crypto Boost::headers fmt::fmt)

file(GLOB targets *.cpp)
foreach(file IN LISTS targets)
  get_filename_component(name ${file} NAME_WE)
  add_executable(${name} ${file})
  target_link_options(${name} PRIVATE -fsanitize=fuzzer,address,undefined)
  if(name MATCHES "^telegram_")
    target_link_libraries(${name} PRIVATE telegram_parsers)
  else()
    target_link_libraries(${name} PRIVATE parsers)
  endif()
endforeach()
