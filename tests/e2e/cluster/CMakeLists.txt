stopline_python_tests(cluster TIMEOUT 400)
stopline_python_tests(remote TIMEOUT 400 LABELS long)
