#include "tracelib/format/logs/data_log.h"

#include "tracelib/format/logs/input_record.h"
#include "tracelib/machine/machine.h"

#include <algorithm>

// Inlined, because the preloaded library depends on libc alone.
#define XXH_INLINE_ALL
#include <xxhash.h>

namespace stopline::trace {

namespace {

/// True also for other records.
bool isWellFormedInput(const CallRecord& record) {
    const InputRecord* input = asInput(record);
    return input == nullptr || (record.bytes >= sizeof *input && input->store.kind == EffectKind::Store &&
                                input->store.value >= InputRecord::kStoredBytes);
}

} // namespace

[[gnu::flatten, gnu::noinline]] std::uint64_t contentHash(const void* bytes, std::size_t size) {
    constexpr std::size_t kWideBytes = 512;
    return size >= kWideBytes && machine::hasWideHash() ? machine::wideHash(bytes, size)
                                                        : XXH3_64bits(bytes, size);
}

std::uint64_t chainHash(std::uint64_t before, const void* bytes, std::size_t size) {
    const std::uint64_t both[] = {before, contentHash(bytes, size)};
    return XXH3_64bits(both, sizeof both);
}

/// The two commonest sizes are constants here, for which the hash needs half of its instructions.
[[gnu::flatten]] std::uint32_t recordChecksum(const CallRecord& record) {
    constexpr std::size_t kSkipped = sizeof record.checksum;
    constexpr std::size_t kOneMessage = sizeof(CallRecord) + sizeof(Effect) + sizeof(Payload);
    const std::byte* const start = reinterpret_cast<const std::byte*>(&record) + kSkipped;
    if (asInput(record) != nullptr) {
        return static_cast<std::uint32_t>(XXH3_64bits(start, sizeof(InputRecord) - kSkipped));
    }
    if (record.bytes == kOneMessage) {
        return static_cast<std::uint32_t>(XXH3_64bits(start, kOneMessage - kSkipped));
    }
    return static_cast<std::uint32_t>(contentHash(start, record.bytes - kSkipped));
}

const CallRecord* validRecord(std::span<const std::byte> bytes) {
    const auto* record = reinterpret_cast<const CallRecord*>(bytes.data());
    if (bytes.size() < sizeof *record || record->bytes < sizeof *record || record->bytes > bytes.size() ||
        !isWellFormedInput(*record) || record->checksum != recordChecksum(*record)) {
        return nullptr;
    }
    for (std::span<const std::byte> rest = effectsOf(*record); !rest.empty();) {
        if (rest.size() < sizeof(Effect)) {
            return nullptr;
        }
        const auto& effect = *reinterpret_cast<const Effect*>(rest.data());
        if (effect.kind >= EffectKind::Count || (hasBytes(effect.kind) && effect.value > rest.size()) ||
            (hasPayload(effect.kind) && rest.size() < sizeof(Effect) + sizeof(Payload)) ||
            effectBytes(effect) > rest.size()) {
            return nullptr;
        }
        const auto isEmpty = [](const Run& run) { return run.bytes <= 0 || run.count <= 0; };
        if (hasPayload(effect.kind) && std::ranges::any_of(runsOf(effect), isEmpty)) {
            return nullptr;
        }
        rest = rest.subspan(effectBytes(effect));
    }
    return record;
}

} // namespace stopline::trace
