# Going back in Debian's builds of production programs. tests/packages-long.txt lists their packages.
checkpoint_tests(production openmpi ${MPIRUN_OPENMPI} "")
get_property(names DIRECTORY PROPERTY TESTS)
set_tests_properties(${names} PROPERTIES LABELS "production;long" PROCESSORS 2)
