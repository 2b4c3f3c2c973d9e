#include "replay/seeker/questions/origins/write_journal.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/probe/resting_threads.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"

#include <algorithm>

namespace stopline::seek {

WriteJournal::WriteJournal(Inquiry& inquiry, const HistorySearch& search, Address address, std::uint64_t size)
    : m_inquiry(inquiry), m_search(search), m_address(address), m_size(size) {
    search.replays().setEscort(std::bind_front(&WriteJournal::escort, this));
}

WriteJournal::~WriteJournal() {
    m_search.replays().setEscort({});
}

/// Under a watchpoint, each call waits for the other threads.
bool WriteJournal::mayWatch(Probe& probe, const Mark& from, const Mark& to) const {
    constexpr std::uint64_t kMostCallsWithThreads = 8;
    const bool hasThreads = m_inquiry.control.threads[0].length.load() != 0 || probe.tracee().hasThreads();
    return !m_isFrequent && m_size != 0 && !countsInAllThreads(to) && probe.trust().workerCalled == 0 &&
           (!hasThreads || to.calls - from.calls <= kMostCallsWithThreads) &&
           (!from.hops.empty() || beginsAlone(probe) || othersSleep(probe)) &&
           !probe.memory().read(m_address, 1).empty();
}

void WriteJournal::escort(Probe& probe, const Mark& from, const Mark& to) {
    if (!mayWatch(probe, from, to)) {
        Walk(probe, Position::on(from), to).next();
        return;
    }
    Passage passage{m_search.watch(probe, m_address, m_size).front(), from, to};
    const auto value = [&] { return probe.memory().read(passage.watched.address, passage.watched.size); };
    const std::string before = value();
    bool isComplete = false;
    const bool allocates =
        m_allocations.allocatesDuring(probe, passage.watched, [&] { isComplete = walk(probe, passage); });
    const bool kernelWrote = passage.writes.empty() && value() != before;
    if (!isComplete || allocates || kernelWrote || probe.tracee().unreportedTraps() != 0) {
        return;
    }
    if (m_passages.empty() || m_passages.back().to != from || m_passages.back().watched != passage.watched) {
        m_passages.push_back(std::move(passage));
        return;
    }
    m_passages.back().to = to;
    for (auto& [segment, write] : passage.writes) {
        m_passages.back().writes[segment] = std::move(write);
    }
}

bool WriteJournal::walk(Probe& probe, Passage& passage) {
    constexpr int kMostInSegment = 8;
    constexpr std::size_t kMostSegments = 64;
    Walk walk(probe, Position::on(passage.from), passage.to, {{}, {passage.watched}});
    bool isComplete = true;
    for (int inSegment = 0; const std::optional<Hit> hit = walk.next();) {
        const bool isFirst =
            passage.writes.insert_or_assign(hit->position.at.calls, describe(*hit, probe)).second;
        inSegment = isFirst ? 1 : inSegment + 1;
        m_isFrequent = m_isFrequent || inSegment > kMostInSegment;
        if (m_isFrequent || passage.writes.size() > kMostSegments) {
            walk.ignore(passage.watched);
            isComplete = false;
        }
    }
    return isComplete;
}

std::optional<Found> WriteJournal::describe(const Hit& hit, Probe& probe) const {
    if (hit.inCall || hit.threadPc != 0 || !hit.position.passed.hops.empty() ||
        changesThread(hit.position.at)) {
        return std::nullopt;
    }
    Found found = m_search.describe(hit, probe);
    const bool isSerial =
        (beginsAlone(probe) || othersSleep(probe)) && !isPrivateFrame(found.stack, found.stack.front());
    return isSerial || !probe.tracee().hasThreads() ? std::optional(std::move(found)) : std::nullopt;
}

std::optional<WriteJournal::Entry> WriteJournal::find(const Window& window, const Trigger& watched) const {
    const Mark& from = window.from.at;
    const auto passage = std::ranges::find_if(m_passages, [&](const Passage& one) {
        return one.watched == watched && one.from.leadsTo(from) && window.to.leadsTo(one.to);
    });
    if (passage == m_passages.end() || !m_search.replays().assignments().empty()) {
        return std::nullopt;
    }
    const auto end = passage->writes.lower_bound(window.to.calls + (window.to.hops.empty() ? 0 : 1));
    if (end == passage->writes.lower_bound(from.calls)) {
        return Entry();
    }
    const auto& [segment, write] = *std::prev(end);
    const bool hasWholeSegment = from.leadsTo({segment}) && segment < window.to.calls;
    if (!write || !hasWholeSegment) {
        return std::nullopt;
    }
    STOPLINE_LOG("the journal has ", write->moment().text());
    return Entry{write};
}

} // namespace stopline::seek
