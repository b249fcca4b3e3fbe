# The compiled catalogue reader of Boost.Locale is all we want of it. The static library, because the shared one brings
# ICU (35 MB); see src/no_conversion.cpp. Time zones: cctz.
find_library(boost_locale libboost_locale.a REQUIRED)
find_library(cctz cctz REQUIRED)
find_program(msgcat msgcat REQUIRED)
find_program(msgfmt msgfmt REQUIRED)
coursegate_lib(texts PUBLIC coursegate_base PRIVATE ${boost_locale} ${cctz} nlohmann_json::nlohmann_json)

# What several say stands here, what one service alone says in its own po/. A catalogue that msgfmt finds fault with does not build.
get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
foreach(language ru uk en)
  file(GLOB of_services CONFIGURE_DEPENDS ${root}/services/*/po/${language}.po)
  set(texts ${CMAKE_CURRENT_SOURCE_DIR}/po/${language}.po ${of_services})
  set(catalogue ${CMAKE_CURRENT_BINARY_DIR}/${language}.mo)
  add_custom_command(
    OUTPUT ${catalogue}
    COMMAND ${msgcat} --use-first --output-file=${language}.po ${texts}
    COMMAND ${msgfmt} --check --output-file=${catalogue} ${language}.po
    DEPENDS ${texts}
    VERBATIM)
  list(APPEND catalogues ${catalogue})
endforeach()
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/compiled.cpp)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${embedded} "-D FILES=${catalogues}" -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${catalogues} embed.cmake
  COMMENT "Embedding the texts"
  VERBATIM)
target_sources(coursegate_texts PRIVATE ${embedded})
