#include "tracelib/preload/logs/data/varied_replay.h"

#include "tracelib/files/store.h"
#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/transfer_walk.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <utility>

namespace stopline::preload {

namespace varied = trace::varied;

constinit VariedReplay variedReplay{};

namespace {

constexpr std::size_t kVariedWord = 4;
constexpr std::uint64_t kMostVariedMessages = 2000;
constexpr std::size_t kMostContributionBytes = 256;

bool combinesAtOnce(const LoggedCall& call) {
    return (call.spec->action == Action::Reduce || call.spec->action == Action::Allreduce) &&
           call.spec->timing == Timing::Now;
}

} // namespace

void VariedReplay::start() {
    const char* const folder = std::getenv(varied::kFolderVariable);
    const char* const name = folder != nullptr ? std::strrchr(folder, '/') : nullptr;
    m_buffers = name != nullptr ? static_cast<Buffers*>(mapAside(-1, sizeof(Buffers), PROT_READ | PROT_WRITE))
                                : nullptr;
    if (m_buffers == nullptr) {
        return;
    }
    constexpr std::int64_t kOtherDateSeconds = ((404 * 24 + 7) * 60 + 11) * 60 + 13; // each field changes
    const auto number = static_cast<unsigned>(std::strtoul(name + 1, nullptr, 10));
    m_folder = folder;
    m_variation = varied::variationOf(number);
    m_isOdd = number % 2 != 0;
    m_keepsMessages = number > varied::kWithLoggedMessages;
    m_draws = std::uint64_t{number} << 48U | std::uint64_t(name[-1]) << 40U;
    m_dateShiftNs = (1 + number % 7) * kOtherDateSeconds * 1'000'000'000;
}

double VariedReplay::draw() {
    const std::uint64_t count = ++m_draws;
    return double(trace::contentHash(&count, sizeof count) >> 11U) * 0x1p-53;
}

// The steps are uneven, so that ratios of durations change too.
std::int64_t VariedReplay::advanceClocks() {
    if (!varies() || variesProcess()) {
        return 0;
    }
    constexpr std::int64_t kMostDelayNs = std::int64_t{1} << 55;
    const bool isLong = leaps() && !m_keepsMessages && m_delayNs < kMostDelayNs;
    const double part = draw();
    return m_delayNs += std::int64_t((isLong ? 1e11 : 2e7) * (0.02 + part * part * part));
}

std::int64_t VariedReplay::reading(trace::ValueKind kind, std::int64_t logged, std::span<std::byte> bytes) {
    using enum trace::ValueKind;
    if (variesProcess()) {
        constexpr std::int64_t kBeyondAllPids = 4'321'987; // a signal must reach no other process
        std::ranges::generate(bytes.first(variesInputs() ? bytes.size() : 0),
                              [this] { return std::byte(unsigned(256 * draw())); });
        return kind == Pid ? logged + kBeyondAllPids : logged;
    }
    if (!varies() || !isClock(kind)) {
        return logged;
    }
    const bool isDate = kind == Time || kind == Day || kind == kindOfClock(CLOCK_REALTIME) ||
                        kind == kindOfClock(CLOCK_REALTIME_COARSE);
    // Leaps of all clocks have led this rank off its log, so only the clock of whole seconds leaps now.
    constexpr std::int64_t kLeapsPerStep = 2500;
    const std::int64_t pace = leaps() && m_keepsMessages && kind == Time ? kLeapsPerStep : 1;
    const std::int64_t ns =
        std::min(advanceClocks(), INT64_MAX / 2 / pace) * pace + (isDate ? m_dateShiftNs : 0);
    if (kind == Wtime) {
        return std::bit_cast<std::int64_t>(std::bit_cast<double>(logged) + 1e-9 * double(ns));
    }
    std::int64_t nsPerUnit = 1;
    if (kind == Time) {
        nsPerUnit = 1'000'000'000;
    } else if (kind == Day || kind == Processor) {
        nsPerUnit = 1000;
    }
    return logged + ns / nsPerUnit;
}

// No descriptor stays open, because the program's get their logged numbers.
long VariedReplay::open(std::string_view name, int flags) const {
    return kernel(SYS_openat, AT_FDCWD, stopline::files::Path(m_folder).descend(name).c_str(),
                  flags | O_CLOEXEC, 0600);
}

long VariedReplay::openMessage(std::span<const std::byte> logged, int flags) const {
    return open(stopline::files::Name(varied::kMessages)
                    .descend("")
                    .hex(trace::contentHash(logged.data(), logged.size())),
                flags);
}

bool VariedReplay::compare(std::span<const std::byte> sent, std::uint64_t event) {
    constexpr std::uint64_t kMostSentBytes = std::uint64_t{256} << 20;
    constexpr std::uint64_t kMostChangedWords = 100'000;
    constexpr std::size_t kSmallBytes = 256; // the timers at the end of a long run still count
    if (sent.data() == nullptr ||
        m_sentBytes > (sent.size() > kSmallBytes ? kMostSentBytes / 4 : kMostSentBytes)) {
        return false;
    }
    const long file = open(varied::kSentData, O_RDWR | O_CREAT);
    const long done = varies() ? kernel(SYS_pread64, file, m_buffers->unchanged, sent.size(), m_sentBytes)
                               : kernel(SYS_pwrite64, file, sent.data(), sent.size(), m_sentBytes);
    kernel(SYS_close, file);
    m_sentBytes += sent.size();
    if (!varies() || done != std::ssize(sent) || std::equal(sent.begin(), sent.end(), m_buffers->unchanged)) {
        return false;
    }
    const long list = open(varied::kChangedWords, O_WRONLY | O_CREAT);
    for (std::size_t at = 0; at < sent.size() && m_changedWords < kMostChangedWords; at += kVariedWord) {
        if (std::memcmp(&sent[at], &m_buffers->unchanged[at], std::min(kVariedWord, sent.size() - at)) != 0) {
            const varied::ChangedWord word{event, at};
            writeFully(list, &word, sizeof word, m_changedWords++ * sizeof word);
        }
    }
    kernel(SYS_close, list);
    return true;
}

std::uint64_t VariedReplay::numberOfReduction(const LoggedCall& call, const Effect& effect,
                                              std::uint64_t event) {
    if (!combinesAtOnce(call) || effect.value > kMostContributionBytes ||
        call.get<MPI_Comm>(Role::Comm) != mpi.predefined.world) {
        return 0;
    }
    return m_reductions += std::exchange(m_reductionEvent, event) != event ? 1 : 0;
}

long VariedReplay::openReduction(std::uint64_t number, int flags) const {
    return open(stopline::files::Name(varied::kMessages).descend("reduction-").hex(number), flags);
}

void VariedReplay::shareContribution(std::uint64_t reduction, std::span<const std::byte> own) {
    if (reduction != 0 && m_contributions++ < kMostVariedMessages) {
        const long file = openReduction(reduction, O_WRONLY | O_CREAT);
        writeFully(file, own.data(), own.size(), 0);
        writeFully(file, m_buffers->unchanged, own.size(), own.size());
        kernel(SYS_close, file);
    }
}

void VariedReplay::varyByPeer(std::uint64_t reduction, const Effect& effect) {
    if (const long file = varies() && reduction != 0 ? openReduction(reduction, O_RDONLY) : -1; file >= 0) {
        std::byte theirs[kMostContributionBytes] = {};
        if (kernel(SYS_read, file, theirs, effect.value) == toWord(effect.value) &&
            kernel(SYS_read, file, m_buffers->unchanged, effect.value) == toWord(effect.value)) {
            varyResult(effect, theirs);
        }
        kernel(SYS_close, file);
    }
}

void VariedReplay::noteSent(const LoggedCall& call, const Effect& effect, LogState& state,
                            std::uint64_t event) {
    const std::uint64_t reduction = numberOfReduction(call, effect, event);
    m_lastSentBytes = effect.value;
    if (!varies() && !dataLog.replayer.differs()) { // its results stand for those of the live run
        const std::byte* bytes = state.packed(effect, state.base(call, effect.base));
        if (bytes != nullptr && trace::contentHash(bytes, effect.value) != trace::payloadOf(effect).hash) {
            dataLog.replayer.noteDifference("sends other data in %s than it did live", call.spec->name);
        }
    }
    if (effect.value > varied::kMostMessageBytes) {
        return;
    }
    const std::span sent(state.packed(effect, state.base(call, effect.base)), effect.value);
    const std::span logged(m_buffers->unchanged, effect.value);
    if (!compare(sent, event)) {
        return;
    }
    shareContribution(reduction, sent);
    // Data such as a zero or a small count would be taken for other messages. A pid can be a multiple of 256.
    const bool mayBePid = variesProcess() && logged.size() == sizeof(pid_t) && logged[0] == std::byte{};
    const auto usedBytes = std::ssize(logged) - std::ranges::count(logged, std::byte{});
    if (!combinesAtOnce(call) && usedBytes > (mayBePid ? 0 : 1) && m_messages++ < kMostVariedMessages) {
        const long file = openMessage(logged, O_WRONLY | O_CREAT);
        writeFully(file, sent.data(), sent.size(), 0);
        kernel(SYS_close, file);
    }
}

/// An element of the result changes if the rank's own contribution has. The log lacks the type of some data.
void VariedReplay::varyResult(const Effect& effect, const std::byte* own) {
    constexpr std::size_t kPair = sizeof(double) + sizeof(int); // MPI_DOUBLE_INT
    const bool hasPairs = effect.value == kPair || (effect.runs != 0 && effect.value % kPair == 0);
    std::byte* const result = m_buffers->delivered;
    for (std::size_t at = 0; at + kVariedWord <= effect.value; at += kVariedWord) {
        const auto hasChanged = [&](std::size_t offset) {
            return std::memcmp(own + offset, m_buffers->unchanged + offset, kVariedWord) != 0;
        };
        if (!hasChanged(at)) {
            continue;
        }
        std::memcpy(result + at, own + at, kVariedWord);
        double real = 0;
        if (at % (hasPairs ? kPair : sizeof real) == kVariedWord && hasChanged(at - kVariedWord)) {
            std::memcpy(&real, own + at - kVariedWord, sizeof real);
        }
        if (real > 1e-30 && real < 1e30) { // the minimum, maximum and mean must not all be equal
            real *= 0.5 + 2 * draw();
            std::memcpy(result + at - kVariedWord, &real, sizeof real);
            if (hasPairs) {
                result[at + kVariedWord] = std::byte(result[at + kVariedWord] == std::byte{});
            }
        }
    }
}

const std::byte* VariedReplay::delivery(const LoggedCall& call, const Effect& effect, LogState& state,
                                        std::uint64_t event, const std::byte* logged) {
    if (effect.value > varied::kMostMessageBytes) {
        return logged;
    }
    std::copy_n(logged, effect.value, m_buffers->delivered);
    if (combinesAtOnce(call)) {
        const auto* const from = call.get<const void*>(Role::SendBuffer);
        const bool isRoot =
            call.has(Role::Root) && call.get(Role::Root) == MPI_ROOT; // it contributes nothing
        const std::byte* const own =
            isRoot ? nullptr
                   : state.packed(effect, isInPlace(from) ? state.base(call, effect.base) : toWord(from));
        const std::uint64_t reduction = numberOfReduction(call, effect, event);
        if (own != nullptr && compare({own, effect.value}, event)) {
            shareContribution(isInPlace(from) ? reduction : 0, {own, effect.value});
            varyResult(effect, own);
        } else {
            varyByPeer(reduction, effect);
        }
    } else if (varies()) {
        const bool gathers = call.spec->action == Action::Gather || call.spec->action == Action::Allgather;
        const std::size_t block = gathers && m_lastSentBytes != 0 && effect.value % m_lastSentBytes == 0
                                      ? m_lastSentBytes
                                      : effect.value;
        for (std::size_t at = 0; at < effect.value; at += block) {
            if (const long file = openMessage({logged + at, block}, O_RDONLY); file >= 0) {
                kernel(SYS_read, file, m_buffers->delivered + at, block);
                kernel(SYS_close, file);
            }
        }
    }
    return m_keepsMessages ? logged : m_buffers->delivered;
}

} // namespace stopline::preload
