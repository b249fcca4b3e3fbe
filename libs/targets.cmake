# How a lib or a service folder becomes targets. The folder's layout is the build description:
#   include/, src/ or *.cpp below the service   -> one static library
#   tests/*_test.cpp    needs nothing           -> <name>_test,   CTest label unit
#   tests/*_pgtest.cpp  needs PostgreSQL        -> <name>_pgtest, CTest label pg
#   tests/*_mqtest.cpp  needs RabbitMQ (and may use PostgreSQL) -> <name>_mqtest, CTest label mq
# A module's tests also have the label module/<name>. Database and broker tests enable only their own module, and
# those that their folder lists in the variable test_modules (`all` for every one).

# coursegate_add_data_source(TARGET FILE) adds a generated source that holds only data. The precompiled header would
# cost it more than it saves.
function(coursegate_add_data_source target source)
  target_sources(${target} PRIVATE ${source})
  set_source_files_properties(${source} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()

# coursegate_add_test(NAME LABEL COST COMMAND…). CTest starts the tests with the highest cost first.
function(coursegate_add_test name label cost)
  add_test(NAME ${label}/${name} COMMAND ${ARGN} --reporter compact WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(${label}/${name} PROPERTIES LABELS ${label} COST ${cost} SKIP_RETURN_CODE 77 TIMEOUT 1800)
  if(module)
    set_property(TEST ${label}/${name} APPEND PROPERTY LABELS module/${module})
  endif()
endfunction()

# coursegate_test_program(TARGET LABEL [SOURCE…]) registers a Catch2 program with CTest as LABEL/TARGET. One with many
# sources would still run when all others have ended, so it is split into LABEL/TARGET-0, -1 and so on.
function(coursegate_test_program target label)
  target_link_libraries(${target} PRIVATE coursegate_testkit)
  coursegate_use_precompiled(${target} tests)
  set(modules ${module} ${test_modules})
  if(label STREQUAL unit)
    set(modules all) # without a database they cost nothing
  endif()
  list(TRANSFORM modules REPLACE ".+" "[with-\\0]")
  list(JOIN modules "" module_tags)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${target}.modules.cpp)
  file(CONFIGURE OUTPUT ${source} CONTENT "extern const char* const coursegate_module_tags = \"${module_tags}\";\n")
  coursegate_add_data_source(${target} ${source})

  list(LENGTH ARGN size)
  math(EXPR last_shard "${size} / 25")
  if(last_shard EQUAL 0)
    coursegate_add_test(${target} ${label} ${size} ${target})
    return()
  endif()
  list(TRANSFORM ARGN REPLACE ".*/(.*)\\.cpp" "[#\\1]~[.]" OUTPUT_VARIABLE tags) # a file's cases, except hidden ones
  math(EXPR shard_size "${size} / (${last_shard} + 1) + 1")
  foreach(shard RANGE ${last_shard})
    math(EXPR first "${shard} * ${shard_size}")
    list(SUBLIST tags ${first} ${shard_size} filter)
    list(JOIN filter , filter)
    coursegate_add_test(${target}-${shard} ${label} ${size} ${target} --filenames-as-tags ${filter})
  endforeach()
endfunction()

# coursegate_tests(NAME LIBRARY…) makes the test programs of the current folder.
function(coursegate_tests name)
  set(suffixes test pgtest mqtest)
  set(labels unit pg mq)
  foreach(suffix label IN ZIP_LISTS suffixes labels)
    file(GLOB sources CONFIGURE_DEPENDS tests/*_${suffix}.cpp)
    if(BUILD_TESTING AND sources)
      set(target ${name}_${suffix})
      add_executable(${target} ${sources})
      target_link_libraries(${target} PRIVATE ${ARGN})
      coursegate_unity_build(${target} ${sources})
      coursegate_test_program(${target} ${label} ${sources})
    endif()
  endforeach()
endfunction()

# coursegate_use_precompiled(TARGET HEADER), where HEADER is `common` or `tests` (libs/precompiled).
function(coursegate_use_precompiled target header)
  if(PRECOMPILE)
    target_precompile_headers(${target} REUSE_FROM precompiled_${header})
    target_link_libraries(${target} PRIVATE precompiled_${header})
  endif()
endfunction()

# coursegate_unity_build(TARGET FILE…) compiles the files in equal groups. An edited file keeps its slot but is compiled
# by itself, so that the other groups stay as they are.
function(coursegate_unity_build target)
  set(max_group_size 120) # about 15,000 lines, 20 s and 700 MB
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${UNITY} UNITY_BUILD_MODE GROUP)
  list(LENGTH ARGN size)
  math(EXPR group_count "(${size} + ${max_group_size} - 1) / ${max_group_size}")
  set(slot 0)
  foreach(file IN LISTS ARGN)
    math(EXPR group "${slot} * ${group_count} / ${size}")
    math(EXPR slot "${slot} + 1")
    cmake_path(ABSOLUTE_PATH file OUTPUT_VARIABLE path)
    cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    # A program with its own main() leaves a library's main.cpp out.
    if(NOT path IN_LIST EDITED_SOURCES AND NOT path MATCHES "/main\\.cpp$")
      set_source_files_properties(${file} PROPERTIES UNITY_GROUP group_${group})
    endif()
  endforeach()
endfunction()

# coursegate_lib(base PUBLIC fmt::fmt PRIVATE OpenSSL::Crypto)
function(coursegate_lib name)
  cmake_parse_arguments(arg "" "" "PUBLIC;PRIVATE;TEST" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/src/*.cpp)
  add_library(coursegate_${name} STATIC ${sources})
  target_include_directories(coursegate_${name} PUBLIC include PRIVATE src)
  target_link_libraries(coursegate_${name} PUBLIC ${arg_PUBLIC} PRIVATE ${arg_PRIVATE})
  coursegate_use_precompiled(coursegate_${name} common)
  coursegate_unity_build(coursegate_${name} ${sources})
  set_property(GLOBAL APPEND PROPERTY coursegate_libs coursegate_${name})
  coursegate_tests(${name} coursegate_${name} ${arg_PRIVATE} ${arg_TEST})
endfunction()

# coursegate_compile_together(TARGET LIB…) moves the libraries' sources into TARGET, where they share a few translation
# units. Each library keeps its name, its generated data and its dependencies.
function(coursegate_compile_together target)
  add_library(${target} STATIC)
  target_link_libraries(${target} PRIVATE ${ARGN})
  set(empty ${CMAKE_CURRENT_BINARY_DIR}/empty.c)
  file(CONFIGURE OUTPUT ${empty} CONTENT "typedef int a_library_needs_a_source;\n")
  foreach(lib IN LISTS ARGN)
    get_target_property(data ${lib} SOURCES)
    set(sources ${data})
    list(FILTER sources INCLUDE REGEX "/src/[^/]+$")
    list(REMOVE_ITEM data ${sources})
    list(APPEND all_sources ${sources})
    set_target_properties(${lib} PROPERTIES SOURCES "${empty};${data}" DISABLE_PRECOMPILE_HEADERS ON)
    target_link_libraries(${lib} PRIVATE ${target})
    target_include_directories(${target} PRIVATE $<TARGET_PROPERTY:${lib},INCLUDE_DIRECTORIES>)
    target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:${lib},COMPILE_DEFINITIONS>)
  endforeach()
  target_sources(${target} PRIVATE ${all_sources})
  coursegate_use_precompiled(${target} common)
  coursegate_unity_build(${target} ${all_sources})
endfunction()

# coursegate_embed_pages(TARGET [ASSET…]): pages/templates/*.html and pages/assets/* of the folder become part of it, as libs/site reads them,
# and so do the shared partials and stylesheets of libs/site, and assets that the build makes.
function(coursegate_embed_pages target)
  file(GLOB page_files CONFIGURE_DEPENDS pages/templates/*.html pages/assets/*)
  list(APPEND page_files ${ARGN})
  if(NOT page_files)
    return()
  endif()
  file(GLOB shared_parts CONFIGURE_DEPENDS
    ${CMAKE_SOURCE_DIR}/libs/site/templates/*.part.html ${CMAKE_SOURCE_DIR}/libs/site/assets/*)
  list(APPEND page_files ${shared_parts})
  set(embedded ${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp)
  set(embed ${CMAKE_SOURCE_DIR}/libs/site/embed.cmake)
  add_custom_command(
    OUTPUT ${embedded}
    COMMAND ${CMAKE_COMMAND} -D OUTPUT=${embedded} "-D FILES=${page_files}" -P ${embed}
    DEPENDS ${page_files} ${embed}
    COMMENT "Embedding the pages of ${target}"
    VERBATIM)
  coursegate_add_data_source(${target} ${embedded})
endfunction()

# coursegate_service(stepik-sync LIBS coursegate_runtime … TEST … ASSETS …): everything but main.cpp is a library that
# the program and the tests link; include paths start at the service's own folder.
function(coursegate_service name)
  cmake_parse_arguments(arg "" "" "LIBS;TEST;ASSETS" ${ARGN})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/slice.json)
    file(READ slice.json slice)
    string(JSON kind GET "${slice}" kind)
    if(kind STREQUAL "module")
      set(module ${name})
    endif()
  endif()
  file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "^(tests/|main\\.cpp$)")
  add_library(${name}-lib STATIC ${sources})
  target_include_directories(${name}-lib PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(${name}-lib PUBLIC ${arg_LIBS})
  coursegate_use_precompiled(${name}-lib common)
  coursegate_unity_build(${name}-lib ${sources})
  coursegate_embed_pages(${name}-lib ${arg_ASSETS})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/main.cpp)
    add_executable(${name} main.cpp)
    target_link_libraries(${name} PRIVATE ${name}-lib)
    coursegate_use_precompiled(${name} common)
    add_dependencies(programs ${name})
    if(NOT module)
      add_dependencies(core_programs ${name})
    endif()
    install(TARGETS ${name} RUNTIME DESTINATION bin)
  endif()
  coursegate_tests(${name} ${name}-lib ${arg_TEST})
endfunction()
