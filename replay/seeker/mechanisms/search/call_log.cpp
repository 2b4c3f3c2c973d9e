#include "replay/seeker/mechanisms/search/call_log.h"

#include "gdbmi/base/process/descriptors.h"
#include "tracelib/format/logs/input_record.h"
#include "tracelib/format/logs/log_file.h"

#include <fcntl.h>

namespace stopline::seek {

using trace::CallRecord;
using trace::Effect;
using trace::EffectKind;

namespace {

template <typename Test>
bool hasEffect(const CallRecord& record, Test test) {
    bool found = false;
    trace::forEachEffect(trace::effectsOf(record),
                         [&](const Effect& effect) { found = found || test(effect); });
    return found;
}

} // namespace

CallLog::CallLog(const Inquiry& inquiry, const Replays& replays) : m_inquiry(inquiry), m_replays(replays) {
    for (std::size_t i = 0; i < trace::kDataStreams; ++i) {
        const std::string path =
            process::descriptorLink(inquiry.control.agent, inquiry.control.streams[i].descriptor);
        const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
        if (file < 0) {
            continue; // no probe can start either, and that is reported
        }
        const std::uint64_t ring = inquiry.control.streams[i].ringBytes;
        const auto stored = static_cast<std::uint64_t>(::lseek(file, 0, SEEK_END));
        const std::uint64_t end = inquiry.context.end.bytes[i];
        const std::uint64_t size = stored < trace::fileBytesOf(end, ring) ? stored : end;
        if (void* bytes = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, file, 0);
            bytes != MAP_FAILED && trace::unrollRing(bytes, size, ring, file, ::mmap)) {
            m_streams[i] = {static_cast<std::byte*>(bytes), size};
        }
        ::close(file);
    }
}

CallLog::~CallLog() {
    for (const std::span<std::byte> stream : m_streams) {
        ::munmap(stream.data(), stream.size());
    }
}

const CallRecord* CallLog::find(const Root& from, const std::function<bool(const CallRecord&)>& test) const {
    std::span<const std::byte> rest = m_streams[trace::kCallStream];
    rest = rest.subspan(std::min(rest.size(), from.info.position.bytes[trace::kCallStream]));
    const CallRecord* next = trace::validRecord(rest);
    while (next != nullptr && (trace::asInput(*next) != nullptr || !test(*next))) {
        m_inquiry.tick();
        rest = rest.subspan(next->bytes);
        next = trace::validRecord(rest);
    }
    return next;
}

bool CallLog::hasInputAfter(std::uint64_t calls) const {
    std::span<const std::byte> rest = m_streams[trace::kCallStream];
    rest =
        rest.subspan(std::min(rest.size(), m_replays.rootOf(calls).info.position.bytes[trace::kCallStream]));
    const CallRecord* next = trace::validRecord(rest);
    while (next != nullptr && (trace::asInput(*next) == nullptr || next->call <= calls)) {
        rest = rest.subspan(next->bytes);
        next = trace::validRecord(rest);
    }
    return next != nullptr;
}

std::set<std::uint64_t> CallLog::segmentsWithInput(std::string_view function, bool onlyFailed) const {
    const auto hash = static_cast<std::uint32_t>(trace::contentHash(function.data(), function.size()));
    std::span<const std::byte> rest = m_streams[trace::kCallStream];
    rest = rest.subspan(
        std::min(rest.size(), m_replays.roots().front().info.position.bytes[trace::kCallStream]));
    std::set<std::uint64_t> segments;
    while (const CallRecord* next = trace::validRecord(rest)) {
        if (const trace::InputRecord* input = trace::asInput(*next);
            input != nullptr && next->arguments == hash && (!onlyFailed || input->result < 0)) {
            segments.insert(next->call - 1);
        }
        rest = rest.subspan(next->bytes);
    }
    return segments;
}

const CallRecord* CallLog::record(std::uint64_t call) const {
    const CallRecord* found =
        find(m_replays.rootOf(call - 1), [call](const CallRecord& one) { return one.call >= call; });
    return found != nullptr && found->call == call ? found : nullptr;
}

std::uint64_t CallLog::callOfEvent(std::uint64_t event) const {
    std::uint64_t segment = 0;
    for (const Root& root : m_replays.roots()) {
        segment = root.info.event < event ? root.firstSegment : segment;
    }
    const CallRecord* found =
        find(m_replays.rootOf(segment), [event](const CallRecord& one) { return one.event >= event; });
    return found != nullptr ? found->call : m_inquiry.context.end.calls + 1;
}

const CallRecord* CallLog::postOf(std::uint32_t base, std::uint64_t call) const {
    const CallRecord* post = nullptr;
    const auto remembers = [base](const Effect& effect) {
        return effect.kind == EffectKind::Remember && effect.value == base;
    };
    for (auto root = m_replays.roots().rbegin(); post == nullptr && root != m_replays.roots().rend();
         ++root) {
        find(*root, [&](const CallRecord& one) {
            post = one.call < call && hasEffect(one, remembers) ? &one : post;
            return one.call >= call;
        });
        call = std::min(call, root->info.position.calls + 1);
    }
    return post;
}

const CallRecord* CallLog::completionOf(std::uint32_t base, std::uint64_t call) const {
    const auto fills = [base](const Effect& effect) {
        return trace::hasPayload(effect.kind) && effect.kind != EffectKind::Arrived && effect.base == base;
    };
    return find(m_replays.rootOf(call - 1),
                [&](const CallRecord& one) { return one.call > call && hasEffect(one, fills); });
}

std::string CallLog::contents(std::uint64_t position, std::uint64_t size) const {
    const std::span<std::byte> stream = m_streams[trace::kContentStream];
    return std::string(std::string_view(reinterpret_cast<const char*>(stream.data()), stream.size())
                           .substr(std::min(position, stream.size()), size));
}

} // namespace stopline::seek
