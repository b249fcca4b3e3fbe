# Each script of this folder is the CTest test lint/NAME. A lint with the label `programs` runs the built programs, and
# one with the label `slow` is left to tests/run --all.
function(add_lint name labels)
  add_test(NAME lint/${name} COMMAND ${ARGN} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
  set_tests_properties(lint/${name} PROPERTIES LABELS "lint;${labels}" SKIP_RETURN_CODE 77 TIMEOUT 3000)
endfunction()

add_lint(commands programs ${CMAKE_CURRENT_SOURCE_DIR}/commands ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_lint(docs "" ${CMAKE_SOURCE_DIR}/docs/write --check)
# The reference of settings comes from all daemons, including the modules.
add_lint(docs-settings "programs;slow" ${CMAKE_SOURCE_DIR}/docs/write --check ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_lint(compose "" ${CMAKE_SOURCE_DIR}/deploy/docker/write-compose --check)
# These need the whole Git history, and plain tests/run must also pass in a shallow clone or a source archive.
foreach(name tidy javascript python-types)
  add_lint(${name} slow ${CMAKE_CURRENT_SOURCE_DIR}/${name})
endforeach()

file(GLOB scripts LIST_DIRECTORIES false RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *)
foreach(name IN LISTS scripts)
  if(name MATCHES "^[a-z_-]+$" AND NOT TEST lint/${name})
    add_lint(${name} "" ${CMAKE_CURRENT_SOURCE_DIR}/${name})
  endif()
endforeach()
