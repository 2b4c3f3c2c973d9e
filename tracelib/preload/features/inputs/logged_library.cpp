#include "tracelib/preload/features/inputs/logged_library.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/inputs/logged_descriptors.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>

namespace stopline::preload {

namespace {

constexpr std::int64_t kMostGeneratedBytes = std::int64_t{1} << 30;
/// An older library may lie in the cache of a JIT compiler.
constexpr std::int64_t kMostCachedBytes = std::int64_t{8} << 20;

bool isInstalled(std::string_view path) {
    return path.find("/lib/") != std::string_view::npos || path.find("/lib64/") != std::string_view::npos;
}

bool isLoadedAs(const char* path) {
    bool found = false;
    forEachModule([&](const LoadedModule& module) {
        found = std::strcmp(module.path, path) == 0;
        return found ? -1 : 0;
    });
    return found;
}

/// Empty without memory.
std::span<std::byte> takeBytes(std::int64_t count) {
    void* bytes = mapAside(-1, static_cast<std::size_t>(count), PROT_READ | PROT_WRITE);
    return {static_cast<std::byte*>(bytes), bytes != nullptr ? static_cast<std::size_t>(count) : 0};
}

void releaseBytes(std::span<std::byte> bytes) {
    if (!bytes.empty()) {
        kernel(SYS_munmap, bytes.data(), bytes.size());
    }
}

bool readStart(const char* path, std::span<std::byte> to) {
    const long file = kernel(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    for (long bytes = 0; !to.empty() && (bytes = kernel(SYS_read, file, to.data(), to.size())) > 0;) {
        to = to.subspan(static_cast<std::size_t>(bytes));
    }
    kernel(SYS_close, file);
    return to.empty();
}

AddressRange rangeOf(const LoadedModule& module) {
    std::uint64_t begin = UINT64_MAX;
    std::uint64_t end = 0;
    for (const ElfW(Phdr) & segment : module.segments) {
        if (segment.p_type == PT_LOAD) {
            begin = std::min(begin, segment.p_vaddr);
            end = std::max(end, segment.p_vaddr + segment.p_memsz);
        }
    }
    return end == 0 ? AddressRange{} : AddressRange{std::uint64_t(module.base) + begin, end - begin};
}

} // namespace

LoggedLibrary::LoggedLibrary(const char* name, const char* path) : m_name(name), m_path(path) {
    const KeepErrno keep;
    InputCall input("dlopen");
    if (!input.active()) {
        return;
    }
    const auto read = [this] {
        m_file = examine();
        if (m_file.kept != 0 && !rank.replays()) {
            m_contents = takeBytes(m_file.bytes);
            m_file.kept = !m_contents.empty() && readStart(m_path, m_contents) ? 1 : 0;
        }
        return 0;
    };
    input.named(name).changes().run(read, Filled::object(&m_file));
    m_active = input.active();
    m_replayed = input.replayed();
    if (m_replayed && m_file.kept != 0) {
        m_contents = takeBytes(m_file.bytes);
    }
    if (m_replayed && m_file.kept != 0 && m_contents.empty()) {
        dataLog.replayer.end(trace::PastEnd::Failed, "has no memory for the library %s", name);
    }
    input.exchange(m_contents.data(), m_file.kept != 0 ? m_contents.size() : 0);
    // On another machine, an installed library has another date.
    if (m_replayed && !isKnown() && !wasLoaded() && rank.dataControl->descendsFromLive()) {
        if (const File now = examine(); now.bytes != m_file.bytes || now.modifiedNs != m_file.modifiedNs) {
            dataLog.replayer.noteDifference("loads %s, which has changed since", name);
        }
    }
}

LoggedLibrary::~LoggedLibrary() {
    releaseBytes(m_contents);
}

LoggedLibrary::File LoggedLibrary::examine() const {
    if (isLoadedAs(m_path)) {
        return {.loaded = 1};
    }
    struct stat status {};
    if (const long result = kernel(SYS_newfstatat, AT_FDCWD, m_path, &status, 0); result < 0) {
        return {.error = static_cast<std::int32_t>(-result)};
    }
    File file{status.st_size, files::sys::nanoseconds(status.st_mtim)};
    const bool generated = loggedDescriptors.hasChangedInRun(status);
    std::int64_t most = kMostCachedBytes;
    if (generated) {
        most = kMostGeneratedBytes;
    } else if (isInstalled(m_name)) {
        most = 0;
    }
    file.generated = generated ? 1 : 0;
    file.kept = S_ISREG(status.st_mode) && file.bytes > 0 && file.bytes <= most ? 1 : 0;
    return file;
}

bool LoggedLibrary::isUnchanged() const {
    struct stat status {};
    if (m_contents.empty() || kernel(SYS_newfstatat, AT_FDCWD, m_path, &status, 0) != 0 ||
        status.st_size != m_file.bytes) {
        return false;
    }
    const std::span<std::byte> now = takeBytes(m_file.bytes);
    const bool same = readStart(m_path, now) && std::ranges::equal(now, m_contents);
    releaseBytes(now);
    return same;
}

int LoggedLibrary::writeTo(long descriptor) const {
    return writeFully(descriptor, m_contents.data(), m_contents.size(), 0);
}

void LoggedLibrary::finish(void* handle) const {
    if (!m_active) {
        return;
    }
    const KeepErrno keep;
    const long loaded = handle != nullptr ? 1 : 0;
    if (InputCall("the end of dlopen").run([loaded] { return loaded; }) != loaded) {
        dataLog.replayer.noteDifference("%s %s, unlike the live run", loaded != 0 ? "loads" : "cannot load",
                                        m_name);
    }
    if (handle != nullptr && m_file.bytes > 0 && (m_file.generated != 0 || !isInstalled(m_name))) {
        ++ownLibraries;
    }
    if (handle != nullptr && m_file.generated != 0) {
        rank.mappedFiles.add(rangeOf(moduleAt(toWord(static_cast<const link_map*>(handle)->l_ld))),
                             MappedFiles::Kind::Library);
    }
}

} // namespace stopline::preload
