#include "replay/agent/history/unpacked_log.h"

#include "replay/agent/ledger/message_ledger.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"
#include "replay/protocol/history/incoming_counts.h"
#include "replay/protocol/history/log_packer.h"
#include "replay/protocol/history/mapped_file.h"
#include "replay/protocol/positional.h"

#include <filesystem>
#include <set>

namespace stopline::agent {

using history::HistoryError;
using history::LogMark;
using history::MappedFile;
using trace::kCallStream;
using trace::kContentStream;
using trace::MessageLabel;

namespace {

/// The marks of two ranks are not made at the same moment, and the clocks of their hosts differ.
constexpr std::int64_t kUnpackMarginNs = 3'000'000'000;

template <typename Visit>
void forEachUnpackedRecord(std::span<std::byte> calls, Visit visit) {
    while (!calls.empty()) {
        auto& record = *reinterpret_cast<trace::CallRecord*>(calls.data());
        calls = calls.subspan(record.bytes);
        visit(record);
    }
}

std::uint64_t hashOfContents(std::span<const std::byte> contents, std::uint64_t position,
                             std::uint64_t bytes) {
    if (position > contents.size() || bytes > contents.size() - position) {
        throw HistoryError("its log lacks the contents of a message");
    }
    return trace::contentHash(contents.data() + position, bytes);
}

/// The counts of a set, as one rank needs them.
struct CutCounts {
    history::SentCounts own;
    std::map<trace::MessageChannel, std::int64_t> toRank;

    CutCounts(const history::ReplayPlan& plan, std::int32_t ranks) {
        const std::uint64_t set = plan.sets.front();
        const history::SetFile file{.set = set, .host = plan.host, .kind = history::FileKind::Counts};
        bool hasOwn = false;
        plan.folder.read(
            file, plan.rank, [&](history::RecordKind kind, std::int32_t, std::string_view payload) {
                hasOwn = kind == history::RecordKind::Counts;
                if (hasOwn) {
                    own = positional::decode<history::SentCounts>(payload).value_or(history::SentCounts());
                }
                return !hasOwn;
            });
        if (!hasOwn) {
            throw HistoryError(plan.folder.pathOf(file) + " is missing or damaged");
        }
        std::optional<history::IncomingCounts> incoming =
            history::readIncomingCounts(plan.folder, set, plan.host, plan.rank);
        if (!incoming) {
            incoming = history::searchIncomingCounts(plan.folder, set, plan.hosts, ranks, plan.rank);
        }
        for (const history::ChannelCount& sent : incoming->counts) {
            toRank[sent.channel] = sent.count;
        }
    }

    /// Its sender's replay starts before it is sent.
    [[nodiscard]] bool isRegenerated(const trace::MessageChannel& channel, std::int64_t ordinal) const {
        return ordinal >= sentIn(channel);
    }
    [[nodiscard]] std::int64_t sentIn(const trace::MessageChannel& channel) const {
        const auto found = toRank.find(channel);
        return found != toRank.end() ? found->second : 0;
    }
};

void refuseMessage(const trace::Exchange& exchange, const trace::MessageChannel& channel,
                   std::int64_t ordinal) {
    if (!exchange.refuse({.channel = channel, .ordinal = std::uint64_t(ordinal)})) {
        throw HistoryError("there is no memory for its messages");
    }
}

} // namespace

UnpackedLog::UnpackedLog(const history::ReplayPlan& plan, const trace::CheckpointInfo& start,
                         trace::DataControl& control, DataLogFiles& files)
    : m_plan(plan), m_control(control),
      m_files(files), m_marks{{.timeNs = INT64_MIN, .event = start.event, .position = start.position}},
      m_written(start.position) {
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        m_files.extend(stream, m_written.bytes[stream]);
    }
    if (!plan.isSnapshot) {
        unpack();
    }
    m_contentsEnd = end().position.bytes[kContentStream];
}

void UnpackedLog::unpack() {
    bool wantsMore = true;
    std::string missing;
    for (auto set = m_plan.sets.begin(); wantsMore && set != m_plan.sets.end(); ++set) {
        const history::SetFile file{.set = *set, .host = m_plan.host, .kind = history::FileKind::Log};
        const std::string path = m_plan.folder.pathOf(file);
        const std::uint64_t before = m_written.totalBytes();
        const std::uint64_t readBytes = m_plan.folder.read(
            file, m_plan.rank, [&](history::RecordKind, std::int32_t, std::string_view payload) {
                const auto block =
                    positional::decode<history::LogBlock>(payload).value_or(history::LogBlock());
                const bool followsLostEnd = m_written.totalBytes() == before && !missing.empty();
                wantsMore = take(block, followsLostEnd ? missing : path);
                return wantsMore;
            });
        // A rank that has not made this cut has no log here. If the next block does not fit, this file had
        // more.
        std::error_code absent;
        const bool isWhole = std::filesystem::file_size(path, absent) == readBytes;
        if (m_written.totalBytes() != before || missing.empty() || !isWhole) {
            missing = path;
        }
        if (*set < m_plan.endSet) {
            m_lastFile = missing;
        }
    }
}

/// False if no further block is needed or of use. `path` is the file that lacks what should come before it.
bool UnpackedLog::take(const history::LogBlock& block, const std::string& path) {
    // The first block of a set can repeat the last inputs of the set before.
    if (block.callsBegin > m_written.bytes[kCallStream] ||
        block.callsBegin < m_marks.front().position.bytes[kCallStream] ||
        block.contentsBegin != m_written.bytes[kContentStream]) {
        m_damage = path + " is missing or damaged";
        return false;
    }
    m_written.bytes[kCallStream] = block.callsBegin;
    write(kCallStream, history::unpackCalls(block));
    write(kContentStream, history::unpackContents(block));
    std::ranges::copy(history::unpackMarks(block), std::back_inserter(m_marks));
    return end().timeNs == INT64_MIN || end().timeNs - kUnpackMarginNs < m_plan.unpackNs;
}

void UnpackedLog::write(std::size_t stream, std::string_view bytes) {
    m_files.write(stream, m_written.bytes[stream], bytes);
    m_written.bytes[stream] += bytes.size();
    if (m_control.limit.load() != trace::DataLimit::None) {
        throw HistoryError::ofSystem("its log cannot be unpacked; choose another --log-directory",
                                     m_control.diskError.load());
    }
}

LogMark UnpackedLog::markBefore(std::int64_t timeNs) const {
    const auto found = std::find_if(m_marks.rbegin(), m_marks.rend(),
                                    [&](const LogMark& mark) { return mark.timeNs <= timeNs; });
    return found != m_marks.rend() ? *found : m_marks.front();
}

LogMark UnpackedLog::endOfPart() const {
    const LogMark* found = history::endOfPart(m_marks, m_plan.toNs);
    return found != nullptr ? *found : end();
}

std::optional<LogMark> UnpackedLog::endOfCallAfter(std::uint64_t event) const {
    const MappedFile file(m_control.streams[kCallStream].descriptor, MappedFile::Access::Read, "its log");
    const std::uint64_t logEnd = end().position.bytes[kCallStream];
    for (std::span<std::byte> calls = callsIn(file.bytes(), logEnd); !calls.empty();) {
        const auto& record = *reinterpret_cast<const trace::CallRecord*>(calls.data());
        calls = calls.subspan(record.bytes);
        if (record.event > event && trace::asInput(record) == nullptr &&
            record.function != trace::kCallbackRecord) {
            LogMark mark{.event = record.event};
            mark.position.calls = record.call;
            mark.position.bytes[kCallStream] = logEnd - calls.size();
            return mark;
        }
    }
    return std::nullopt;
}

std::string UnpackedLog::whyShortOfEndSet() const {
    return m_damage.empty() ? m_lastFile + " is missing or damaged" : m_damage;
}

std::uint64_t UnpackedLog::lastRelevantEvent() const {
    const LogMark* found = history::endOfPart(m_marks, m_plan.unpackNs);
    return found != nullptr ? found->event : UINT64_MAX;
}

std::span<std::byte> UnpackedLog::callsIn(std::span<std::byte> file, std::uint64_t end) const {
    return file.first(end).subspan(m_marks.front().position.bytes[kCallStream]);
}

void UnpackedLog::nameMessages(const history::ReceiveState& received, const Window& window,
                               const trace::Exchange& exchange) {
    m_window = window;
    const MappedFile calls(m_control.streams[kCallStream].descriptor, MappedFile::Access::Write, "its log");
    const MappedFile contents(m_control.streams[kContentStream].descriptor, MappedFile::Access::Read,
                              "its log");
    const auto placeOf = [&calls](const void* part) {
        return std::uint64_t(static_cast<const std::byte*>(part) - calls.bytes().data());
    };
    const CutCounts counts(m_plan, exchange.header().ranks);
    for (const history::ChannelCount& early : received.counts) {
        for (std::int64_t ordinal = counts.sentIn(early.channel); ordinal < early.count; ++ordinal) {
            refuseMessage(exchange, early.channel, ordinal);
        }
    }
    history::MessageLedger ledger(counts.own, received, [&](const history::MessageLedger::Numbered& message) {
        const bool isRegenerated = counts.isRegenerated(message.channel, message.ordinal);
        if (message.place == 0) {
            if (isRegenerated) {
                refuseMessage(exchange, message.channel, message.ordinal);
            }
            return;
        }
        auto& label = *reinterpret_cast<MessageLabel*>(calls.bytes().data() + message.place);
        const bool isKept = label.kind == MessageLabel::Kind::Kept;
        if (!isKept && !isRegenerated && !message.isLowestPossible) {
            throw HistoryError("its log lacks a message that was sent before the set");
        }
        label.ordinal = std::uint64_t(std::max(message.ordinal, isKept ? 0 : counts.sentIn(message.channel)));
        const bool isFlagged = isKept ? isRegenerated : message.isLowestPossible;
        label.isFlagged = isFlagged ? 1 : 0;
    });
    forEachUnpackedRecord(
        callsIn(calls.bytes(), end().position.bytes[kCallStream]), [&](trace::CallRecord& record) {
            const trace::InputRecord* labels = trace::asLabels(record);
            if (labels == nullptr) {
                history::changePayloads(record, [&](const trace::Effect& effect, trace::Payload& payload) {
                    if (history::hasContents(effect.kind) && payload.hash == 0 &&
                        payload.position != trace::kAbsentContents) {
                        payload.hash = hashOfContents(contents.bytes(), payload.position, effect.value);
                    }
                });
                record.checksum = trace::recordChecksum(record);
                return;
            }
            const bool isInWindow =
                record.event >= window.firstEvent && placeOf(&record) < window.endPosition;
            trace::forEachLabel(*labels, [&](const MessageLabel& found, const trace::Effect* sent) {
                auto& label = const_cast<MessageLabel&>(found);
                if (sent != nullptr) {
                    label.ordinal = ledger.countSend(label);
                    return;
                }
                label.position = trace::kAbsentContents;
                if (isInWindow && label.kind == MessageLabel::Kind::Absent) {
                    label.position = std::exchange(m_contentsEnd, m_contentsEnd + label.bytes);
                }
                ledger.noteReceive(label, placeOf(&label));
            });
        });
    ledger.settleAll();
    m_files.extend(kContentStream, m_contentsEnd);
}

void UnpackedLog::completeWindow(std::span<const trace::SentHash> sent) {
    const MappedFile calls(m_control.streams[kCallStream].descriptor, MappedFile::Access::Write, "its log");
    const MappedFile contents(m_control.streams[kContentStream].descriptor, MappedFile::Access::Read,
                              "its log");
    for (const trace::SentHash& one : sent) {
        if (one.position + sizeof(trace::Effect) + sizeof(trace::Payload) <= m_window.endPosition) {
            std::memcpy(&calls.bytes()[one.position + sizeof(trace::Effect) + offsetof(trace::Payload, hash)],
                        &one.hash, sizeof one.hash);
        }
    }
    std::deque<MessageLabel> absent;
    forEachUnpackedRecord(callsIn(calls.bytes(), m_window.endPosition), [&](trace::CallRecord& record) {
        if (const trace::InputRecord* labels = trace::asLabels(record)) {
            trace::forEachLabel(*labels, [&absent](const MessageLabel& label, const trace::Effect*) {
                if (label.kind == MessageLabel::Kind::Absent) {
                    absent.push_back(label);
                }
            });
        }
        history::changePayloads(record, [&](const trace::Effect& effect, trace::Payload& payload) {
            if (!history::hasContents(effect.kind) || payload.position != trace::kAbsentContents ||
                absent.empty()) {
                return;
            }
            payload.position = absent.front().position;
            for (std::uint64_t covered = 0; covered < effect.value && !absent.empty(); absent.pop_front()) {
                covered += absent.front().bytes;
            }
            if (payload.position != trace::kAbsentContents) {
                payload.hash = hashOfContents(contents.bytes(), payload.position, effect.value);
            }
        });
        record.checksum = trace::recordChecksum(record);
    });
}

} // namespace stopline::agent
