#include "tracelib/preload/checks/python_arrays.h"

#include "tracelib/preload/checks/python_api.h"

#include <cstring>
#include <link.h>
#include <sys/auxv.h>
#include <sys/mman.h>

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
    return format[0] == 'Z'                             ? ValueClass::Complex
           : std::strchr("fdg", format[0]) != nullptr   ? ValueClass::Real
           : std::strchr("hilqn", format[0]) != nullptr ? ValueClass::Signed
           : std::strchr("HILQN", format[0]) != nullptr
               ? ValueClass::Unsigned
               : ValueClass::Raw; // bytes serve as storage for anything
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

/// The interpreter comes before a preloaded library in the search order, so the import itself must change.
void redirectImport(const dl_phdr_info& module, const ElfW(Dyn) * dynamic, const char* name, void* function) {
    std::uint64_t entries[DT_JMPREL + 1] = {};
    for (; dynamic->d_tag != DT_NULL; ++dynamic) {
        if (std::size_t(dynamic->d_tag) < std::size(entries)) {
            entries[dynamic->d_tag] = dynamic->d_un.d_val;
        }
    }
    // glibc has relocated the addresses in a writable dynamic section.
    const auto table = [&](int tag) {
        return Word(entries[tag] + (entries[tag] < module.dlpi_addr ? module.dlpi_addr : 0));
    };
    const auto* symbols = fromWord<const ElfW(Sym)*>(table(DT_SYMTAB));
    const auto page = Word(getauxval(AT_PAGESZ));
    for (const auto& [start, bytes] : {std::pair(DT_JMPREL, DT_PLTRELSZ), std::pair(DT_RELA, DT_RELASZ)}) {
        for (const auto& relocation :
             std::span(fromWord<const ElfW(Rela)*>(table(start)), entries[bytes] / sizeof(ElfW(Rela)))) {
            const auto slot = Word(module.dlpi_addr + relocation.r_offset);
            const char* symbol =
                fromWord<const char*>(table(DT_STRTAB)) + symbols[ELF64_R_SYM(relocation.r_info)].st_name;
            if (std::strcmp(symbol, name) == 0 &&
                kernel(SYS_mprotect, slot / page * page, page, PROT_READ | PROT_WRITE) == 0) {
                *fromWord<void**>(slot) = function;
            }
        }
    }
}

} // namespace

void watchPythonArrays() {
    const auto examine = [](dl_phdr_info* module, std::size_t, void*) {
        for (const ElfW(Phdr) & segment : std::span(module->dlpi_phdr, module->dlpi_phnum)) {
            if (segment.p_type == PT_DYNAMIC && std::strstr(module->dlpi_name, "/mpi4py/MPI.") != nullptr) {
                redirectImport(*module, fromWord<const ElfW(Dyn)*>(Word(module->dlpi_addr + segment.p_vaddr)),
                               "PyObject_GetBuffer", reinterpret_cast<void*>(getBufferOfArray));
            }
        }
        return 0;
    };
    if (python.present) {
        dl_iterate_phdr(examine, nullptr);
    }
}

void checkPythonArray(const CheckedCall& call, Word buffer, const trace::TypeSignature& signature,
                      Reporter& reporter) {
    const PythonArray& array = lastArrays[lastArrays[0].data == buffer ? 0 : 1];
    if (buffer == 0 || array.data != buffer || trace::canHold(array.values, array.elementBytes, signature)) {
        return;
    }
    const std::string_view type = signature.runs[0].basic().name;
    const char* elements = array.values == ValueClass::Complex  ? "complex"
                           : array.values == ValueClass::Real   ? "float"
                           : array.values == ValueClass::Signed ? "int"
                                                                : "uint";
    reporter.report(RankProblem::BufferType, call.mark, {}, "%s uses %.*s for an array of %s%d.",
                    call.spec->name, int(type.size()), type.data(), elements, 8 * array.elementBytes);
}

void forgetPythonArrays() {
    lastArrays[0] = lastArrays[1] = {};
}

} // namespace stopline::preload
