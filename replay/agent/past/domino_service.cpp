#include "replay/agent/past/domino_service.h"

namespace stopline::agent {

void DominoService::sendMessageList(std::span<const LoggedMessage> messages) const {
    constexpr std::uint64_t kPieceBytes = std::uint64_t{1} << 20;
    std::string_view rest = entryBytes<LoggedMessage>(messages);
    static_assert(kPieceBytes % sizeof(LoggedMessage) == 0);
    for (; rest.size() > kPieceBytes; rest.remove_prefix(kPieceBytes)) {
        m_rank.sendData({DataHeader::Kind::Messages, 0}, rest.substr(0, kPieceBytes));
    }
    m_rank.sendData({DataHeader::Kind::Messages, 1}, rest);
}

void DominoService::regenerate(const commands::Regenerate& sends) {
    if (auto process = m_starter.prepare()) {
        process->replay().lastEvent = sends.to;
        m_rank.checkpoints.startBefore(m_regenerators.emplace_back(std::move(process)).process(), sends.from);
    } else {
        m_rank.sendData({DataHeader::Kind::RegenerationEnd, 0}, "has no memory for a replay");
    }
}

void DominoService::handleData(DataHeader header, std::string_view body) {
    if (m_rank.use != DataUse::Domino) {
        return;
    }
    if (header.kind == DataHeader::Kind::Contents) {
        m_regenerated.add(header.value, body);
        releaseRegenerated();
    } else if (header.kind == DataHeader::Kind::Drop) {
        for (const ContentRange& range : decodeEntries<ContentRange>(body)) {
            m_regenerated.drop(range);
        }
    }
}

void DominoService::releaseRegenerated() const {
    if (ReplayProcess* process = m_past.process()) {
        m_regenerated.releaseIfAwaited(process->replay());
    }
    for (const Regenerator& one : m_regenerators) {
        m_regenerated.releaseIfAwaited(one.process().replay());
    }
}

void DominoService::update() {
    releaseRegenerated();
    m_regenerators.remove_if([this](Regenerator& one) { return !one.forward(m_rank.window); });
}

void DominoService::reaped(pid_t pid, int status) const {
    for (const Regenerator& one : m_regenerators) {
        one.process().reaped(pid, status);
    }
}

} // namespace stopline::agent
