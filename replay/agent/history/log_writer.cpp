#include "replay/agent/history/log_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/agent_program.h"
#include "replay/protocol/positional.h"

#include <csignal>

namespace stopline::agent {

using history::FileKind;
using history::HistoryError;
using history::RecordKind;
using trace::kCallStream;
using trace::kContentStream;

namespace {

constexpr std::uint64_t kLogReadBytes = std::uint64_t{512} << 10;
/// The recorder gives a set up earlier, unless it is unreachable.
constexpr std::int64_t kCountsPatienceNs = 600'000'000'000;

HistoryError unreadableLocalLog() {
    return HistoryError("its log was discarded before it could be stored (raise --log-size)");
}

/// One read of the program makes one record, which the writer holds several times while it packs it.
void requireMemoryForRecord(std::uint64_t bytes) {
    constexpr std::uint64_t kCopies = 4;
    constexpr std::uint64_t kNegligibleBytes = std::uint64_t{4} << 20;
    const std::uint64_t onHost = kCopies * bytes * std::uint64_t(launcherPlace().localSize);
    if (bytes > kNegligibleBytes && onHost > process::HostMemory::read().available / 2) {
        throw HistoryError("it has read " + std::to_string(bytes >> 20) +
                           " MiB at once, and the host has no spare memory to store them");
    }
}

} // namespace

LogWriter::LogWriter(history::RankSettings settings, LogWriterControl& control,
                     trace::HistoryControl& library, const DataLogFiles& files)
    : m_settings(std::move(settings)), m_control(control), m_library(library), m_files(files),
      m_accounts(m_settings, history::MessageAccounts::handoverSizeFor(m_settings.ranks)) {}

void LogWriter::run() {
    constexpr std::int64_t kShortestLookNs = 5'000'000;
    constexpr std::int64_t kLongestLookNs = 999'000'000;
    for (bool isLast = false; !isLast;) {
        const std::uint32_t bell = m_control.bell.load();
        const std::uint32_t requests = m_control.storeRequests.load();
        isLast = m_control.isLast.load() != 0;
        takeNewLog();
        if (isLast && m_control.lastFlush.timeNs > m_read.timeNs) {
            takeFlush(m_control.lastFlush);
        }
        if (awaitsCounts()) {
            readCounts();
        } else {
            publishOwed();
        }
        const bool isUrgent = std::exchange(m_storeRequests, requests) != requests || isLast;
        if (m_storeTicks.takeTick() || isUrgent) {
            mark();
            storeBlock();
        }
        const std::int64_t pause = awaitsCounts() ? (monotonicNs() - m_cutTime) / 8 : kLongestLookNs;
        const timespec look{0, std::clamp(pause, kShortestLookNs, kLongestLookNs)};
        if (!isLast) {
            ::syscall(SYS_futex, &m_control.bell, FUTEX_WAIT, bell, &look, nullptr, 0);
        }
    }
}

void LogWriter::takeNewLog() {
    const std::uint64_t given = m_control.givenFlushes.load();
    for (std::uint64_t next = m_control.takenFlushes.load(); next < given; ++next) {
        takeFlush(m_control.flushes[next % LogWriterControl::kFlushes]);
        m_control.takenFlushes = next + 1;
    }
}

/// The rank announces a cut before it logs more, so no cut that is read after the log's end can be missed.
void LogWriter::takeFlush(const FlushedLog& flushed) {
    constexpr std::int64_t kShortestMarkPeriodNs = 50'000'000;
    constexpr std::int64_t kLongestMarkPeriodNs = 1'000'000'000;
    const auto isWithin = [](const trace::LogPosition& one, const trace::LogPosition& end) {
        return one.bytes[kCallStream] <= end.bytes[kCallStream] &&
               one.bytes[kContentStream] <= end.bytes[kContentStream];
    };
    const trace::LogPosition& end = flushed.position;
    const std::uint32_t taken = m_library.takenCut.load();
    const trace::LogPosition at = m_library.cutPosition;
    // The rank overwrites that position for the next cut.
    const bool isNewCut = taken > m_cut && m_library.wantedCut.load() == taken;
    if (isNewCut && !isWithin(at, end) && !(isWithin(end, at) && end.calls <= at.calls)) {
        return; // The rank has made the cut while the agent read the lengths of the streams.
    }
    m_read.timeNs = flushed.timeNs;
    if (isNewCut && isWithin(at, end)) {
        readUpTo(at);
        cut(taken, at);
    }
    readUpTo(end);
    if (m_read.timeNs - m_marked.timeNs >=
        std::clamp(m_read.timeNs / 1000, kShortestMarkPeriodNs, kLongestMarkPeriodNs)) {
        mark();
    }
}

void LogWriter::readUpTo(const trace::LogPosition& end) {
    for (std::uint64_t& at = m_read.position.bytes[kContentStream]; at < end.bytes[kContentStream];) {
        const std::uint64_t size = std::min(end.bytes[kContentStream] - at, kLogReadBytes);
        const std::string bytes = m_files.read(kContentStream, {at, size});
        if (bytes.size() != size) {
            throw unreadableLocalLog();
        }
        m_control.readBytes[kContentStream] = at += size;
        if (m_packer) {
            m_packer->addContents(bytes);
        }
        if (m_packer && m_packer->isFull()) {
            storeBlock();
        }
    }
    readCalls(end.bytes[kCallStream]);
    m_read.position.calls = std::max(m_read.position.calls, end.calls);
}

void LogWriter::readCalls(std::uint64_t end) {
    std::uint64_t wanted = kLogReadBytes;
    for (std::uint64_t& at = m_read.position.bytes[kCallStream]; at < end;) {
        const std::string bytes = m_files.read(kCallStream, {at, std::min(end - at, wanted)});
        std::span<const std::byte> rest = std::as_bytes(std::span(bytes));
        while (const trace::CallRecord* record = trace::validRecord(rest)) {
            take(*record);
            at += record->bytes;
            rest = rest.subspan(record->bytes);
            if (trace::asInput(*record) == nullptr) { // see cut()
                m_control.readBytes[kCallStream].store(at, std::memory_order_release);
            }
        }
        m_accounts.trim(m_control.abandonedCut.load());
        wanted = kLogReadBytes;
        if (rest.size() == bytes.size()) { // the next record is a long one
            const auto* next = reinterpret_cast<const trace::CallRecord*>(rest.data());
            if (rest.size() < sizeof *next || next->bytes <= rest.size() || next->bytes > end - at) {
                throw unreadableLocalLog();
            }
            wanted = next->bytes;
            requireMemoryForRecord(wanted);
        }
    }
}

void LogWriter::take(const trace::CallRecord& record) {
    if (const trace::InputRecord* labels = trace::asLabels(record)) {
        trace::forEachLabel(*labels, [this](const trace::MessageLabel& label, const trace::Effect*) {
            m_accounts.note(label);
        });
    } else if (trace::asInput(record) == nullptr) {
        m_read.position.calls = std::max(m_read.position.calls, record.call);
        m_read.event = record.event;
    }
    if (m_packer) {
        m_packer->add(record);
    }
    if (m_packer && m_packer->isFull()) {
        storeBlock();
    }
}

void LogWriter::mark() {
    const trace::LogPosition& last = m_marked.position;
    if (m_packer &&
        (m_read.position.calls != last.calls || m_read.position.totalBytes() != last.totalBytes())) {
        m_marked = m_read;
        m_packer->addMark(m_marked);
    }
}

void LogWriter::storeBlock() {
    if (m_packer && !m_packer->isEmpty()) {
        m_logBytes += m_settings.folder.append({.set = m_cut, .host = m_settings.host, .kind = FileKind::Log},
                                               RecordKind::LogBlock, m_settings.rank,
                                               positional::encode(m_packer->takeBlock()), false);
    }
    m_control.storedBytes = m_logBytes + m_accounts.storedBytes();
}

/// A checkpoint's position is the end of its last call. The inputs since then may already be in the previous
/// set's log, and are read once more.
void LogWriter::cut(std::uint32_t number, const trace::LogPosition& at) {
    STOPLINE_ASSERT(number > m_cut, "cuts are made in the order of their numbers");
    mark();
    storeBlock();
    STOPLINE_ASSERT(at.bytes[kCallStream] >= m_control.readBytes[kCallStream] &&
                        at.bytes[kContentStream] == m_read.position.bytes[kContentStream],
                    "no call after a cut is read before it");
    m_read.position = at;
    m_packer.emplace(at);
    m_control.logSet = m_cut = number;
    m_cutTime = monotonicNs();
    m_accounts.cut(number);
    if (m_control.abandonedCut.load() < number) {
        m_accounts.storeCounts();
        m_control.storedCut = number;
        ::kill(::getppid(), SIGCHLD);
    }
}

void LogWriter::readCounts() {
    if (m_control.abandonedCut.load() >= m_cut ||
        monotonicNs() > m_cutTime + 2 * m_settings.longestPauseNs + kCountsPatienceNs) {
        m_accounts.abandonCut();
    }
    // NFS remembers a missing file for a minute, so no rank looks before all hosts have their files.
    const bool isCounted = m_control.readableCut.load() == m_cut && m_accounts.settle();
    publishOwed();
    if (isCounted) {
        m_control.countedCut = m_cut;
        ::kill(::getppid(), SIGCHLD);
    }
    if (!m_accounts.hasOpenCut()) {
        m_library.settledCut.store(m_cut, std::memory_order_release);
    }
}

/// The bit of a channel that is still owed stays set throughout.
void LogWriter::publishOwed() {
    std::uint64_t words[trace::HistoryControl::kOwedBits / 64] = {};
    for (const trace::MessageChannel& channel : m_accounts.owedChannels()) {
        const std::uint64_t bit = trace::HistoryControl::owedBit(channel);
        words[bit / 64] |= std::uint64_t{1} << bit % 64;
    }
    for (std::size_t i = 0; i < std::size(words); ++i) {
        if (m_library.owed[i].load(std::memory_order_relaxed) != words[i]) {
            m_library.owed[i].store(words[i], std::memory_order_relaxed);
        }
    }
}

} // namespace stopline::agent
