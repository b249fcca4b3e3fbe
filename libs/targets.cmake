# How a lib or a service folder becomes targets. The folder's layout is the build description:
#   include/, src/ or *.cpp below the service   -> one static library
#   tests/*_test.cpp    needs nothing           -> <name>_test,   CTest label unit
#   tests/*_pgtest.cpp  needs PostgreSQL        -> <name>_pgtest, CTest label pg
#   tests/*_mqtest.cpp  needs RabbitMQ (and may use PostgreSQL) -> <name>_mqtest, CTest label mq

# coursegate_tests(NAME HEADER LIBRARY…). HEADER picks the precompiled header: _tests or _service_tests.
function(coursegate_tests name header)
  if(NOT BUILD_TESTING)
    return()
  endif()
  foreach(kind test pgtest mqtest)
    file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/tests/*_${kind}.cpp)
    if(NOT sources)
      continue()
    endif()
    set(target ${name}_${kind})
    add_executable(${target} ${sources})
    target_link_libraries(${target} PRIVATE ${ARGN} coursegate_testkit)
    coursegate_use_precompiled(${target} ${header})
    coursegate_compile_in_batches(${target} ${sources})
    if(kind STREQUAL test)
      set(label unit)
    elseif(kind STREQUAL pgtest)
      set(label pg)
    else()
      set(label mq)
    endif()
    add_test(NAME ${target} COMMAND ${target} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_tests_properties(${target} PROPERTIES LABELS ${label} SKIP_RETURN_CODE 77 TIMEOUT 300)
  endforeach()
endfunction()

# coursegate_use_precompiled(TARGET [_tests | _service_tests])
function(coursegate_use_precompiled target)
  if(TARGET coursegate_precompiled${ARGN})
    target_precompile_headers(${target} REUSE_FROM coursegate_precompiled${ARGN})
    target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:coursegate_precompiled${ARGN},INTERFACE_COMPILE_OPTIONS>)
    target_link_libraries(${target} PRIVATE coursegate_precompiled)
    # Before all archives: else the linker may take an instantiation from a member of Boost's, with all that this member defines.
    get_target_property(type ${target} TYPE)
    if(type STREQUAL EXECUTABLE)
      target_sources(${target} PRIVATE $<TARGET_OBJECTS:coursegate_precompiled>)
    endif()
  endif()
endfunction()

# coursegate_compile_in_batches(TARGET FILE…), where BATCHES says so: several files as one, which saves what each would
# read and generate for itself. Which go together is for batches.py to say.
function(coursegate_compile_in_batches target)
  if(NOT BATCHES)
    return()
  endif()
  set(files ${ARGN})
  list(FILTER files EXCLUDE REGEX "(^|/)main\\.cpp$") # a program with its own main() leaves this one out of a library
  list(TRANSFORM files PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ REGEX "^[^/]")
  # Each batch compiles the templates that its files share once more, and both of two processors want work until the end.
  # A batch takes some 1.2 GB of memory.
  set(lines 3200)
  if(SANITIZE) # the tests run while the last batches are compiled
    set(lines 4500)
  endif()
  execute_process(COMMAND ${PYTHON3} -I -S ${CMAKE_SOURCE_DIR}/libs/batches.py ${lines} ${CMAKE_CURRENT_BINARY_DIR}/${target}.batches
    ${files} OUTPUT_VARIABLE batches OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  string(REPLACE "\n" ";" batches "${batches}")
  set_source_files_properties(${files} PROPERTIES HEADER_FILE_ONLY ON)
  target_sources(${target} PRIVATE ${batches})
endfunction()

# coursegate_lib(base PUBLIC fmt::fmt PRIVATE OpenSSL::Crypto)
function(coursegate_lib name)
  cmake_parse_arguments(arg "" "" "PUBLIC;PRIVATE;TEST" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/src/*.cpp)
  add_library(coursegate_${name} STATIC ${sources})
  target_include_directories(coursegate_${name} PUBLIC include PRIVATE src)
  target_link_libraries(coursegate_${name} PUBLIC ${arg_PUBLIC} PRIVATE ${arg_PRIVATE})
  coursegate_use_precompiled(coursegate_${name})
  coursegate_compile_in_batches(coursegate_${name} ${sources})
  coursegate_tests(${name} _tests coursegate_${name} ${arg_PRIVATE} ${arg_TEST})
endfunction()

# coursegate_embed_pages(TARGET [ASSET…]): pages/templates/*.html and pages/assets/* of the folder become part of it, as libs/site reads them,
# and so do assets that the build makes.
function(coursegate_embed_pages target)
  file(GLOB page_files CONFIGURE_DEPENDS pages/templates/*.html pages/assets/*)
  list(APPEND page_files ${ARGN})
  if(NOT page_files)
    return()
  endif()
  set(embedded ${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp)
  set(embed ${CMAKE_SOURCE_DIR}/libs/site/embed.cmake)
  add_custom_command(
    OUTPUT ${embedded}
    COMMAND ${CMAKE_COMMAND} -D OUTPUT=${embedded} "-D FILES=${page_files}" -P ${embed}
    DEPENDS ${page_files} ${embed}
    COMMENT "Embedding the pages of ${target}"
    VERBATIM)
  target_sources(${target} PRIVATE ${embedded})
endfunction()

# coursegate_service(stepik-sync LIBS coursegate_runtime … TEST … ASSETS …): everything but main.cpp is a library that
# the program and the tests link; include paths start at the service's own folder.
function(coursegate_service name)
  cmake_parse_arguments(arg "" "" "LIBS;TEST;ASSETS" ${ARGN})
  file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "^(tests/|main\\.cpp$)")
  add_library(${name}-lib STATIC ${sources})
  target_include_directories(${name}-lib PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(${name}-lib PUBLIC ${arg_LIBS})
  if(NOT SANITIZE) # services wait more than they compute, and -O2 takes half as long again to compile them
    target_compile_options(${name}-lib PRIVATE -O1 -finline-small-functions)
  endif()
  coursegate_use_precompiled(${name}-lib)
  coursegate_compile_in_batches(${name}-lib ${sources})
  coursegate_embed_pages(${name}-lib ${arg_ASSETS})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/main.cpp)
    add_executable(${name} main.cpp)
    target_link_libraries(${name} PRIVATE ${name}-lib)
    coursegate_use_precompiled(${name})
    add_dependencies(programs ${name})
    install(TARGETS ${name} RUNTIME DESTINATION bin)
  endif()
  coursegate_tests(${name} _service_tests ${name}-lib ${arg_TEST})
endfunction()
