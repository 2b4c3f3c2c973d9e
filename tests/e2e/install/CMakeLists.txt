stopline_python_tests(install TIMEOUT 300)
stopline_python_tests(toolchain TIMEOUT 3600 RESOURCE_LOCK toolchains LABELS long)
stopline_python_tests(bundle TIMEOUT 3600 RESOURCE_LOCK toolchains LABELS long FIXTURES_REQUIRED bundle)
set_tests_properties(e2e.bundle.archive PROPERTIES FIXTURES_REQUIRED "" FIXTURES_SETUP bundle)
