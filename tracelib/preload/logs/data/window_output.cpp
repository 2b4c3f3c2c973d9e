#include "tracelib/preload/logs/data/window_output.h"

#include "tracelib/preload/logs/data/data_log.h"

namespace stopline::preload {

bool canRead(const trace::WindowRegion& region) {
    return region.ownedByMpi() || (isMapped({region.address, region.bytes}) &&
                                   rank.readable.has(toWord(region.address), region.bytes));
}

std::span<const std::byte> WindowOutput::copy(const trace::WindowRegion& region, const trace::Run& range) {
    m_base = trace::kRegionBases + dataLog.windows.slotOf(region);
    m_range = range;
    const auto* first = fromWord<const std::byte*>(toWord(region.address) + range.offset);
    for (std::int64_t i = 0; i < range.count; ++i) {
        std::memcpy(m_copy + i * range.bytes, first + i * range.stride,
                    static_cast<std::size_t>(range.bytes));
    }
    return {m_copy, static_cast<std::size_t>(range.bytes * range.count)};
}

void WindowOutput::log(EffectKind kind) {
    const auto bytes = static_cast<std::size_t>(m_range.bytes * m_range.count);
    const trace::Payload payload{trace::contentHash(m_copy, bytes), m_contents->length(), m_range.stride};
    const trace::Run block{0, m_range.bytes, 1, 0};
    const std::uint32_t runs = m_range.count > 1 ? 1 : 0;
    m_record->add(kind, m_base, m_range.offset, bytes, runs);
    m_record->append(&payload, sizeof payload);
    m_record->append(&block, runs * sizeof block);
    if (m_error == 0) {
        m_error = m_contents->append(m_copy, bytes);
    }
}

} // namespace stopline::preload
