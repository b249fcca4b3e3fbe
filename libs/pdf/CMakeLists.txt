# Pango breaks lines and finds a font for each letter, Cairo writes PDF that can be searched.
pkg_check_modules(pangocairo REQUIRED IMPORTED_TARGET pangocairo)
# It says -pthread, with which the precompiled headers were not made; libraries bring threads along anyway.
set_property(TARGET PkgConfig::pangocairo PROPERTY INTERFACE_COMPILE_OPTIONS)
coursegate_lib(pdf PUBLIC coursegate_base PRIVATE PkgConfig::pangocairo)
