#include "replay/job/recorder/stack_sampler.h"

#include "gdbmi/agent/protocol/wire.h"
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/processor/call_site.h"
#include "replay/history/symbols/code_owner.h"
#include "replay/job/recorder/program_keeper.h"
#include "replay/job/stored/saved_stack.h"

namespace stopline::replay {

namespace {

/// Its last event if the rank was outside MPI at the last pull, and otherwise 0.
std::uint64_t eventBeforeComputing(const agent::AgentLink& link) {
    const std::vector<std::byte>& bytes = link.image().header;
    if (bytes.size() < sizeof(trace::MappingHeader)) {
        return 0;
    }
    const auto* header = reinterpret_cast<const trace::MappingHeader*>(bytes.data());
    return header->insideCall.load() == 0 && header->pollOpen.load() == 0 ? header->eventCount.load() : 0;
}

/// The return address itself may never be reached. 0 for a call through a pointer.
std::uint64_t callBefore(const ProgramKeeper& programs, const CodeModule& module,
                         std::uint64_t returnAddress) {
    constexpr std::uint64_t kLookedAt = 8;
    const debuginfo::ElfFile file(programs.pathOf(module.path, module.build));
    const auto address = file.addressOf(returnAddress - kLookedAt - module.begin + module.offset);
    const std::size_t bytes = address && file.buildId() == module.build
                                  ? processor::namedCallBytes(file.bytesAt(*address, kLookedAt))
                                  : 0;
    return bytes != 0 ? returnAddress - bytes : 0;
}

} // namespace

StackSampler::StackSampler(const FlightLinks& links, FlightFile file, const ProgramKeeper& programs,
                           QObject* parent)
    : QObject(parent), m_file(std::move(file)), m_programs(programs) {
    constexpr int kSamplePatienceMs = 10'000;
    for (const auto& [number, pointer] : links) {
        agent::AgentLink* link = pointer;
        if (link == nullptr || !link->connected() || !link->status().alive ||
            eventBeforeComputing(*link) == 0) {
            continue;
        }
        ++m_awaited;
        connect(link, &agent::AgentLink::dataReceived, this,
                [this, rank = number, link](agent::DataHeader header, const QByteArray& bytes) {
                    if (header.kind == agent::DataHeader::Kind::Peek) {
                        onAnswer(rank, link, bytes);
                    }
                });
        link->sendData({agent::DataHeader::Kind::Peek, 0},
                       wire::encode(peek::Request{.pid = int(link->status().pid)}));
    }
    m_patience.setSingleShot(true);
    m_patience.callOnTimeout(this, &StackSampler::finished);
    m_patience.start(m_awaited == 0 ? 0 : kSamplePatienceMs);
}

/// The pull shows whether the rank has made a call since its image was taken.
void StackSampler::onAnswer(RankId rank, agent::AgentLink* link, const QByteArray& answer) {
    link->pull([this, self = QPointer(this), rank, link, answer](bool ok) {
        if (!self || !m_patience.isActive()) {
            return;
        }
        if (ok) {
            store(rank, *link, answer);
        }
        if (--m_awaited == 0) {
            m_patience.start(0);
        }
    });
}

void StackSampler::store(RankId rank, const agent::AgentLink& link, const QByteArray& answer) const {
    const std::vector<peek::Frame> frames =
        wire::decode<peek::Answer>(answer.toStdString()).value_or(peek::Answer()).frames;
    const std::vector<CodeModule> modules = parseModules(link.modules());
    for (auto frame = frames.begin(); frame != frames.end(); ++frame) {
        const bool innermost = frame->address == frames.front().address;
        const CodeModule* module = moduleOf(modules, CodeAddress(frame->address + (innermost ? 1 : 0)));
        if (module != nullptr && ownerOfModule(fromNative(module->path)) == CodeOwner::User) {
            const SavedStack stack{eventBeforeComputing(link),
                                   innermost ? frame->address
                                             : callBefore(m_programs, *module, frame->address),
                                   {frame, frames.end()}};
            m_file.add(ChunkType::Stack, rank, wire::encode(stack), 0);
            return;
        }
    }
}

} // namespace stopline::replay
