#include "tracelib/preload/features/checks/python_arrays.h"

#include "tracelib/preload/base/imports.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <cstring>

namespace stopline::preload {

namespace {

using trace::ValueClass;

/// Py_buffer, which is part of Python's stable ABI.
struct PythonBuffer {
    void* data;
    void* object;
    ssize_t bytes;
    ssize_t elementBytes;
    int readOnly;
    int dimensions;
    const char* format;
    void* further[4];
};

struct PythonArray {
    Word data;
    ValueClass values;
    std::uint8_t elementBytes;
};
/// A call has up to two buffers.
__thread PythonArray lastArrays[2] __attribute__((tls_model("initial-exec")));

/// `format` is in the syntax of Python's struct module.
ValueClass valuesOfFormat(const char* format) {
    format += std::strspn(format, "@=<>!");
    if (format[0] == '\0' || format[format[0] == 'Z' ? 2 : 1] != '\0') {
        return ValueClass::Raw;
    }
    if (format[0] == 'Z') {
        return ValueClass::Complex;
    }
    if (std::strchr("fdg", format[0]) != nullptr) {
        return ValueClass::Real;
    }
    if (std::strchr("hilqn", format[0]) != nullptr) {
        return ValueClass::Signed;
    }
    if (std::strchr("HILQN", format[0]) != nullptr) {
        return ValueClass::Unsigned;
    }
    return ValueClass::Raw; // bytes serve as storage for anything
}

int getBufferOfArray(void* object, PythonBuffer* buffer, int flags) {
    constexpr int kFormatAndStrides = 0x1c;
    const int result = python.getBuffer(object, buffer, flags);
    if (result != 0) {
        return result;
    }
    lastArrays[1] = std::exchange(lastArrays[0], {});
    if (PythonBuffer typed{}; python.getBuffer(object, &typed, kFormatAndStrides) == 0) {
        lastArrays[0] = {toWord(typed.data), valuesOfFormat(typed.format != nullptr ? typed.format : ""),
                         std::uint8_t(typed.elementBytes)};
        python.releaseBuffer(&typed);
    } else {
        python.restoreError(nullptr, nullptr, nullptr);
    }
    return result;
}

void* withArrayTypes(std::string_view symbol) {
    return symbol == "PyObject_GetBuffer" ? reinterpret_cast<void*>(getBufferOfArray) : nullptr;
}

const char* numpyNameOf(ValueClass values) {
    switch (values) {
    case ValueClass::Complex:
        return "complex";
    case ValueClass::Real:
        return "float";
    case ValueClass::Signed:
        return "int";
    default:
        return "uint";
    }
}

} // namespace

void watchPythonArrays() {
    if (!python.present) {
        return;
    }
    forEachModule([](const LoadedModule& module) {
        if (isMpi4py(module)) {
            redirectImports(module, withArrayTypes);
        }
        return 0;
    });
}

void checkPythonArray(const CheckedCall& call, Word buffer, const trace::TypeSignature& signature,
                      Reporter& reporter) {
    const PythonArray& array = lastArrays[lastArrays[0].data == buffer ? 0 : 1];
    if (buffer == 0 || array.data != buffer || trace::canHold(array.values, array.elementBytes, signature)) {
        return;
    }
    const std::string_view type = signature.runs[0].basic().name;
    const char* elements = numpyNameOf(array.values);
    reporter.report(RankProblem::BufferType, call.mark, {}, "%s uses %.*s for an array of %s%d.",
                    call.spec->name, int(type.size()), type.data(), elements, 8 * array.elementBytes);
}

void forgetPythonArrays() {
    lastArrays[0] = lastArrays[1] = {};
}

} // namespace stopline::preload
