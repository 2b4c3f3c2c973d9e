# Timelines by hand, shared with the widget tests and the benchmark.
add_library(stopline_viewer_synthetic STATIC support/synthetic.h support/synthetic.cpp)
target_link_libraries(stopline_viewer_synthetic PUBLIC stopline_timeline PRIVATE stopline_warnings stopline_sanitizers)

stopline_unit_tests(viewer_tests FOLDERS model geometry paint PREFIX viewer.
    ALONE geometry/geometry_races_test.cpp geometry/geometry_test.cpp
    LIBRARIES stopline_viewer stopline_viewer_synthetic)
