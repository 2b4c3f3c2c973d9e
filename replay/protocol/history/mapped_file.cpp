#include "replay/protocol/history/mapped_file.h"

#include "replay/protocol/history/history_error.h"

#include <sys/mman.h>
#include <sys/stat.h>

namespace stopline::history {

MappedFile::MappedFile(int file, Access access, const std::string& name) {
    struct stat status {};
    if (::fstat(file, &status) != 0) {
        throw HistoryError::ofSystem(name + " cannot be read");
    }
    const auto size = std::size_t(status.st_size);
    if (size == 0) {
        return;
    }
    void* memory = ::mmap(nullptr, size, access == Access::Write ? PROT_READ | PROT_WRITE : PROT_READ,
                          MAP_SHARED, file, 0);
    if (memory == MAP_FAILED) {
        throw HistoryError::ofSystem(name + " cannot be mapped");
    }
    m_bytes = {static_cast<std::byte*>(memory), size};
}

MappedFile::~MappedFile() {
    if (!m_bytes.empty()) {
        ::munmap(m_bytes.data(), m_bytes.size());
    }
}

} // namespace stopline::history
