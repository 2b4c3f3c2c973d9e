#include "replay/analyses/checks/findings/evidence/recorded_stacks.h"

#include "replay/model/recording/check_records.h"

#include <climits>

namespace stopline::replay {

RecordedStacks::RecordedStacks(const QByteArray& values) {
    using Kind = trace::CheckRecord::Kind;
    QString oldFile;
    std::map<std::pair<QString, std::uint64_t>, std::uint32_t> oldLines;
    const EventIndex last = forEachCheckRecord(values, [&](const trace::CheckRecord& record) {
        const trace::CallMark& mark = record.call;
        if (record.kind == Kind::Frame && mark.stack == m_frames.size() && record.count < mark.stack) {
            const QStringList names = QString::fromUtf8(record.text).split(QChar(0));
            Frame& frame = m_frames.emplace_back(Frame{
                {names.value(0), int(mark.event & INT_MAX), names.value(1)}, std::uint32_t(record.count)});
            frame.source.address = CodeAddress(mark.site);
        } else if (record.kind == Kind::Stack && mark.stack < m_frames.size()) {
            m_changes[{m_frames[mark.stack].source.address, mark.thread}].push_back(
                {EventIndex(mark.event), mark.stack});
        } else if (record.kind == Kind::Limit) {
            m_end = std::min(m_end, EventIndex(mark.event));
        } else if (record.kind == Kind::Line) {
            oldFile = record.text.empty() ? oldFile : QString::fromUtf8(record.text);
            const auto [line, isNew] =
                oldLines.try_emplace({oldFile, record.count}, std::uint32_t(m_frames.size()));
            if (isNew) {
                m_frames.push_back({{oldFile, int(record.count & INT_MAX), {}}, 0});
            }
            m_changes[{CodeAddress(0), mark.thread}].push_back(
                {EventIndex(mark.event), record.count > 0 ? line->second : 0});
        }
    });
    m_end = isFullLog(values) ? std::min(m_end, last) : m_end;
}

std::uint32_t RecordedStacks::numberOf(CodeAddress site, std::uint16_t thread, EventIndex begin) const {
    auto changes = m_changes.find({site, thread});
    changes = changes != m_changes.end() ? changes : m_changes.find({CodeAddress(0), thread});
    if (changes == m_changes.end() || begin > m_end) {
        return 0;
    }
    const auto next = std::ranges::partition_point(changes->second,
                                                   [begin](const Change& one) { return one.after < begin; });
    return next == changes->second.begin() ? 0 : next[-1].number;
}

CallStack RecordedStacks::framesOf(std::uint32_t number) const {
    constexpr std::size_t kMostFrames = 256;
    CallStack frames;
    for (; number != 0 && number < m_frames.size() && frames.size() < kMostFrames;
         number = m_frames[number].caller) {
        frames.push_back(m_frames[number].source);
    }
    return frames;
}

} // namespace stopline::replay
