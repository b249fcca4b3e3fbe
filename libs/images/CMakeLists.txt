# These read untrusted files, and are looked after with Debian's security updates.
pkg_check_modules(image_formats REQUIRED IMPORTED_TARGET libjpeg libpng16 libwebp libwebpdemux libexif lcms2)
# lcms2.h otherwise uses the keyword `register`, which C++17 removed.
add_compile_definitions(CMS_NO_REGISTER_KEYWORD)
find_library(qrencode qrencode REQUIRED)
coursegate_lib(images PUBLIC coursegate_base PRIVATE PkgConfig::image_formats ${qrencode} TEST ZLIB::ZLIB)
