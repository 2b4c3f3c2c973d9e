#include "tracelib/preload/features/files/stdio_hook.h"

#include "tracelib/preload/base/own_lookup.h"

#include <cstdint>
#include <dlfcn.h>
#include <link.h>
#include <span>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::preload::files {

namespace {

/// The length of glibc's struct _IO_jump_t, which is part of its ABI.
constexpr std::size_t kJumpTableSlots = 21;

/// Whether the loader has made the page read-only after relocation.
bool isSealedPage(void* page) {
    const auto covers = [](dl_phdr_info* module, std::size_t, void* wanted) {
        const std::uintptr_t pageEnd =
            reinterpret_cast<std::uintptr_t>(wanted) + static_cast<std::uintptr_t>(getpagesize());
        for (const auto& segment : std::span(module->dlpi_phdr, module->dlpi_phnum)) {
            const std::uintptr_t start = module->dlpi_addr + segment.p_vaddr;
            if (segment.p_type == PT_GNU_RELRO && start < pageEnd && pageEnd <= start + segment.p_memsz) {
                return 1;
            }
        }
        return 0;
    };
    return dl_iterate_phdr(covers, page) != 0;
}

void overwriteSlot(void*& slot, void* value) {
    const auto pageSize = static_cast<std::size_t>(getpagesize());
    char* page = reinterpret_cast<char*>(&slot) - reinterpret_cast<std::uintptr_t>(&slot) % pageSize;
    if (mprotect(page, pageSize, PROT_READ | PROT_WRITE) != 0) {
        return;
    }
    slot = value;
    if (isSealedPage(page)) {
        mprotect(page, pageSize, PROT_READ);
    }
}

} // namespace

void replaceStdioFunction(const char* name, void* replacement, const FILE* stream) {
    const void* original = ownSymbol(RTLD_NEXT, name);
    const auto replaceIn = [&](void* table) {
        for (void*& slot : std::span(static_cast<void**>(table), table != nullptr ? kJumpTableSlots : 0)) {
            if (slot == original && original != nullptr) {
                overwriteSlot(slot, replacement);
            }
        }
    };
    if (stream != nullptr) {
        replaceIn(*reinterpret_cast<void* const*>(stream + 1));
    } else {
        replaceIn(ownSymbol(RTLD_NEXT, "_IO_file_jumps"));
        replaceIn(ownSymbol(RTLD_NEXT, "_IO_wfile_jumps"));
    }
}

} // namespace stopline::preload::files
