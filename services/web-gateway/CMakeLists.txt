find_library(oath oath REQUIRED) # TOTP codes

# The merged API description of all proxied daemons: GET /openapi.yaml.
file(GLOB descriptions CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/services/*/openapi.yaml)
set(openapi ${CMAKE_CURRENT_BINARY_DIR}/openapi.yaml)
set(merge ${CMAKE_SOURCE_DIR}/proto-schemas/http/merge)
add_custom_command(
  OUTPUT ${openapi}
  COMMAND ${PYTHON3} ${merge} ${openapi}
  DEPENDS ${merge} ${CMAKE_SOURCE_DIR}/proto-schemas/http/openapi.yaml ${descriptions}
  VERBATIM)

# The scripts and stylesheets of the daemons' pages are served from here, under the names that the daemons give them.
file(GLOB daemon_assets CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/services/*/pages/assets/*)
list(TRANSFORM daemon_assets REPLACE ".*/" "" OUTPUT_VARIABLE asset_names)
set(distinct_names ${asset_names})
list(REMOVE_DUPLICATES distinct_names)
if(NOT asset_names STREQUAL distinct_names)
  message(FATAL_ERROR "Two files in services/*/pages/assets have the same name: ${asset_names}")
endif()
list(FILTER daemon_assets EXCLUDE REGEX "/services/web-gateway/pages/assets/[^/]*$")
get_property(built_assets GLOBAL PROPERTY built_assets) # of daemons whose folders sort before this one

include(styles.cmake)

coursegate_service(web-gateway
  LIBS coursegate_runtime coursegate_http coursegate_db coursegate_outbox coursegate_events coursegate_amqp
    coursegate_site coursegate_slices coursegate_faults coursegate_courses coursegate_images coursegate_stepik coursegate_texts coursegate_input coursegate_mail
    coursegate_boomstream coursegate_probe coursegate_log coursegate_metrics nlohmann_json::nlohmann_json OpenSSL::Crypto PkgConfig::sodium
    coursegate_jose ${oath}
  ASSETS ${openapi} ${style_files} ${daemon_assets} ${built_assets})
