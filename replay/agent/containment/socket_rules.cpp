#include "replay/agent/containment/socket_rules.h"

#include "gdbmi/base/process/host_facts.h"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <fcntl.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/stat.h>
#include <sys/un.h>

namespace stopline::containment {

namespace {

constexpr const char* kUnknownPeer = "use a socket of an unknown kind";

/// Empty for an address of another family.
std::string numericHost(const sockaddr* address) {
    constexpr std::string_view kMappedPrefix = "::ffff:";
    if (address == nullptr || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) {
        return {};
    }
    std::array<char, NI_MAXHOST> buffer{};
    const socklen_t bytes = address->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    ::getnameinfo(address, bytes, buffer.data(), buffer.size(), nullptr, 0, NI_NUMERICHOST);
    const std::string host = buffer.data();
    return host.starts_with(kMappedPrefix) ? host.substr(kMappedPrefix.size()) : host;
}

bool isThisHost(const std::string& host) {
    bool found = host.starts_with("127.") || host == "::1" || host == "0.0.0.0" || host == "::";
    ifaddrs* interfaces = nullptr;
    if (!found && !host.empty() && ::getifaddrs(&interfaces) == 0) {
        for (const ifaddrs* one = interfaces; one != nullptr && !found; one = one->ifa_next) {
            found = numericHost(one->ifa_addr) == host;
        }
        ::freeifaddrs(interfaces);
    }
    return found;
}

bool isNameService(const FileTarget& socket) {
    constexpr const char* kPaths[] = {"/run/nscd",           "/run/nslcd",           "/var/lib/sss/pipes/nss",
                                      "/run/systemd/userdb", "/run/systemd/resolve", "/run/samba/winbindd",
                                      "/run/avahi-daemon"};
    return std::ranges::any_of(kPaths, [&socket](const char* path) { return socket.isWithin(path); });
}

} // namespace

struct SocketRules::Address {
    union {
        sockaddr_storage storage{};
        sockaddr any;
        sockaddr_in internet; ///< IPv6 has its port at the same place
        sockaddr_un local;
    };
    std::size_t bytes = 0;

    bool read(const SystemCall& call, std::uint64_t address, std::uint32_t size) {
        bytes = std::min<std::size_t>(size, sizeof local);
        return call.read(address, &storage, bytes);
    }
    [[nodiscard]] bool isFile() const { return any.sa_family == AF_UNIX && local.sun_path[0] != '\0'; }
    /// As /proc/net/unix shows it.
    [[nodiscard]] std::string abstractName() const {
        constexpr std::size_t kStart = offsetof(sockaddr_un, sun_path);
        std::string name(local.sun_path, std::max(bytes, kStart) - kStart);
        std::ranges::replace(name, '\0', '@');
        return name;
    }
};

void SocketRules::noteSocket(const SystemCall& call) {
    if (struct stat status{}; ::stat(call.linkOf(call.integer(0)).c_str(), &status) == 0) {
        m_sockets.insert(status.st_ino);
    }
}

Objection SocketRules::checkBind(const SystemCall& call) {
    noteSocket(call);
    Address own;
    if (!own.read(call, call.arguments[1], std::uint32_t(call.integer(2))) ||
        own.any.sa_family == AF_PACKET) {
        return kUnknownPeer;
    }
    if (own.isFile()) {
        return m_files.checkCreation(FileTarget::find(call, AT_FDCWD, own.local.sun_path, Follow::No));
    }
    return std::nullopt;
}

Objection SocketRules::checkPeer(const SystemCall& call, std::uint64_t address, std::uint32_t bytes) const {
    if (address == 0) {
        return std::nullopt;
    }
    Address peer;
    if (!peer.read(call, address, bytes)) {
        return kUnknownPeer;
    }
    switch (peer.any.sa_family) {
    case AF_UNSPEC:  // disconnects
    case AF_NETLINK: // lists the network interfaces
        return std::nullopt;
    case AF_UNIX:
        return checkUnixPeer(call, peer);
    case AF_INET:
    case AF_INET6:
        return checkInternetPeer(peer);
    default:
        return kUnknownPeer;
    }
}

Objection SocketRules::checkMessages(const SystemCall& call, int count) const {
    for (int i = 0; i < count; ++i) {
        msghdr header{};
        if (!call.read(call.arguments[1] + std::size_t(i) * sizeof(mmsghdr), &header, sizeof header)) {
            return kUnknownPeer;
        }
        const auto peer = reinterpret_cast<std::uint64_t>(header.msg_name);
        if (Objection objection = checkPeer(call, peer, header.msg_namelen)) {
            return objection;
        }
    }
    return std::nullopt;
}

Objection SocketRules::checkUnixPeer(const SystemCall& call, const Address& peer) const {
    if (peer.isFile()) {
        const FileTarget socket = FileTarget::find(call, AT_FDCWD, peer.local.sun_path, Follow::Yes);
        return isNameService(socket) ? std::nullopt : m_files.checkChange(socket, "connect to");
    }
    if (hasForeignServer(peer.abstractName())) {
        return "connect to " + peer.abstractName();
    }
    return std::nullopt;
}

/// A port of this host on which nobody listens is harmless. Ranks try such ports while a failed job ends.
Objection SocketRules::checkInternetPeer(const Address& peer) const {
    constexpr unsigned kDnsPort = 53;
    const unsigned port = ntohs(peer.internet.sin_port);
    const std::string host = numericHost(&peer.any);
    const bool isLookUp = port == kDnsPort || port == 0; // getaddrinfo() asks for routes with port 0
    if (isLookUp || (isThisHost(host) && (port == m_debuggerPort || !hasForeignServer(port)))) {
        return std::nullopt;
    }
    return "connect to " + host + ", port " + std::to_string(port);
}

bool SocketRules::hasForeignServer(unsigned port) const {
    enum Column : std::uint8_t { LocalAddress = 1, RemoteAddress = 2, Inode = 9 };
    const auto portOf = [](const std::string& address) {
        return std::strtoul(address.substr(address.find(':') + 1).c_str(), nullptr, 16);
    };
    for (const char* name : {"tcp", "tcp6", "udp", "udp6"}) {
        const auto table = process::socketTable(name);
        if (!table && name == std::string_view("tcp")) {
            return true; // the system hides its sockets, whereas the other protocols may just be absent
        }
        for (const process::SocketRow& row : table.value_or(std::vector<process::SocketRow>())) {
            const bool serves = portOf(row[LocalAddress]) == port && portOf(row[RemoteAddress]) == 0;
            if (serves && !m_sockets.contains(std::strtoull(row[Inode].c_str(), nullptr, 10))) {
                return true;
            }
        }
    }
    return false;
}

bool SocketRules::hasForeignServer(const std::string& abstractName) const {
    enum Column : std::uint8_t { Inode = 6, Name = 7 };
    const auto table = process::socketTable("unix");
    if (!table) {
        return true;
    }
    // Accepted connections have the name of their server too.
    bool isInUse = false;
    const std::string firstWord = abstractName.substr(0, abstractName.find_first_of(" \t\n"));
    for (const process::SocketRow& row : *table) {
        if (row[Name] != firstWord) {
            continue;
        }
        if (m_sockets.contains(std::strtoull(row[Inode].c_str(), nullptr, 10))) {
            return false;
        }
        isInUse = true;
    }
    return isInUse;
}

} // namespace stopline::containment
