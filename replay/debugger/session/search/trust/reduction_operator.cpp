#include "replay/debugger/session/search/trust/reduction_operator.h"

#include "replay/model/symbols/source_lines.h"

namespace stopline::replay {

ReductionOperator::ReductionOperator(const SourceLines& lines, std::uint64_t entry) {
    constexpr std::uint64_t kMostBytes = 4096;
    constexpr std::uint64_t kStep = 4;
    const auto lineAt = [&lines](std::uint64_t code) {
        const SourceLine line = lines.ofReturnAddress(CodeAddress(code + 1));
        return line.callers.empty() ? line : line.callers.back();
    };
    const SourceLine first = lineAt(entry);
    m_name = first.function;
    m_fileName = first.file.section(u'/', -1);
    m_firstLine = m_lastLine = first.line;
    for (std::uint64_t code = entry; first.line != 0 && code < entry + kMostBytes; code += kStep) {
        const SourceLine line = lineAt(code);
        if (line.function != m_name) {
            break;
        }
        if (line.file == first.file && line.line != 0) {
            m_firstLine = std::min(m_firstLine, line.line);
            m_lastLine = std::max(m_lastLine, line.line);
        }
    }
}

bool ReductionOperator::has(const UserBreakpoint& breakpoint) const {
    return m_firstLine != 0 && breakpoint.line >= m_firstLine && breakpoint.line <= m_lastLine &&
           breakpoint.file.section(u'/', -1) == m_fileName;
}

} // namespace stopline::replay
