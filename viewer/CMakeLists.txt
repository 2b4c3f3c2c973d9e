find_package(Qt6 6.4 REQUIRED COMPONENTS Svg)

stopline_component(stopline_viewer_model model QT widgets USES stopline_words Qt6::Widgets)
stopline_component(stopline_viewer_geometry geometry QT widgets USES stopline_viewer_model)
stopline_component(stopline_viewer_paint paint QT widgets USES stopline_viewer_geometry)
stopline_component(stopline_viewer widget QT widgets USES stopline_viewer_paint PRIVATE Qt6::Svg)
# The definition that Qt6::Svg adds would not match the precompiled header.
set_target_properties(Qt6::Svg PROPERTIES INTERFACE_COMPILE_DEFINITIONS "")
