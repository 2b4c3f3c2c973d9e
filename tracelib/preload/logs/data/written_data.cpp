#include "tracelib/preload/logs/data/written_data.h"

#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <unistd.h>

namespace stopline::preload {

constinit WrittenData writtenData{};

namespace {

/// Threads fill a shared stream in any order, so the order of lines does not count.
std::uint64_t hashOfLines(std::string_view text) {
    std::uint64_t sum = 0;
    while (!text.empty()) {
        const std::size_t bytes = std::min(text.find('\n'), text.size() - 1) + 1;
        sum += trace::contentHash(text.data(), bytes);
        text.remove_prefix(bytes);
    }
    return sum;
}

} // namespace

void WrittenData::note(int fd, std::span<const std::byte> bytes) {
    constexpr std::size_t kMostHashedBytes = 256 << 10;
    const std::string_view text(reinterpret_cast<const char*>(bytes.data()),
                                std::min(bytes.size(), kMostHashedBytes));
    const bool isText = text.find('\0') == std::string_view::npos;
    const Kind ofFile = isText ? kTextFile : kBinaryFile;
    const Kind kind = fd <= STDERR_FILENO ? kOutput : ofFile;
    if (&thread != dataLog.owner || dataLog.state.isShared()) {
        m_isOff[kind] = true;
        return;
    }
    Sum& sum = m_sums[kind];
    ++sum.writes;
    sum.hash += isText ? hashOfLines(text) : trace::contentHash(text.data(), text.size());
    sum.hasUnsetBytes = sum.hasUnsetBytes || unsetFill.shows(bytes);
    m_hasWrites = true;
}

void WrittenData::log(EffectList& record) {
    m_hasWrites = false;
    for (std::uint32_t kind = 0; kind < kKinds; ++kind) {
        if (const Sum sum = std::exchange(m_sums[kind], {});
            sum.writes != 0 && !m_isOff[kind] && !dataLog.state.isShared()) {
            record.add(EffectKind::Written, kind, sum.writes, sum.hash);
        }
    }
}

/// Only a verification can tell padding from data, and only it leaves the buffering of the output alone.
void WrittenData::compare(const LoggedCall& call, std::span<const std::byte> effects) {
    CallReplayer& replayer = dataLog.replayer;
    Sum live[kKinds];
    trace::forEachEffect(effects, [&live](const Effect& effect) {
        if (effect.kind == EffectKind::Written && effect.base < kKinds) {
            live[effect.base] = {effect.offset, effect.value};
        }
    });
    m_hasWrites = false;
    for (std::uint32_t kind = 0; kind < kKinds; ++kind) {
        const Sum own = std::exchange(m_sums[kind], {});
        if (own.writes != live[kind].writes) {
            m_isOff[kind] = true;
        }
        const bool counts = replayer.verifies() || (kind == kTextFile && replayer.repeatsLiveRank());
        if (!counts || m_isOff[kind] || own.hash == live[kind].hash) {
            continue;
        }
        if (own.hasUnsetBytes) {
            replayer.trust().excusedUnset = 1;
        } else {
            replayer.noteDoubt(trace::kDifferent, call.site, "%s before %s than it did live",
                               kind == kOutput ? "prints other output" : "writes other bytes to a file",
                               call.spec->name);
        }
    }
}

} // namespace stopline::preload
