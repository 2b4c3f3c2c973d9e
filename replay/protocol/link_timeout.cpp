#include "replay/protocol/link_timeout.h"

#include "gdbmi/base/quantities/quantities.h"

#include <algorithm>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

namespace stopline::agent {

std::chrono::seconds linkTimeout() {
    using namespace std::chrono_literals;
    // TCP doubles its pauses, so the first retransmission after an outage of 30 s can come at 60 s.
    constexpr std::chrono::seconds kDefault = 75s;
    const std::chrono::seconds given = quantity::secondsInVariable(kLinkTimeoutVariable).value_or(0s);
    return given > 0s ? std::clamp<std::chrono::seconds>(given, 2s, 24h) : kDefault;
}

void limitOutage(int socket, std::chrono::seconds timeout) {
    const auto set = [socket](int level, int option, int value) {
        ::setsockopt(socket, level, option, &value, sizeof value);
    };
    const int seconds = static_cast<int>(timeout.count());
    const int probeEvery = std::clamp(seconds / 10, 1, 5);
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
    set(IPPROTO_TCP, TCP_KEEPIDLE, probeEvery);
    set(IPPROTO_TCP, TCP_KEEPINTVL, probeEvery);
    set(IPPROTO_TCP, TCP_USER_TIMEOUT, seconds * 1000);
}

} // namespace stopline::agent
