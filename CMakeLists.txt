cmake_minimum_required(VERSION 4.4)
project(coursegate VERSION 1.0.0 LANGUAGES CXX C)
include(libs/compiler.cmake)
coursegate_check_compiler()

# Options -------------------------------------------------------------------------------------------
# Without a CMAKE_BUILD_TYPE the build is for the demo and the tests: quick to compile, and without debug information.
# Packages and benchmarks use Release. docs/development/decisions/0107-compiler-and-build.md has the reasons.
option(SANITIZE "Build with AddressSanitizer and UndefinedBehaviorSanitizer" OFF)
option(SANITIZE_THREADS "Build with ThreadSanitizer" OFF)
option(BUILD_TESTING "Build the tests" ON)
option(PRECOMPILE "Compile the common headers once (libs/precompiled)" ON)
option(UNITY "Compile many sources as one translation unit" ON)
set(EDITED_SOURCES "" CACHE STRING "Sources to compile outside their unity group, relative to the top folder")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # There are no C++ modules, and a scan would read each source twice.
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -DNDEBUG")
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_BUILD_RPATH $ORIGIN/lib) # where deploy/package/make puts the compiler's runtime libraries
# One translation unit can take 3 GB, so a small server compiles fewer at once than it has cores.
cmake_host_system_information(RESULT memory_mb QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR max_compilers "(${memory_mb} + 2000) / 3000")
set(CMAKE_JOB_POOLS compilers=${max_compilers})
set(CMAKE_JOB_POOL_COMPILE compilers)
# The compiler is quicker when its heap is in huge pages.
set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864)

add_compile_options(-Wall -Wextra -Wpedantic)
# The optimiser's warnings are guesses that differ between versions, so they must not stop an operator's build.
add_compile_options($<$<NOT:$<CONFIG:Release>>:-Werror>)
set(cxx_options
  -Wnon-virtual-dtor -Woverloaded-virtual
  -Wno-cpp # libpqxx 6.4 includes <ciso646>, which has a #warning.
  -Wno-dangling-reference # It suspects each function that takes a temporary key and returns a reference.
  -Wno-mismatched-new-delete # The optimiser takes each coroutine frame that Asio recycles for one.
  -Wno-subobject-linkage) # A unity build includes each source, whose file-local types then seem to be in a header.
add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:${cxx_options}>")
# A source must agree with its precompiled header on this option, which some libraries add on some Debian releases.
add_compile_options(-pthread)
add_link_options(-fuse-ld=mold -Wl,--as-needed)

if(NOT CMAKE_BUILD_TYPE)
  add_compile_options(-Og) # It compiles as fast as -O0, because it emits a quarter of the functions.
  add_compile_options(-Wno-maybe-uninitialized) # At this level it suspects the destructors of standard containers.
  add_compile_definitions(_GLIBCXX_ASSERTIONS) # Any optimisation would turn them off.
  if(memory_mb GREATER 7000)
    add_compile_options(--param=ggc-min-heapsize=1500000) # The compiler collects no garbage below 1.5 GB.
  endif()
endif()

if(SANITIZE)
  add_compile_options(-g1 -fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_compile_options(--param=asan-use-after-return=0) # it multiplies the memory of every thread
  # Some tests preload a library, which a shared runtime of AddressSanitizer refuses.
  add_link_options(-fsanitize=address,undefined -static-libasan -static-libubsan)
  # In a position-independent program, the sanitizers' tables need half a million relocations at each start.
  add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)
elseif(SANITIZE_THREADS)
  add_compile_options(-g1 -fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()

# Third-party libraries, all from Debian ------------------------------------------------------------
coursegate_report_missing_packages()
find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED CONFIG)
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

# A libstdc++ that was configured for an old C library, as conda-forge's is, times a condition variable by the wall
# clock. Setting that clock back would stall our threads.
add_compile_definitions(_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)

# Otherwise an enum would silently become a number in JSON. site::json_of writes its word.
add_compile_definitions(JSON_DISABLE_ENUM_SERIALIZATION=1)

# The system's Python comes first: a version manager's wrapper takes ten times as long to start.
find_program(PYTHON3 python3 HINTS /usr/bin REQUIRED)

# Two functions define the layout of libs and services ----------------------------------------
list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/libs)
include(targets)
add_custom_target(programs) # the daemons and tools, without the test programs
add_custom_target(core_programs) # the same without the modules

enable_testing()

if(PRECOMPILE)
  add_subdirectory(libs/precompiled)
endif()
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
add_subdirectory(libs/jose)
add_subdirectory(libs/stepik)
add_subdirectory(libs/boomstream)
add_subdirectory(libs/probe)
add_subdirectory(libs/slices)
add_subdirectory(libs/faults)
add_subdirectory(libs/runtime)
add_subdirectory(libs/site)
# A release keeps them apart, so that a daemon loads only the system libraries that it uses.
if(UNITY AND NOT CMAKE_BUILD_TYPE)
  get_property(libs GLOBAL PROPERTY coursegate_libs)
  list(REMOVE_ITEM libs coursegate_pdf) # Pango would slow the start of every program.
  coursegate_compile_together(coursegate_libs ${libs})
endif()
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
