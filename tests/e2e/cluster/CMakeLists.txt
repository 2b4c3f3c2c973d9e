stopline_python_tests(cluster TIMEOUT 400)
