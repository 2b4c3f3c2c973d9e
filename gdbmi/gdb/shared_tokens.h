#pragma once

#include <QByteArray>

#include <cstdint>
#include <unordered_map>

namespace stopline::mi {

/// Gives equal requests to different gdbs the same token, whatever each gdb was asked before. The requests
/// and their answers are then equal bytes, which a host's connection carries once.
class SharedTokens {
  public:
    /// The gdbs of one thread share this object.
    [[nodiscard]] static SharedTokens& ofThisThread();

    /// The result is at least `least`, so that no gdb gets a token twice.
    [[nodiscard]] std::uint64_t tokenFor(const QByteArray& request, std::uint64_t least);

  private:
    /// The key is the hash of a request. Two requests with one hash only get fewer equal tokens.
    std::unordered_map<std::size_t, std::uint64_t> m_latest;
    std::uint64_t m_highest = 0;
};

} // namespace stopline::mi
