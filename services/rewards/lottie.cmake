# lottie_light.js, the player that makes gifts move, from npm's lottie-web (Debian has none). Sets `lottie_player` to
# the file. Without the registry the build goes on, and gifts keep their still pictures.
set(NPM_REGISTRY https://registry.npmjs.org CACHE STRING "Where the build fetches lottie-web")
set(lottie_version 5.13.0)
set(lottie_sha256 00f306a9b5669abf9622c418b549681d1b858e0b7fa7ea6adc0772ca57c3fd4f)
set(lottie_folder ${CMAKE_CURRENT_BINARY_DIR}/lottie-${lottie_version})
set(lottie_player ${lottie_folder}/lottie_light.js)
set(lottie_archive ${lottie_folder}/lottie-web-${lottie_version}.tgz)

if(NOT EXISTS ${lottie_player})
  file(DOWNLOAD ${NPM_REGISTRY}/lottie-web/-/lottie-web-${lottie_version}.tgz ${lottie_archive}
    TIMEOUT 60 TLS_VERIFY ON STATUS lottie_status)
  if(NOT lottie_status MATCHES "^0;")
    message(WARNING "lottie-web could not be fetched from ${NPM_REGISTRY} (${lottie_status}): gifts will not move.")
    set(lottie_player "")
    return()
  endif()
  file(SHA256 ${lottie_archive} lottie_found)
  if(NOT lottie_found STREQUAL lottie_sha256)
    message(FATAL_ERROR "${lottie_archive} has the SHA-256 ${lottie_found}, not ${lottie_sha256}.")
  endif()
  file(ARCHIVE_EXTRACT INPUT ${lottie_archive} DESTINATION ${lottie_folder}
    PATTERNS package/LICENSE.md package/build/player/lottie_light.min.js)
  file(READ ${lottie_folder}/package/LICENSE.md lottie_licence)
  file(READ ${lottie_folder}/package/build/player/lottie_light.min.js lottie_code)
  file(WRITE ${lottie_player} "/*! lottie-web ${lottie_version}\n${lottie_licence}*/\n${lottie_code}")
endif()
