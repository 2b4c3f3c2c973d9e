# The window's session, played by a script: linked before anything could ask for the real one.
add_library(stopline_scripted_session STATIC scripted_history.cpp scripted_races.cpp scripted_recording.cpp scripted_session.cpp
    scripted_session.h ../../../replay/session/session.h)
set_target_properties(stopline_scripted_session PROPERTIES AUTOMOC ON)
target_link_libraries(stopline_scripted_session PUBLIC stopline_inspect
                      PRIVATE stopline_warnings stopline_sanitizers stopline_qt)
stopline_precompile(stopline_scripted_session gtest)
