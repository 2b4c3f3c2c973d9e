# These three need only Qt Gui. With the window, they share its precompiled headers.
stopline_component(stopline_viewer_model model QT ${STOPLINE_PAINT_HEADERS} USES stopline_quantities stopline_words ${STOPLINE_PAINT_LIBRARY})
stopline_component(stopline_viewer_geometry geometry QT ${STOPLINE_PAINT_HEADERS} USES stopline_viewer_model)
stopline_component(stopline_viewer_paint paint QT ${STOPLINE_PAINT_HEADERS} USES stopline_viewer_geometry)
if(NOT STOPLINE_GUI)
    return()
endif()

find_package(Qt6 6.4 REQUIRED COMPONENTS Svg)
stopline_component(stopline_viewer widget QT widgets USES stopline_viewer_paint stopline_output PRIVATE Qt6::Svg)
# The definition that Qt6::Svg adds would not match the precompiled header.
set_target_properties(Qt6::Svg PROPERTIES INTERFACE_COMPILE_DEFINITIONS "")
