#include "tracelib/preload/features/loader/function_table.h"

#include <algorithm>
#include <cstring>

namespace stopline::preload {

FunctionTable::FunctionTable(const LoadedModule& module) : m_module(module) {
    constexpr std::uint8_t kUsualEncodings[] = {1, 0x1b, 0x03, 0x3b};
    const auto segment = std::ranges::find(module.segments, ElfW(Word){PT_GNU_EH_FRAME}, &ElfW(Phdr)::p_type);
    m_header = segment != module.segments.end() ? module.base + Word(segment->p_vaddr) : 0;
    if (m_header != 0 && segment->p_memsz >= 12 &&
        std::memcmp(fromWord<const void*>(m_header), kUsualEncodings, sizeof kUsualEncodings) == 0) {
        m_rows = {fromWord<const Row*>(m_header + 12),
                  std::min<std::size_t>(*fromWord<const std::uint32_t*>(m_header + 8),
                                        (segment->p_memsz - 12) / sizeof(Row))};
    }
}

machine::Code FunctionTable::at(std::size_t index) const {
    const Word start = m_header + m_rows[index].start;
    const auto* words = fromWord<const std::int32_t*>(m_header + m_rows[index].description);
    const bool holds = m_module.segmentAt(toWord(words + 3)) != nullptr &&
                       toWord(words + 2) + words[2] == start && words[3] > 0 &&
                       m_module.segmentAt(start) == m_module.segmentAt(start + words[3] - 1);
    return holds ? machine::Code(fromWord<const std::uint8_t*>(start), std::size_t(words[3]))
                 : machine::Code();
}

machine::Code FunctionTable::around(Word address) const {
    const auto after =
        std::ranges::upper_bound(m_rows, address - m_header, {}, [](Row row) { return Word{row.start}; });
    const machine::Code function =
        after != m_rows.begin() ? at(std::size_t(after - m_rows.begin() - 1)) : machine::Code();
    return address < toWord(function.data() + function.size()) ? function : machine::Code();
}

} // namespace stopline::preload
