cmake_minimum_required(VERSION 3.25)
project(coursegate VERSION 0.1.0 LANGUAGES CXX C)

# Options -------------------------------------------------------------------------------------------
option(SANITIZE "Build everything under Address + Undefined Behaviour Sanitizer (what CI runs)" OFF)
option(SANITIZE_SERVICE_TESTS "With SANITIZE: the sources of the services' tests, too, and not only the code that they test" ON)
option(SANITIZE_THREADS "Build everything under Thread Sanitizer instead" OFF)
option(BUILD_TESTING "Build the tests" ON)
option(PRECOMPILE "Parse the common headers once" ON)
option(BATCHES "Compile several files at a time: a clean build takes much less, one after a change a little more" OFF)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
if(SANITIZE)
  # -O0 -g1: a Beast-TLS file costs 33 s so, 109 s at -O1. Line tables are enough for a sanitizer report.
  set(CMAKE_CXX_FLAGS_RELEASE "-O0 -g1")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
  # A third off the build: the check of every pointer before its use, and of its alignment. AddressSanitizer stops at a
  # null pointer by itself, and nothing here casts bytes to wider types.
  add_compile_options(-fno-sanitize=null,alignment)
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-ffold-simple-inlines>) # std::move and std::forward are no functions
  add_link_options(-fsanitize=address,undefined)
  # The sanitizers' tables need half a million relocations in a position-independent program. The linker writes them, each start
  # applies them, and dpkg-shlibdeps reads them.
  add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)
elseif(SANITIZE_THREADS)
  set(CMAKE_CXX_FLAGS_RELEASE "-O0 -g1")
  add_compile_options(-fsanitize=thread -Wno-tsan) # it knows no fences, which Asio has beside its locks
  add_link_options(-fsanitize=thread)
else()
  set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -DNDEBUG")
  # g++ 12 warns of overflows inside std::string that are not there once it inlines (GCC bugs 105329, 105651), and of
  # Asio's coroutine frames being freed by the wrong operator (GCC bug 109224).
  add_compile_options(-Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread -Wno-restrict
    -Wno-maybe-uninitialized -Wno-mismatched-new-delete)
endif()
add_compile_options(--param=ggc-min-heapsize=524288) # kB that the compiler may use before it tidies up
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow=local -Werror
  $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor> $<$<COMPILE_LANGUAGE:CXX>:-Woverloaded-virtual>)
add_link_options(-fuse-ld=mold -Wl,--as-needed)

find_program(CCACHE ccache)
if(CCACHE)
  # what ccache must be told to trust: precompiled headers, and objects that do not name the build folder
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_NOHASHDIR=1 ${CCACHE})
endif()

# Third-party libraries, all from Debian ------------------------------------------------------------
find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(ZLIB REQUIRED)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(prometheus-cpp REQUIRED)
find_package(simdjson REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(pqxx REQUIRED IMPORTED_TARGET libpqxx)
pkg_check_modules(rabbitmq REQUIRED IMPORTED_TARGET librabbitmq)
pkg_check_modules(curl REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(xxhash REQUIRED IMPORTED_TARGET libxxhash)
pkg_check_modules(jemalloc REQUIRED IMPORTED_TARGET jemalloc)

# Asio and Beast are compiled once (libs/async, libs/http) instead of in every file that includes them.
add_compile_definitions(BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION BOOST_ASIO_NO_DEPRECATED)

# What nearly every file needs, parsed and partly compiled once: a third off a clean build. Every file still includes what it
# uses; a build with PRECOMPILE=OFF proves it (tests/run --long).
if(PRECOMPILE)
  add_compile_definitions(FMT_SHARED) # a precompiled header wants the same macros everywhere
  add_library(coursegate_precompiled STATIC libs/precompiled.cpp)
  target_link_libraries(coursegate_precompiled PRIVATE Boost::headers Threads::Threads fmt::fmt nlohmann_json::nlohmann_json)
  target_precompile_headers(coursegate_precompiled PRIVATE libs/precompiled.hpp)
  if(BUILD_TESTING) # half of what a test takes to compile
    file(CONFIGURE OUTPUT empty.cpp CONTENT "// the precompiled header of the tests needs a source to belong to\n")
    foreach(header coursegate_precompiled_tests coursegate_precompiled_service_tests)
      add_library(${header} OBJECT ${CMAKE_BINARY_DIR}/empty.cpp)
      target_link_libraries(${header} PRIVATE Boost::headers Threads::Threads fmt::fmt nlohmann_json::nlohmann_json PkgConfig::pqxx)
      target_precompile_headers(${header} PRIVATE libs/precompiled_tests.hpp)
      # A test is compiled for longer than it runs. So an exception in an assertion ends its case, which saves a handler in
      # each, and AddressSanitizer's checks are calls.
      target_compile_options(${header} PUBLIC -DCATCH_CONFIG_FAST_COMPILE --param=asan-instrumentation-with-call-threshold=0)
    endforeach()
    if(NOT SANITIZE_SERVICE_TESTS) # they compile in half the time (decision 105)
      target_compile_options(coursegate_precompiled_service_tests PUBLIC -fno-sanitize=all)
    endif()
  endif()
endif()

if(BATCHES)
  # The system's own first: what a version manager puts in its place takes ten times as long to start, and it is started for each target.
  find_program(PYTHON3 python3 PATHS /usr/bin NO_DEFAULT_PATH)
  find_program(PYTHON3 python3 REQUIRED)
  # a source that is included looks like a header to g++
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-Wno-subobject-linkage>)
endif()

# Two functions say how a lib or a service folder is laid out ----------------------------------------
list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/libs)
include(targets)
add_custom_target(programs) # what the scripts of tests/ start: tests/run begins with them while the other tests are compiled

enable_testing()

add_subdirectory(libs/base)
add_subdirectory(libs/async)
add_subdirectory(libs/log)
add_subdirectory(libs/metrics)
add_subdirectory(libs/events)
add_subdirectory(libs/db)
add_subdirectory(libs/amqp)
add_subdirectory(libs/outbox)
add_subdirectory(libs/budget)
add_subdirectory(libs/http)
add_subdirectory(libs/mail)
add_subdirectory(libs/texts)
add_subdirectory(libs/input)
add_subdirectory(libs/courses)
add_subdirectory(libs/images)
add_subdirectory(libs/pdf)
add_subdirectory(libs/stepik)
add_subdirectory(libs/slices)
add_subdirectory(libs/faults)
add_subdirectory(libs/runtime)
add_subdirectory(libs/site)
if(BUILD_TESTING)
  find_package(yaml-cpp REQUIRED) # the tests read openapi.yaml
  add_subdirectory(libs/testkit)
endif()

# Every folder of services/ that has a CMakeLists.txt is a service: adding a daemon touches nothing here.
file(GLOB service_lists CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/services/*/CMakeLists.txt)
foreach(list_file IN LISTS service_lists)
  get_filename_component(service_dir ${list_file} DIRECTORY)
  add_subdirectory(${service_dir})
endforeach()

if(EXISTS ${CMAKE_SOURCE_DIR}/tests/CMakeLists.txt)
  add_subdirectory(tests)
endif()
