#include "tracelib/preload/files/stdio_hook.h"

#include <cstdint>
#include <dlfcn.h>
#include <initializer_list>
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

bool overwriteSlot(void*& slot, void* value) {
    const auto pageSize = static_cast<std::size_t>(getpagesize());
    char* page = reinterpret_cast<char*>(&slot) - reinterpret_cast<std::uintptr_t>(&slot) % pageSize;
    if (mprotect(page, pageSize, PROT_READ | PROT_WRITE) != 0) {
        return false;
    }
    slot = value;
    if (isSealedPage(page)) {
        mprotect(page, pageSize, PROT_READ);
    }
    return true;
}

} // namespace

bool replaceStdioFunction(const char* name, void* replacement) {
    const void* original = dlsym(RTLD_NEXT, name);
    int replaced = 0;
    for (const char* tableName : {"_IO_file_jumps", "_IO_wfile_jumps"}) {
        auto** table = static_cast<void**>(dlsym(RTLD_NEXT, tableName));
        if (table == nullptr || original == nullptr) {
            return false;
        }
        for (void*& slot : std::span(table, kJumpTableSlots)) {
            replaced += slot == original && overwriteSlot(slot, replacement) ? 1 : 0;
        }
    }
    return replaced == 2;
}

} // namespace stopline::preload::files
