# lottie_light.js, the player that makes gifts move, from npm's lottie-web (Debian has none). Sets `lottie_player` to
# the file. Without npm or its registry the build goes on, and gifts keep their still pictures.
set(lottie_version 5.13.0)
set(lottie_sha256 00f306a9b5669abf9622c418b549681d1b858e0b7fa7ea6adc0772ca57c3fd4f)
set(lottie_folder ${CMAKE_CURRENT_BINARY_DIR}/lottie-${lottie_version})
set(lottie_player ${lottie_folder}/lottie_light.js)
set(lottie_archive ${lottie_folder}/lottie-web-${lottie_version}.tgz)

if(NOT EXISTS ${lottie_player})
  file(MAKE_DIRECTORY ${lottie_folder})
  execute_process(COMMAND npm pack --silent --ignore-scripts lottie-web@${lottie_version}
    WORKING_DIRECTORY ${lottie_folder} TIMEOUT 60 OUTPUT_QUIET RESULT_VARIABLE lottie_failure)
  if(lottie_failure)
    message(WARNING "npm could not fetch lottie-web (${lottie_failure}): gifts will not move.")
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
