# Jobs on Debian's kernel under QEMU. They are one test, because they share the boot and the guest's page cache.
add_test(NAME e2e.guest.debian_kernel COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/guest_test.py -v)
set_tests_properties(e2e.guest.debian_kernel PROPERTIES LABELS "e2e;guest;long" TIMEOUT 5400 RESOURCE_LOCK mpi
    ENVIRONMENT "STOPLINE_TEST_BUILD=${CMAKE_BINARY_DIR}")
