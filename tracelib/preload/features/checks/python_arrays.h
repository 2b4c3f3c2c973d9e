// Compares datatypes with the arrays that a Python program passes to mpi4py.
#pragma once

#include "tracelib/preload/features/checks/reporter.h"

namespace stopline::preload {

/// Makes mpi4py note the element type of each buffer that it asks Python for.
void watchPythonArrays();
/// Reports a datatype that contradicts the array at this address, if mpi4py has just asked for one.
void checkPythonArray(const CheckedCall& call, Word buffer, const trace::TypeSignature& signature,
                      Reporter& reporter);
void forgetPythonArrays();

} // namespace stopline::preload
