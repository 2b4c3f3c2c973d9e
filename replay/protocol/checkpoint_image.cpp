#include "replay/protocol/checkpoint_image.h"

#include "gdbmi/base/processor/restoration.h"
#include "replay/protocol/positional.h"

#include <algorithm>
#include <csignal>
#include <sys/mman.h>

namespace stopline::agent {

namespace {

/// Keeps sums of addresses and log positions from overflowing.
constexpr std::uint64_t kImageNumberLimit = std::uint64_t{1} << 57;

bool isPageRange(const ImageRange& range, std::uint64_t notBefore) {
    return notBefore <= range.begin && range.begin < range.end && range.end < kImageNumberLimit &&
           (range.begin | range.end) % machine::kSmallestPageBytes == 0;
}

bool hasSoundMemory(const CheckpointImage& image) {
    std::uint64_t regionsEnd = 0;
    auto run = image.runs.begin();
    for (const ImageRegion& region : image.regions) {
        if (!isPageRange(region.range, regionsEnd) ||
            (region.protection & ~(PROT_READ | PROT_WRITE | PROT_EXEC)) != 0 ||
            (region.file != ImageRegion::kNoFile && region.file >= image.files.size())) {
            return false;
        }
        regionsEnd = region.range.end;
        for (std::uint64_t from = region.range.begin; run != image.runs.end() && run->begin < regionsEnd;
             from = run++->end) {
            if (!isPageRange(*run, from) || run->end > regionsEnd) {
                return false;
            }
        }
    }
    return run == image.runs.end() && !image.regions.empty();
}

bool hasSoundLog(const CheckpointImage& image) {
    const trace::LogPosition& begin = image.checkpoint.position;
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        if (begin.bytes[stream] > image.logEnd.bytes[stream] ||
            image.logEnd.bytes[stream] >= kImageNumberLimit) {
            return false;
        }
    }
    return begin.calls <= image.logEnd.calls && image.checkpoint.event <= image.lastEvent &&
           image.lastEvent < kImageNumberLimit && image.checkpoint.kind <= trace::CheckpointKind::AtStop;
}

bool hasSoundCarriedFiles(const CheckpointImage& image) {
    constexpr std::size_t kMostFiles = 16;
    return image.carried.size() <= kMostFiles &&
           std::ranges::all_of(image.carried, [&](const CarriedFile& one) {
               return one.bytes < kImageNumberLimit &&
                      std::ranges::count(image.files, one.path, &ImageFile::path) == 1;
           });
}

bool hasSoundFinalState(const CheckpointImage& image) {
    const FinalState& state = image.finalState;
    const bool isForeign = !processor::hasLayoutOf(image.instructions); // nothing will restore its registers
    const auto isSound = [isForeign](const ImageThread& thread) {
        return (isForeign || thread.registers.size() == std::size(processor::Registers().words)) &&
               thread.vectors.bytes.size() <= thread.vectors.size;
    };
    const auto isRegion = [&image](const ImageRange& range) {
        const auto region = std::ranges::lower_bound(image.regions, range.begin, {},
                                                     [](const ImageRegion& one) { return one.range.begin; });
        return region != image.regions.end() && region->range.begin == range.begin &&
               region->range.end == range.end;
    };
    return !image.isFinalState() ||
           (image.isOfEnd() && state.shown < state.threads.size() &&
            std::ranges::all_of(state.threads, isSound) && std::ranges::all_of(state.unsaved, isRegion) &&
            state.reason <= trace::StopReason::ExitNoFinalize &&
            (state.signal == 0 ||
             (isCrashSignal(state.signal) && state.signalInfo.size() == sizeof(siginfo_t))));
}

} // namespace

bool isCrashSignal(int signal) {
    return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGILL || signal == SIGABRT;
}

std::uint64_t CheckpointImage::dataBytes() const {
    std::uint64_t bytes = logEnd.totalBytes() - checkpoint.position.totalBytes();
    for (const ImageRange& run : runs) {
        bytes += run.bytes();
    }
    for (const CarriedFile& file : carried) {
        bytes += file.bytes;
    }
    return bytes;
}

/// The frozen reader of versions 1 to 6. Each version has appended fields, which are zero in the earlier
/// ones.
static std::optional<CheckpointImage> readReleasedImage(std::string_view bytes, std::uint64_t version) {
    const std::size_t laterFields = (version < 2 ? 2U : 0U) + (version < 4 ? 3U : 0U);
    const std::string absent = std::string(laterFields * sizeof version, '\0') +
                               (version < 5 ? positional::encode(FinalState()) : "") +
                               (version < 6 ? positional::encode(std::string()) : "");
    std::optional<CheckpointImage> image = positional::decode<CheckpointImage>(std::string(bytes) + absent);
    // A part of a history stores the description of a set again, with all of today's fields.
    if (image && image->hasImageSum()) {
        image->version = kImageVersion;
    }
    return image;
}

std::optional<CheckpointImage> decodeImage(std::string_view bytes, std::string& problem) {
    std::uint64_t version = 0;
    if (std::string_view start = bytes;
        positional::take(start, version) && (version == 0 || version > kImageVersion)) {
        problem = "has version " + std::to_string(version) + ", and this Stopline reads versions 1 to " +
                  std::to_string(kImageVersion);
        return std::nullopt;
    }
    std::optional<CheckpointImage> image = readReleasedImage(bytes, version);
    const auto isNegative = [](const ImageDescriptor& one) { return one.number < 0; };
    if (!image || !hasSoundMemory(*image) || !hasSoundLog(*image) || !hasSoundCarriedFiles(*image) ||
        !hasSoundFinalState(*image) || std::ranges::any_of(image->process.descriptors, isNegative) ||
        image->process.auxiliaryVector.size() > machine::kSmallestPageBytes / 2) {
        problem = "is damaged";
        return std::nullopt;
    }
    return image;
}

} // namespace stopline::agent
