stopline_unit_tests(app_tests FOLDERS cli dap LIBRARIES stopline_dap)
