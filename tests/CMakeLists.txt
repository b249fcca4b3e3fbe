# Tests that belong to no single lib or service. pytest runs those of integration/ and e2e/.
# The crash-point shim is preloaded into daemons, behind the sanitizer's runtime where there is one: it needs none itself.
add_library(crashpoint SHARED crashpoint.c)
target_compile_options(crashpoint PRIVATE -Wno-pedantic -fno-sanitize=all)
target_link_options(crashpoint PRIVATE -fno-sanitize=all)
target_link_libraries(crashpoint PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(crashpoint PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
add_dependencies(programs crashpoint)
add_dependencies(core_programs crashpoint)

if(BUILD_TESTING)
  add_subdirectory(bench)
  add_subdirectory(contract)
  add_subdirectory(histories)
  add_subdirectory(lint)
  add_subdirectory(verdicts)
endif()
