# The compiled catalogue reader of Boost.Locale is all we want of it. The static library adds only that reader, which
# refers to ICU's converters. Time zones: cctz.
find_package(ICU REQUIRED COMPONENTS uc)
find_library(boost_locale libboost_locale.a REQUIRED)
find_library(cctz cctz REQUIRED)
find_program(msgcat msgcat REQUIRED)
find_program(msgen msgen REQUIRED)
find_program(msgfmt msgfmt REQUIRED)
coursegate_lib(texts PUBLIC coursegate_base PRIVATE ${boost_locale} ICU::uc ${cctz} nlohmann_json::nlohmann_json)

# Shared translations are here; those of a single service are in its own po/. A catalogue that msgfmt rejects fails
# the build.
get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
foreach(language ru uk)
  file(GLOB of_services CONFIGURE_DEPENDS ${root}/services/*/po/${language}.po)
  set(texts ${CMAKE_CURRENT_SOURCE_DIR}/po/${language}.po ${of_services})
  set(catalogue ${CMAKE_CURRENT_BINARY_DIR}/${language}.mo)
  add_custom_command(
    OUTPUT ${catalogue}
    COMMAND ${msgcat} --use-first --no-wrap --output-file=${language}.po ${texts}
    COMMAND ${msgfmt} --check --output-file=${catalogue} ${language}.po
    DEPENDS ${texts}
    VERBATIM)
  list(APPEND catalogues ${catalogue})
endforeach()

# English is generated. Falling back to the key is not enough: a notification carries only the singular of its text, and
# the catalogue has to supply the plural.
set(catalogue ${CMAKE_CURRENT_BINARY_DIR}/en.mo)
add_custom_command(
  OUTPUT ${catalogue}
  COMMAND sed -f ${CMAKE_CURRENT_SOURCE_DIR}/english.sed ru.po | ${msgen} --output-file=en.po -
  COMMAND ${msgfmt} --check --output-file=${catalogue} en.po
  DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/ru.mo english.sed
  VERBATIM)
list(APPEND catalogues ${catalogue})

set(embedded ${CMAKE_CURRENT_BINARY_DIR}/compiled.cpp)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${embedded} "-D FILES=${catalogues}" -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${catalogues} embed.cmake
  COMMENT "Embedding the texts"
  VERBATIM)
coursegate_add_data_source(coursegate_texts ${embedded})
