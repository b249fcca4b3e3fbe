# Precompiled headers. With -fpch-codegen, clang also leaves their inline functions and template instantiations out of
# each object that uses them. That code is compiled once, from the precompiled header, and linked into every program.
file(GLOB include_folders ${CMAKE_SOURCE_DIR}/libs/*/include)
file(CONFIGURE OUTPUT empty.cpp CONTENT "// A precompiled header needs a source to belong to.\n")

# precompile(NAME [DEFINITION…]) makes the targets precompiled_NAME and precompiled_NAME_code from NAME.hpp.
function(precompile name)
  set(target precompiled_${name})
  set(definitions FMT_SHARED ${ARGN}) # a header and its users must agree on these
  add_library(${target} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
  target_include_directories(${target} PRIVATE ${include_folders})
  target_compile_definitions(${target} PRIVATE ${definitions})
  target_compile_options(${target} PRIVATE -fpch-codegen)
  target_precompile_headers(${target} PRIVATE ${name}.hpp)

  # CMake has no rule for compiling a precompiled header into an object.
  set(header ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx${CMAKE_PCH_EXTENSION})
  set(object ${CMAKE_CURRENT_BINARY_DIR}/${name}.o)
  string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}")
  get_directory_property(options COMPILE_OPTIONS)
  # Sanitized programs spend much of their time in the strings, containers and JSON of this object, which is compiled
  # only once. Test programs link it first, so the object of their own header stays quick to compile.
  if(SANITIZE AND name STREQUAL common)
    list(APPEND options -O1)
  endif()
  add_custom_command(
    OUTPUT ${object}
    COMMAND ${CMAKE_CXX_COMPILER} ${flags} ${options} -w -ffunction-sections -fdata-sections -c ${header} -o ${object}
    DEPENDS ${header}
    VERBATIM)
  add_custom_target(${target}_object DEPENDS ${object})
  add_dependencies(${target}_object ${target})

  # The object refers to all our libraries, so the linker must drop the functions that a program does not use.
  add_library(${target}_code INTERFACE)
  add_dependencies(${target}_code ${target}_object)
  target_compile_definitions(${target}_code INTERFACE ${definitions})
  target_link_options(${target}_code INTERFACE ${object} -Wl,--gc-sections)
endfunction()

precompile(common)
if(BUILD_TESTING)
  precompile(tests CATCH_CONFIG_FAST_COMPILE) # an exception in an assertion ends its test case
  target_link_libraries(precompiled_tests PRIVATE coursegate_catch2)
endif()
