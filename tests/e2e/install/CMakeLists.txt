stopline_python_tests(install TIMEOUT 300)
stopline_python_tests(toolchain TIMEOUT 3600 RESOURCE_LOCK toolchains LABELS long)
