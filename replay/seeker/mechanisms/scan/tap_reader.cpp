#include "replay/seeker/mechanisms/scan/tap_reader.h"

namespace stopline::scan {

std::uint32_t TapReader::addTap(Address code, std::vector<expression::Term> terms, bool isAfter) {
    const auto site = std::uint32_t(m_sites.size());
    m_sites.push_back({code, terms.size()});
    m_taps[code].push_back({site, std::move(terms), isAfter});
    return site;
}

std::span<const translation::Tap> TapReader::tapsAt(Address code) const {
    const auto found = m_taps.find(code);
    return found != m_taps.end() ? found->second : std::span<const translation::Tap>();
}

void TapReader::beginReplay(seek::Probe& probe, const seek::Mark& moment) {
    seek::Tracee& tracee = probe.tracee();
    m_start = moment;
    m_startThread = 0;
    m_mainPointer = probe.registers().threadPointer();
    if (tracee.followsWorker()) {
        m_startThread = m_mainPointer;
        m_mainPointer = tracee.sample(tracee.pid()).value_or(seek::Registers()).threadPointer();
    }
    m_counts.clear();
    setThread(m_startThread);
    for (const translation::Tap& tap : tapsAt(probe.registers().pc())) {
        (*m_ofThread)[tap.site] = {moment.calls, 0};
    }
}

void TapReader::setThread(Address pointer) {
    m_pass.thread = pointer;
    m_ofThread = &m_counts.try_emplace(pointer, m_sites.size()).first->second;
}

std::size_t TapReader::read(std::uint32_t site, const char* parts) {
    using translation::TapHeader;
    std::memcpy(static_cast<TapHeader*>(&m_pass), parts, sizeof(TapHeader));
    Count& count = m_ofThread->at(site);
    if (count.segment != m_pass.segment) {
        count = {m_pass.segment, 1};
    }
    m_pass.site = site;
    m_pass.ordinal = count.next++;
    m_pass.words = parts + sizeof(TapHeader);
    onPass(m_pass);
    return sizeof(TapHeader) + m_sites[site].terms * sizeof(std::uint64_t);
}

seek::Spot TapReader::spotOf(const Pass& pass) const {
    const bool isFirstSegment = pass.segment == m_start.calls;
    seek::Mark from = isFirstSegment ? m_start : seek::Mark{pass.segment};
    // A mark without a thread counts in the one that has made the last call.
    const bool isFollowed =
        isFirstSegment ? pass.thread == m_startThread : pass.thread == 0 && pass.workerCalled == 0;
    if (!isFollowed) {
        from = from.then({seek::Trigger::Kind::Thread, pass.thread != 0 ? pass.thread : m_mainPointer});
    }
    const Address code = m_sites[pass.site].code;
    return {from.then(seek::Trigger::code(code), pass.ordinal), pass.event, code};
}

} // namespace stopline::scan
