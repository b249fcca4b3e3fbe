# Every slice.json and migration of the tree becomes part of this library. A new service folder, or a new file in one, is
# found by the globs; nothing else has to be touched.
get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
file(GLOB slice_declarations CONFIGURE_DEPENDS ${root}/services/*/slice.json)
file(GLOB slice_migrations CONFIGURE_DEPENDS ${root}/services/*/migrations/*/*.sql ${root}/services/*/sql/*/*.sql)
file(GLOB builtin_migrations CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/migrations/*.sql ${CMAKE_CURRENT_SOURCE_DIR}/sql/*.sql)

set(embedded ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp)
set(embedded_files ${slice_declarations} ${slice_migrations} ${builtin_migrations})
# The list is a file of its own, rewritten only when it changed, so that a removed file rebuilds too.
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/embedded.list CONTENT "${embedded_files}" @ONLY)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -D LIST=${CMAKE_CURRENT_BINARY_DIR}/embedded.list -D ROOT=${root} -D OUTPUT=${embedded}
    -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${embedded_files} ${CMAKE_CURRENT_BINARY_DIR}/embedded.list ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  COMMENT "Embedding slice declarations and migrations"
  VERBATIM)

set(test_modules all)
coursegate_lib(slices PUBLIC coursegate_base coursegate_db coursegate_amqp
  PRIVATE coursegate_log nlohmann_json::nlohmann_json fmt::fmt OpenSSL::Crypto)
coursegate_add_data_source(coursegate_slices ${embedded})
target_compile_definitions(coursegate_slices PRIVATE COURSEGATE_VERSION="${PROJECT_VERSION}")
