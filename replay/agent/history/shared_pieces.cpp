#include "replay/agent/history/shared_pieces.h"

#include "replay/protocol/image_sum.h"
#include "replay/protocol/positional.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// The lock is an abstract socket's name, which needs no file and ends with its process. Invalid if the host
/// has no such sockets; each rank then writes the mapping.
FileDescriptor lockOnHost(std::string_view name, const std::function<void()>& whileWaiting) {
    constexpr useconds_t kLookUs = 2000;
    FileDescriptor lock(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    name.copy(address.sun_path + 1, sizeof address.sun_path - 1);
    while (lock.valid() &&
           ::bind(lock.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
        if (errno != EADDRINUSE) {
            return {};
        }
        whileWaiting();
        ::usleep(kLookUs);
    }
    return lock;
}

} // namespace

SharedPieces::SharedPieces(const history::RankSettings& settings, std::uint64_t set, std::string source,
                           const std::function<void()>& whileWaiting)
    : m_settings(settings), m_states{.set = set, .host = settings.host, .kind = history::FileKind::States},
      m_written{.source = std::move(source)},
      m_lock(lockOnHost("stopline-" + std::to_string(settings.startedNs) + '-' + std::to_string(set) + '-' +
                            m_written.source,
                        whileWaiting)) {
    const auto take = [this](history::RecordKind kind, std::int32_t, std::string_view payload) {
        const auto stored = kind == history::RecordKind::SharedPieces
                                ? positional::decode<history::StoredSharedPieces>(payload)
                                : std::nullopt;
        if (stored && stored->source == m_written.source) {
            for (const history::StoredSharedPieces::Piece& piece : stored->pieces) {
                m_places.emplace(piece.sum, piece.place);
            }
        }
        return true;
    };
    settings.folder.read(m_states, history::HistoryFolder::kAllRanks, take);
    if (!m_places.empty()) {
        m_lock = {};
    }
}

ImageRange SharedPieces::store(std::string_view bytes, const Append& append) {
    ImageSum summer;
    summer.add(bytes);
    const std::string sum = summer.finish();
    if (const auto known = m_places.find(sum); known != m_places.end()) {
        return known->second;
    }
    const ImageRange place = append(bytes);
    m_places.emplace(sum, place);
    m_written.pieces.push_back({.sum = sum, .place = place});
    return place;
}

void SharedPieces::publish() {
    if (m_lock.valid()) {
        m_settings.folder.append(m_states, history::RecordKind::SharedPieces, m_settings.rank,
                                 positional::encode(m_written), false);
    }
    m_lock = {};
}

} // namespace stopline::agent
