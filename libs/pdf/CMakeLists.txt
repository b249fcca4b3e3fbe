# Pango breaks lines and finds a font for each letter, Cairo writes PDF that can be searched.
pkg_check_modules(pangocairo REQUIRED IMPORTED_TARGET pangocairo)
coursegate_lib(pdf PUBLIC coursegate_base PRIVATE PkgConfig::pangocairo)
