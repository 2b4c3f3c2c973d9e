#include "tracelib/preload/features/files/listing.h"
#include "tracelib/preload/base/aside.h"

#include <algorithm>
#include <array>
#include <sys/mman.h>

namespace stopline::preload::files {

namespace {

/// The directories of the store that can add or hide entries of `directory`.
std::array<StorePath, 2> bucketsOf(const View& view, const Path& directory) {
    // Every path that a live job changes has an original, so its layer adds no names.
    return {view.store().bucket(kOriginals, directory), view.store().bucket(view.layer().files(), directory)};
}

} // namespace

bool Listing::differsFromReal(const View& view, const Path& directory) {
    return std::ranges::any_of(bucketsOf(view, directory),
                               [](const StorePath& bucket) { return sys::exists(bucket.c_str()); });
}

Listing::Listing(const View& view, const Path& directory) {
    // If names are missing from the real directory, all names are created in a scratch directory. That
    // removes duplicates, and on a file system that orders by hash it gives the order of the recorded run.
    const StorePath scratch = view.store().temporary();
    bool merges = false;
    const auto addName = [&](const char* name) {
        merges = merges || sys::makeDirectory(scratch.c_str());
        if (!merges || !sys::makeSymlink("name", StorePath(scratch).descend(name).c_str())) {
            view.noteWriteError(errno);
        }
    };
    if (view.redirects()) {
        for (const StorePath& bucket : bucketsOf(view, directory)) {
            sys::forEachName(bucket.c_str(), [&](const char* name) {
                Path path(directory);
                if (!sys::exists(path.descend(name).c_str()) && view.find(path).exists()) {
                    addName(name);
                }
            });
        }
    }
    if (merges) {
        sys::forEachName(directory.c_str(), addName);
        addVisible(view, directory, scratch.c_str());
        sys::eraseTree(scratch);
    } else {
        addVisible(view, directory, directory.c_str());
    }
    if (m_count == 0) { // the directory exists only in the store
        add(".", view.find(directory).state);
        add("..", view.find(directory).state);
    }
}

Listing::~Listing() {
    if (m_entries != nullptr) {
        munmap(m_entries, m_capacity * sizeof(dirent));
    }
}

void Listing::addVisible(const View& view, const Path& directory, const char* namesFrom) {
    sys::forEachEntry(namesFrom, [&](const char* name) {
        Path path(directory);
        const Node node = view.find(sys::isDots(name) ? path : path.descend(name));
        if (node.exists() && !std::string_view(name).starts_with(kStorePrefix)) {
            add(name, node.state);
        }
    });
}

void Listing::add(const char* name, const FileState& state) {
    m_hasFiles = m_hasFiles || !sys::isDots(name);
    if (m_count == m_capacity) {
        const std::size_t larger = std::max<std::size_t>(128, 2 * m_capacity);
        void* memory = m_entries == nullptr ? mmap(asideAddress(), larger * sizeof(dirent),
                                                   PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
                                            : mremap(m_entries, m_capacity * sizeof(dirent),
                                                     larger * sizeof(dirent), MREMAP_MAYMOVE);
        if (memory == MAP_FAILED) {
            return;
        }
        m_entries = static_cast<dirent*>(memory);
        m_capacity = larger;
    }
    dirent& entry = m_entries[m_count++];
    entry.d_ino = state.inode;
    entry.d_off = static_cast<off_t>(m_count);
    entry.d_reclen = sizeof entry;
    entry.d_type = IFTODT(state.mode);
    std::memcpy(entry.d_name, name, strnlen(name, sizeof entry.d_name - 1));
}

dirent* Listing::next() {
    return m_position < m_count ? &m_entries[m_position++] : nullptr;
}

} // namespace stopline::preload::files
