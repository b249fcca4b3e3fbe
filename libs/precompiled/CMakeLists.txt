# Precompiled headers, which all targets share.
file(GLOB include_folders ${CMAKE_SOURCE_DIR}/libs/*/include)
file(CONFIGURE OUTPUT empty.cpp CONTENT "// A precompiled header needs a source to belong to.\n")

# precompile(NAME [DEFINITION…]) makes the target precompiled_NAME from NAME.hpp.
function(precompile name)
  set(target precompiled_${name})
  add_library(${target} OBJECT ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
  target_include_directories(${target} PRIVATE ${include_folders})
  target_compile_definitions(${target} PUBLIC FMT_SHARED ${ARGN}) # a header and its users must agree on these
  target_precompile_headers(${target} PRIVATE ${name}.hpp)
endfunction()

precompile(common)
if(BUILD_TESTING)
  precompile(tests CATCH_CONFIG_FAST_COMPILE) # an exception in an assertion ends its test case
  target_link_libraries(precompiled_tests PRIVATE coursegate_catch2)
endif()
