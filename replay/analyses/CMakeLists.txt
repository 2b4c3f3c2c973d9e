stopline_component(stopline_findings checks/findings GROUPED APART hangs memory messages one_sided QT core USES stopline_recordings stopline_protocol)
stopline_component(stopline_report checks/report QT core USES stopline_findings stopline_output)

stopline_component(stopline_compare comparison GROUPED APART sections EXCEPT data_files differences QT core
    USES stopline_chains stopline_coverage stopline_debuginfo)
stopline_component(stopline_differences comparison/differences QT core USES stopline_compare stopline_source_versions)
add_subdirectory(comparison/data_files)

stopline_component(stopline_analyses_api session/api QT core USES stopline_session_api stopline_compare stopline_findings)
stopline_component(stopline_analysis_system session GROUPED EXCEPT api QT core USES stopline_debugger stopline_analyses_api stopline_differences)

stopline_component(stopline_explain_results explain/results QT core USES stopline_differences PRIVATE ZLIB::ZLIB)
stopline_component(stopline_explain explain GROUPED APART "plans|comparison" EXCEPT results QT core
    USES stopline_analyses_api stopline_explain_results stopline_report stopline_session_over_time)

stopline_component(stopline_session assembly QT core USES stopline_analysis_system stopline_explain)

stopline_join_units(stopline_findings)
stopline_join_units(stopline_compare)
stopline_join_units(stopline_analysis_system stopline_differences stopline_report stopline_analyses_api stopline_session)
