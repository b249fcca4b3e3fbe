# Both read with limits, and are looked after with Debian's security updates.
pkg_check_modules(turbojpeg REQUIRED IMPORTED_TARGET libturbojpeg)
pkg_check_modules(png REQUIRED IMPORTED_TARGET libpng16)
find_library(qrencode qrencode REQUIRED)
coursegate_lib(images PUBLIC coursegate_base PRIVATE PkgConfig::turbojpeg PkgConfig::png ${qrencode})
