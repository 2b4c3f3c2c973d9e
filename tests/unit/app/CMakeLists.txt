stopline_unit_tests(app_tests FOLDERS dap LIBRARIES stopline_dap)
