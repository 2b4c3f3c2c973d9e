#include "replay/debugger/job/recorder/stack_sampler.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/processor/call_site.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "replay/debugger/job/recorder/program_keeper.h"
#include "replay/debugger/job/stored/saved_stack.h"
#include "replay/model/symbols/code_owner.h"
#include "replay/protocol/positional.h"
#include "replay/protocol/wire.h"

namespace stopline::replay {

namespace {

/// Each one starts a program on the host, which reads debug information.
constexpr int kSamplesPerHost = 4;
constexpr int kSamplePatienceMs = 10'000;

/// As at the last pull, which has followed the rank's stop.
SavedStack placeOfStopped(const agent::AgentLink& link, bool hasFailed) {
    const std::vector<std::byte>& bytes = link.image().header;
    SavedStack stack;
    if (bytes.size() >= sizeof(trace::MappingHeader)) {
        const auto* header = reinterpret_cast<const trace::MappingHeader*>(bytes.data());
        stack.event = header->eventCount.load();
        if (hasFailed) {
            stack.activity = SavedStack::Activity::Failing;
        } else if (header->insideCall.load() != 0 || header->pollOpen.load() != 0) {
            stack.activity = SavedStack::Activity::InCall;
        }
    }
    return stack;
}

/// The return address itself may never be reached. 0 for a call through a pointer.
std::uint64_t callBefore(const ProgramKeeper& programs, const CodeModule& module,
                         std::uint64_t returnAddress) {
    constexpr std::uint64_t kLookedAt = 8;
    const debuginfo::ElfFile file(programs.pathOf(module.path, module.build));
    const auto address = file.addressOf(returnAddress - kLookedAt - module.begin + module.offset);
    const std::size_t bytes = address && debuginfo::fitsBuild(file, module.build)
                                  ? processor::namedCallBytes(file.bytesAt(*address, kLookedAt))
                                  : 0;
    return bytes != 0 ? returnAddress - bytes : 0;
}

} // namespace

StackSampler::StackSampler(const std::vector<Subject>& subjects, FlightFile file,
                           const ProgramKeeper& programs, QObject* parent)
    : QObject(parent), m_file(std::move(file)), m_programs(programs), m_awaited(subjects.size()) {
    m_patience.setSingleShot(true);
    m_patience.callOnTimeout(this, &StackSampler::finished);
    m_patience.start(m_awaited == 0 ? 0 : kSamplePatienceMs);
    for (const Subject& subject : subjects) {
        m_waiting[subject.link->hello().host].push_back(subject);
    }
    for (const auto& [host, ranks] : m_waiting) {
        for (int started = 0; started < kSamplesPerHost; ++started) {
            askNext(host);
        }
    }
}

void StackSampler::askNext(const QString& host) {
    for (std::deque<Subject>& ranks = m_waiting[host]; !ranks.empty();) {
        const Subject subject = std::move(ranks.front());
        ranks.pop_front();
        if (!subject.link || !subject.link->connected()) {
            countAnswer();
            continue;
        }
        connect(subject.link, &agent::AgentLink::dataReceived, this,
                [this, subject, host](agent::DataHeader header, const QByteArray& bytes) {
                    if (header.kind == agent::DataHeader::Kind::Peek && m_patience.isActive()) {
                        store(subject, bytes);
                        countAnswer();
                        askNext(host);
                    }
                });
        const peek::Request request{.pid = int(subject.link->status().pid), .registers = subject.registers};
        subject.link->sendData({agent::DataHeader::Kind::Peek, 0}, wire::encode(request));
        return;
    }
}

void StackSampler::countAnswer() {
    m_patience.start(--m_awaited == 0 ? 0 : kSamplePatienceMs);
}

void StackSampler::store(const Subject& subject, const QByteArray& answer) const {
    const std::vector<peek::Frame> frames =
        wire::decode<peek::Answer>(answer.toStdString()).value_or(peek::Answer()).frames;
    const std::vector<CodeModule> modules = parseModules(subject.link->modules());
    for (auto frame = frames.begin(); frame != frames.end(); ++frame) {
        const bool innermost = frame->address == frames.front().address;
        const CodeModule* module = moduleOf(modules, CodeAddress(frame->address + (innermost ? 1 : 0)));
        if (module != nullptr && ownerOfModule(fromNative(module->path)) == CodeOwner::User) {
            SavedStack stack = placeOfStopped(*subject.link, subject.hasFailed);
            stack.instruction = innermost ? frame->address : callBefore(m_programs, *module, frame->address);
            stack.frames = {frame, frames.end()};
            m_file.add(ChunkType::Stack, subject.rank, positional::encode(stack), 0);
            return;
        }
    }
}

} // namespace stopline::replay
