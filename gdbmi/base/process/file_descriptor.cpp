#include "gdbmi/base/process/file_descriptor.h"

#include <unistd.h>

namespace stopline {

FileDescriptor::~FileDescriptor() {
    if (m_fd >= 0) {
        ::close(m_fd);
    }
}

} // namespace stopline
