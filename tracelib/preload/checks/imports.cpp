#include "tracelib/preload/checks/imports.h"

#include <algorithm>
#include <cstring>
#include <sys/auxv.h>
#include <sys/mman.h>

namespace stopline::preload {

void forEachModule(Call<const LoadedModule&> visit) {
    dl_iterate_phdr(
        [](dl_phdr_info* module, std::size_t, void* given) {
            (*static_cast<Call<const LoadedModule&>*>(given))(
                {module->dlpi_name, Word(module->dlpi_addr), {module->dlpi_phdr, module->dlpi_phnum}});
            return 0;
        },
        &visit);
}

bool isMpi4py(const LoadedModule& module) {
    return std::strstr(module.path, "/mpi4py/MPI.") != nullptr;
}

void redirectImports(const LoadedModule& module, void* (*replacementOf)(std::string_view symbol)) {
    const auto segment = std::ranges::find(module.segments, ElfW(Word){PT_DYNAMIC}, &ElfW(Phdr)::p_type);
    if (segment == module.segments.end()) {
        return;
    }
    Word entries[DT_JMPREL + 1] = {};
    for (const auto* dynamic = fromWord<const ElfW(Dyn)*>(module.base + Word(segment->p_vaddr));
         dynamic->d_tag != DT_NULL; ++dynamic) {
        if (std::size_t(dynamic->d_tag) < std::size(entries)) {
            entries[dynamic->d_tag] = Word(dynamic->d_un.d_val);
        }
    }
    // glibc has relocated the addresses in a writable dynamic section.
    const auto table = [&](int tag) { return entries[tag] + (entries[tag] < module.base ? module.base : 0); };
    const auto* symbols = fromWord<const ElfW(Sym)*>(table(DT_SYMTAB));
    const auto page = Word(getauxval(AT_PAGESZ));
    Word writablePage = 0;
    for (const auto& [start, bytes] : {std::pair(DT_JMPREL, DT_PLTRELSZ), std::pair(DT_RELA, DT_RELASZ)}) {
        for (const auto& relocation : std::span(fromWord<const ElfW(Rela)*>(table(start)),
                                                std::size_t(entries[bytes]) / sizeof(ElfW(Rela)))) {
            const std::size_t symbol = ELF64_R_SYM(relocation.r_info);
            void* const function =
                symbol != 0 ? replacementOf(fromWord<const char*>(table(DT_STRTAB)) + symbols[symbol].st_name)
                            : nullptr;
            const Word slot = module.base + Word(relocation.r_offset);
            if (function != nullptr &&
                (slot / page == writablePage ||
                 kernel(SYS_mprotect, slot / page * page, page, PROT_READ | PROT_WRITE) == 0)) {
                writablePage = slot / page;
                *fromWord<void**>(slot) = function;
            }
        }
    }
}

} // namespace stopline::preload
