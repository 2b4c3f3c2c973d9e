#include "tracelib/preload/logs/data/joint_replay.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <cinttypes>
#include <fcntl.h>
#include <sys/mman.h>

namespace stopline::preload {

using trace::Mailbox;
using trace::MessageLabel;
using trace::PastEnd;

constinit JointReplay jointReplay{};

namespace {

std::span<const std::byte> packedBytes(const LoggedCall& call, const Effect& effect) {
    const std::byte* bytes = dataLog.state.packed(effect, dataLog.state.base(call, effect.base));
    if (bytes == nullptr) {
        dataLog.replayer.end(PastEnd::Failed, "has no memory for the data of %s", call.spec->name);
    }
    return {bytes, effect.value};
}

[[noreturn]] void failForMessageMemory() {
    dataLog.replayer.end(PastEnd::Failed, "has no memory for the messages that it regenerates");
}

} // namespace

void JointReplay::start(trace::DataControl& data, const trace::JointControl& control) {
    m_exchange = {};
    if (control.exchangeDescriptor == 0) {
        return;
    }
    const long file = reopenDescriptor(data.agent, control.exchangeDescriptor, O_RDWR | O_CLOEXEC);
    void* memory = file < 0 ? nullptr : mapAside(file, control.exchangeBytes, PROT_READ | PROT_WRITE);
    kernel(SYS_close, file);
    if (memory == nullptr) {
        dataLog.replayer.end(PastEnd::Failed, "cannot map the memory for messages (check ulimit -v)");
    }
    kernel(SYS_madvise, memory, control.exchangeBytes,
           MADV_DONTFORK); // the images must not reserve its addresses
    m_exchange = trace::Exchange(memory, control.rank);
    m_data = &data;
    m_control = control;
    m_receives = {};
    m_cursor = dataLog.state.position.bytes[trace::kCallStream];
}

trace::CheckpointSlot* JointReplay::dueCheckpoint() const {
    for (std::size_t i = 0; i < std::size(m_control.checkpointEvents); ++i) {
        trace::CheckpointSlot& slot = m_data->slots[1 + i];
        if (m_control.checkpointEvents[i] != 0 && dataLog.state.event >= m_control.checkpointEvents[i] &&
            slot.state.load() == trace::CheckpointSlot::State::Free) {
            return &slot;
        }
    }
    return nullptr;
}

void JointReplay::beginCall(const LoggedCall& call) {
    const std::span<const std::byte> stream = dataLog.replayer.callStream();
    const std::uint64_t serial = dataLog.state.position.calls + 1;
    while (m_cursor < stream.size()) { // the agent has checked the records
        const auto& record = *reinterpret_cast<const trace::CallRecord*>(stream.data() + m_cursor);
        if (record.call > serial || (record.call == serial && trace::asInput(record) == nullptr)) {
            return;
        }
        m_cursor += record.bytes;
        const trace::InputRecord* labels = trace::asLabels(record);
        if (labels == nullptr || record.call != serial || labels->key != call.key()) {
            continue; // the replayer reports a call that differs
        }
        if (record.arguments == trace::kReceiveLabels) {
            m_receives = {reinterpret_cast<const MessageLabel*>(labels->data().data()),
                          labels->data().size() / sizeof(MessageLabel)};
        }
        trace::forEachLabel(*labels, [&](const MessageLabel& label, const Effect* sent) {
            if (sent != nullptr) {
                send(call, label, *sent);
            } else if (label.kind == MessageLabel::Kind::Kept && label.isFlagged != 0 &&
                       !m_exchange.refuse({.channel = label.channel, .ordinal = label.ordinal})) {
                failForMessageMemory();
            }
        });
    }
}

/// Logged collectives restrain nobody. If all others wait, they may need a later message of this rank.
void JointReplay::letOthersCatchUp() {
    constexpr timespec kPause{0, 500'000};
    Mailbox& own = m_exchange.own();
    while (own.unconsumedBytes.load() > trace::Exchange::kMostUnconsumedBytes && m_exchange.othersAdvance()) {
        own.activity = Mailbox::Activity::Throttled;
        m_exchange.collect();
        kernel(SYS_nanosleep, &kPause, 0);
        own.activity = Mailbox::Activity::Running;
    }
}

void JointReplay::send(const LoggedCall& call, const MessageLabel& label, const Effect& effect) {
    const auto receiver = std::int32_t(label.partner);
    Mailbox& box = m_exchange.mailbox(receiver);
    if (box.activity.load() == Mailbox::Activity::Closed) {
        return;
    }
    letOthersCatchUp();
    trace::MessageBlock* block =
        m_exchange.allocate({.channel = label.channel, .ordinal = label.ordinal}, effect.value);
    if (block == nullptr) {
        failForMessageMemory();
    }
    const Word start = dataLog.state.base(call, effect.base);
    std::byte* out = block->data();
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t size) {
        std::memcpy(out, fromWord<const void*>(dataLog.addresses.locate(start, offset)), size);
        out += size;
    });
    if (m_exchange.post(*block, receiver)) {
        futexWake(box.bell);
    }
}

const MessageLabel& JointReplay::nextAbsent() {
    while (!m_receives.empty()) {
        const MessageLabel& label = m_receives.front();
        m_receives = m_receives.subspan(1);
        if (label.kind == MessageLabel::Kind::Absent) {
            return label;
        }
    }
    dataLog.replayer.damaged();
}

trace::MessageBlock& JointReplay::await(const LoggedCall& call, const MessageLabel& label) {
    constexpr int kYieldsBeforeSleep = 100;
    constexpr std::int64_t kLongestSleepNs = 1'000'000'000;
    Mailbox& own = m_exchange.own();
    own.awaited = {.channel = label.channel, .ordinal = label.ordinal};
    trace::MessageBlock* block = nullptr;
    for (int looks = 0; (block = m_exchange.take(own.awaited)) == nullptr; ++looks) {
        if (looks < kYieldsBeforeSleep) {
            kernel(SYS_sched_yield);
            continue;
        }
        const std::uint32_t bell = own.bell.load();
        own.activity = Mailbox::Activity::Receiving;
        if (own.arrivals.load() == 0) {
            futexWait(own.bell, bell, kLongestSleepNs);
        }
        own.activity = Mailbox::Activity::Running;
    }
    if (block->bytes != label.bytes) {
        dataLog.replayer.end(PastEnd::Failed,
                             "diverged at event %" PRIu64 ": %s gets %" PRIu64
                             " bytes, and the log has %" PRIu64,
                             dataLog.state.event, call.spec->name, block->bytes, label.bytes);
    }
    if (label.isFlagged != 0) {
        dataLog.replayer.noteDoubt(trace::kIncomplete, call.site,
                                   "may get another message in %s, because an earlier wildcard receive was "
                                   "still open at the end of the log",
                                   call.spec->name);
    }
    return *block;
}

void JointReplay::deliver(const LoggedCall& call, const Effect& effect) {
    const Word start = dataLog.state.base(call, effect.base);
    const MessageLabel* first = nullptr;
    trace::MessageBlock* block = nullptr;
    std::uint64_t used = 0;
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t size) {
        for (auto* out = fromWord<std::byte*>(dataLog.addresses.locate(start, offset)); size > 0;) {
            if (block == nullptr) {
                const MessageLabel& label = nextAbsent();
                first = first != nullptr ? first : &label;
                block = &await(call, label);
                used = 0;
            }
            const std::uint64_t part = std::min(size, block->bytes - used);
            std::memcpy(out, block->data() + used, part);
            out += part;
            size -= part;
            used += part;
            if (used == block->bytes) {
                m_exchange.release(*std::exchange(block, nullptr));
            }
        }
    });
    if (first == nullptr || block != nullptr) {
        dataLog.replayer.damaged();
    }
    const bool isStored = first->position != trace::kAbsentContents;
    const bool hasHash = trace::payloadOf(effect).hash != 0;
    if (!isStored && !hasHash) {
        return;
    }
    const std::span<const std::byte> bytes = packedBytes(call, effect);
    if (isStored) {
        writeToAgent(m_data->streams[trace::kContentStream].descriptor, bytes, first->position);
    }
    if (hasHash) {
        compare(call, effect, trace::contentHash(bytes.data(), bytes.size()));
    }
}

void JointReplay::checkSent(const LoggedCall& call, const Effect& effect) {
    const bool hasHash = trace::payloadOf(effect).hash != 0;
    if (!hasHash && (m_control.hashesDescriptor == 0 || dataLog.state.event < m_control.firstEvent)) {
        return;
    }
    const std::span<const std::byte> bytes = packedBytes(call, effect);
    const std::uint64_t hash = trace::contentHash(bytes.data(), bytes.size());
    if (hasHash) {
        return compare(call, effect, hash);
    }
    const trace::SentHash sent{.position = std::uint64_t(reinterpret_cast<const std::byte*>(&effect) -
                                                         dataLog.replayer.callStream().data()),
                               .hash = hash};
    writeToAgent(m_control.hashesDescriptor, std::as_bytes(std::span(&sent, 1)),
                 m_exchange.own().sentHashes++ * sizeof sent);
}

/// Unset bytes such as padding differ too, so the replay goes on.
void JointReplay::compare(const LoggedCall& call, const Effect& effect, std::uint64_t hash) {
    Mailbox& own = m_exchange.own();
    ++own.comparedMessages;
    if (hash == trace::payloadOf(effect).hash) {
        return;
    }
    const bool sends = effect.kind == EffectKind::Sent;
    dataLog.replayer.noteDoubt(trace::kDifferent, call.site, "%s other data in %s than it did live",
                               sends ? "sends" : "receives", call.spec->name);
    const Action action = call.spec->action;
    if (action >= Action::Reduce && action <= Action::ReduceScatter && own.wrongReductionEvent == 0) {
        own.wrongReductionEvent = dataLog.state.event + 1;
        own.wrongReductionSite = std::uint64_t(call.site);
    }
}

void JointReplay::writeToAgent(std::int32_t descriptor, std::span<const std::byte> bytes,
                               std::uint64_t position) const {
    const long file = reopenDescriptor(m_data->agent, descriptor, O_WRONLY | O_CLOEXEC);
    const int error = writeFully(file, bytes.data(), bytes.size(), position);
    kernel(SYS_close, file);
    if (error != 0) {
        dataLog.replayer.end(PastEnd::Failed,
                             "has no room for its messages (choose another --log-directory)");
    }
}

} // namespace stopline::preload
