#include "tracelib/preload/features/checkpoint/unlogged_files.h"

#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/library_hashes.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <fcntl.h>
#include <link.h>
#include <sys/auxv.h>

namespace stopline::preload {

namespace {

/// A wrapper has its own account of a call that the log lacks.
bool hasBypassedWrappers() {
    return !thread.inInput && !thread.inLibrary && rank.owner;
}

/// The kernel's files have no useful times, and the store is this library's.
bool isProgramsFile(std::string_view path) {
    return !files::isWithin(path, "/sys") && !files::isWithin(path, "/proc") &&
           (!files::isWithin(path, "/dev") || files::isWithin(path, "/dev/shm")) &&
           path.find(files::kStorePrefix) == std::string_view::npos;
}

/// It tries each directory of the library path, and programs write their output to some of them.
bool isLoader(const void* code) {
    const auto* header = fromWord<const ElfW(Ehdr)*>(toWord(getauxval(AT_BASE)));
    return header != nullptr &&
           std::ranges::any_of(
               std::span(fromWord<const ElfW(Phdr)*>(toWord(header) + toWord(header->e_phoff)),
                         header->e_phnum),
               [&](const ElfW(Phdr) & segment) {
                   return segment.p_type == PT_LOAD &&
                          std::uint64_t(toWord(code) - toWord(header)) - segment.p_vaddr < segment.p_memsz;
               });
}

/// Other callers may look at a file's mode or links.
bool loadsSameLibrary(int descriptor, const void* code) {
    return isLoader(code) && libraryHashes.isUnchanged(descriptor);
}

/// The nearest directory above a missing file.
long openAncestor(int directory, const char* path) {
    long found = -ENOENT;
    for (files::Path rest(path); found == -ENOENT && rest.size() > 0;) {
        const std::size_t slash = rest.view().rfind('/');
        rest.shorten(slash == std::string_view::npos ? 0 : slash);
        const char* top = path[0] == '/' ? "/" : ".";
        found = kernel(SYS_openat, directory, rest.size() > 0 ? rest.c_str() : top, O_PATH);
    }
    return found;
}

} // namespace

void UnloggedFiles::noteRead(int descriptor, const void* code) const {
    struct stat status {};
    kernel(SYS_fstat, descriptor, &status);
    const bool isFile = (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) && status.st_size != 0;
    if (!isFile || thread.inLibrary || files::sys::nanoseconds(status.st_ctim) < m_unchangedBeforeNs) {
        return;
    }
    const LibraryScope scope;
    if (const files::Path path = files::pathOfDescriptor(descriptor);
        isProgramsFile(path) && !loadsSameLibrary(descriptor, code)) {
        dataLog.replayer.noteDifference("reads %s, which has changed since", path.c_str());
    }
}

void UnloggedFiles::noteLookUp(int directory, const char* path, const void* code) const {
    if (!hasBypassedWrappers()) {
        return;
    }
    const LibraryScope scope;
    long file = kernel(SYS_openat, directory, path, O_PATH);
    const bool isMissing = file == -ENOENT;
    if (isMissing && path[0] != '\0' && !isLoader(code)) {
        file = openAncestor(directory, path);
    }
    struct stat status {};
    // A directory changes with its entries, which only a listing shows.
    if (kernel(SYS_fstat, file, &status) == 0 && (isMissing || S_ISREG(status.st_mode)) &&
        files::sys::nanoseconds(status.st_ctim) >= m_unchangedBeforeNs &&
        isProgramsFile(files::pathOfDescriptor(static_cast<int>(file))) &&
        !loadsSameLibrary(static_cast<int>(file), code)) {
        dataLog.replayer.noteDifference(isMissing ? "looks for %s, whose directory has changed since"
                                                  : "reads %s, which has changed since",
                                        path);
    }
    kernel(SYS_close, file);
}

void UnloggedFiles::noteChange(const char* function, const char* path) {
    const bool isReadable = path != nullptr && kernel(SYS_faccessat, AT_FDCWD, path, F_OK) != -EFAULT;
    if (hasBypassedWrappers() && isReadable && isProgramsFile(path)) {
        dataLog.replayer.noteDoubt(trace::kIncomplete, 0,
                                   "makes the system call %s on %s, whose result is not in the data log",
                                   function, path);
    }
}

} // namespace stopline::preload
