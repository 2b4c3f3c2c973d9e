#include "tracelib/files/disk_flag.h"

#include "tracelib/files/path.h"

namespace stopline::files {

DiskFlag::DiskFlag(Meaning meaning, dev_t device) {
    FixedText<64> name(meaning == Meaning::HoldsLog ? "stopline-log-" : "stopline-full-");
    (name.hex(static_cast<std::uint64_t>(syscall(SYS_getuid))) << "-").hex(device);
    m_address.sun_family = AF_UNIX;
    std::memcpy(m_address.sun_path + 1, name.c_str(), name.size());
}

DiskFlag::~DiskFlag() {
    if (m_socket >= 0) {
        syscall(SYS_close, m_socket);
    }
}

long DiskFlag::socketAfter(long systemCall) const {
    const long socket = syscall(SYS_socket, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (socket >= 0 && syscall(systemCall, socket, &m_address, sizeof m_address) != 0) {
        syscall(SYS_close, socket);
        return -1;
    }
    return socket;
}

void DiskFlag::raise() {
    m_socket = m_socket >= 0 ? m_socket : socketAfter(SYS_bind);
}

bool DiskFlag::isRaised() const {
    const long socket = socketAfter(SYS_connect);
    return socket >= 0 && syscall(SYS_close, socket) == 0;
}

} // namespace stopline::files
