#include "tracelib/preload/logs/data/send_sampler.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/logs/data/other_build.h"

#include <algorithm>
#include <bit>
#include <fcntl.h>
#include <utility>

namespace stopline::preload {

constinit SendSampler sendSampler{};

bool SendSampler::open(long agent, long descriptor) {
    const long file = reopenDescriptor(agent, descriptor, O_RDWR | O_CLOEXEC);
    m_block = static_cast<trace::SendSamples*>(
        file < 0 ? nullptr : mapAside(file, sizeof *m_block, PROT_READ | PROT_WRITE));
    kernel(SYS_close, file);
    return isOn();
}

void SendSampler::note(const LoggedCall& call, std::span<const std::byte> effects, LogState& state,
                       std::uint64_t event) {
    const std::uint64_t serial = state.position.calls + 1;
    if (otherBuild.isOn() && std::exchange(m_block->calls, std::max(m_block->calls, serial)) >= serial) {
        return;
    }
    const Effect* inPlaceType = nullptr;
    trace::forEachEffect(effects, [&](const Effect& effect) {
        inPlaceType = effect.kind == EffectKind::Packed ? &effect : inPlaceType;
    });
    trace::forEachEffect(effects, [&](const Effect& effect) {
        const std::byte* bytes =
            effect.kind == EffectKind::Sent ? state.packed(effect, state.base(call, effect.base)) : nullptr;
        if (bytes == nullptr) {
            return;
        }
        const std::uint64_t hash = trace::payloadOf(effect).hash;
        const bool differs = trace::contentHash(bytes, effect.value) != hash;
        trace::SendSample sample{
            serial, event, static_cast<std::uint64_t>(call.site) << 24 ^ effect.value, hash, effect.value,
            0,      {}};
        m_block->messages += otherBuild.isOn() ? 1 : 0;
        if (otherBuild.isOn() && differs) {
            sample.signature = trace::signatureOf(inPlaceType != nullptr ? *inPlaceType : effect);
            add(sample, bytes);
        } else if (!otherBuild.isOn() && !differs) {
            complete(sample, bytes);
        }
    });
}

/// After the first eighth of the block, a series gets about the same room each time that its length doubles.
void SendSampler::add(trace::SendSample sample, const std::byte* bytes) {
    constexpr std::uint64_t kMostBytes = 256 << 10;
    constexpr std::uint64_t kBytesPerDoubling = 64 << 10;
    trace::SendSamples& block = *m_block;
    ++block.differing;
    sample.bytes = std::min(sample.bytes, kMostBytes);
    const std::uint64_t number = ++block.ofSeries[sample.series % std::size(block.ofSeries)];
    const std::uint64_t distance = std::bit_floor(number / (kBytesPerDoubling / sample.size() + 1) | 1);
    if ((block.used < sizeof block.data / 8 || number % distance == 0) &&
        block.used <= sizeof block.data - sample.size()) {
        auto* stored = reinterpret_cast<trace::SendSample*>(block.data + block.used);
        *stored = sample;
        std::memcpy(stored->other(), bytes, sample.bytes);
        block.used += sample.size();
    }
}

void SendSampler::complete(const trace::SendSample& message, const std::byte* bytes) {
    trace::SendSample* sample = nullptr;
    for (std::uint64_t at = m_position;
         (sample = m_block->at(at)) != nullptr && sample->call <= message.call;) {
        at += sample->size();
        if (sample->call < message.call) {
            m_position = at;
        } else if (sample->loggedHash == message.loggedHash && sample->bytes <= message.bytes) {
            std::memcpy(sample->original(), bytes, sample->bytes);
            sample->hasOriginal = 1;
        }
    }
}

} // namespace stopline::preload
