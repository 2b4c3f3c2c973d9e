// Lets the images of a host's ranks share the pieces of a shared mapping. The first writer that comes to a
// mapping stores it, while the others wait. They then store only the pieces that have changed since.
#pragma once

#include "replay/protocol/history/history_protocol.h"

#include <map>
#include <optional>

namespace stopline::agent {

/// All members throw HistoryError. It lives in the process that writes a SetImage. The settings must outlive
/// it.
class SharedPieces {
  public:
    /// Appends a piece to the host's file of images, and returns its place.
    using Append = std::function<ImageRange(std::string_view bytes)>;

    /// `source` is a LentMemory::Part::source. `whileWaiting` is called again and again until it is this
    /// rank's turn.
    SharedPieces(const history::RankSettings& settings, std::uint64_t set, std::string source,
                 const std::function<void()>& whileWaiting);

    [[nodiscard]] const std::string& source() const { return m_written.source; }
    /// Returns the place of an equal piece, which it appends if there is none.
    ImageRange store(std::string_view bytes, const Append& append);
    /// Call it after the mapping's last piece. The waiting writers then go on.
    void publish();

  private:
    const history::RankSettings& m_settings;
    history::SetFile m_states;
    history::StoredSharedPieces m_written;
    std::map<std::string, ImageRange> m_places; ///< by the sum
    FileDescriptor m_lock;                      ///< valid in the first writer
};

} // namespace stopline::agent
