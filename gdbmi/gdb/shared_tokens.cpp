#include "gdbmi/gdb/shared_tokens.h"

#include <QHashFunctions>

#include <algorithm>

namespace stopline::mi {

SharedTokens& SharedTokens::ofThisThread() {
    thread_local SharedTokens tokens;
    return tokens;
}

std::uint64_t SharedTokens::tokenFor(const QByteArray& request, std::uint64_t least) {
    constexpr std::size_t kMostRequests = 4096;
    if (m_latest.size() > kMostRequests) {
        m_latest.clear();
    }
    std::uint64_t& token = m_latest[qHash(request)];
    if (token < least) {
        token = m_highest = std::max(m_highest + 1, least);
    }
    return token;
}

} // namespace stopline::mi
