#include "replay/findings/script_lines.h"

#include "replay/findings/check_records.h"

namespace stopline::replay {

ScriptLines::ScriptLines(const QByteArray& values) {
    std::map<std::string_view, int> numbers;
    int file = -1;
    const EventIndex last = forEachCheckRecord(values, [&](const trace::CheckRecord& record) {
        if (record.kind != trace::CheckRecord::Kind::Line) {
            return;
        }
        if (!record.text.empty()) {
            file = numbers.try_emplace(record.text, int(m_files.size())).first->second;
            if (file == m_files.size()) {
                m_files << QString::fromUtf8(record.text);
            }
        }
        m_changes[record.call.thread].push_back({EventIndex(record.call.event), file, int(record.count)});
    });
    m_end = isFullLog(values) ? last : m_end;
}

FindingSource ScriptLines::of(std::uint16_t thread, EventIndex begin) const {
    const auto changes = m_changes.find(thread);
    if (changes == m_changes.end() || begin > m_end) {
        return {};
    }
    const auto next = std::ranges::lower_bound(changes->second, begin, {}, &Change::after);
    return next == changes->second.begin() ? FindingSource()
                                           : FindingSource{m_files.value(next[-1].file), next[-1].line, {}};
}

} // namespace stopline::replay
