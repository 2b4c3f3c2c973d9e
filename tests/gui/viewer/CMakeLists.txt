# Sample pictures for looking at: not a test.
add_executable(diagram_samples diagram_samples.cpp)
target_link_libraries(diagram_samples PRIVATE stopline_viewer stopline_viewer_synthetic Qt6::Test stopline_warnings stopline_sanitizers
                      stopline_qt)

# The same of races: by hand, or of a recording.
add_executable(race_samples race_samples.cpp)
target_link_libraries(race_samples PRIVATE stopline_viewer stopline_viewer_synthetic stopline_recordings Qt6::Test stopline_warnings
                      stopline_sanitizers stopline_qt)
