#include "replay/agent/history/extracted_images.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/process_maps.h"
#include "replay/agent/images/checkpoint_description.h"
#include "replay/agent/images/image_error.h"
#include "replay/agent/images/image_writer.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/host/image_needs.h"
#include "replay/protocol/positional.h"

#include <fcntl.h>
#include <map>

namespace stopline::agent {

namespace {

/// A restored process can have temporary copies of the job's files. This gives their paths in the job.
std::map<std::string, std::string> recordedPathsOf(pid_t process, const CheckpointImage& original) {
    std::map<std::string, std::string> paths;
    for (const process::Mapping& mapping : process::mapsOf(process)) {
        const auto region = std::ranges::find_if(original.regions, [&](const ImageRegion& one) {
            return one.range.begin == mapping.begin && one.file != ImageRegion::kNoFile;
        });
        if (mapping.isFile() && region != original.regions.end() && !paths.contains(mapping.path) &&
            fileIdentity(mapping.path) == original.files[region->file].identity) {
            paths[mapping.path] = original.files[region->file].path;
        }
    }
    return paths;
}

void restorePaths(const std::map<std::string, std::string>& paths, CheckpointImage& image) {
    const auto restore = [&paths](std::string& path) {
        if (const auto found = paths.find(path); found != paths.end()) {
            path = found->second;
        }
    };
    std::ranges::for_each(image.files, restore, &ImageFile::path);
    std::ranges::for_each(image.carried, restore, &CarriedFile::path);
}

} // namespace

std::vector<std::string> writeExtractedImages(const ExtractedRank& rank) {
    STOPLINE_ASSERT(!rank.checkpoints.empty() && rank.checkpoints.size() <= rank.plan.keys.size(),
                    "each image has a key of its own");
    const CheckpointImage& original = rank.original;
    const FileDescriptor output(
        ::open(rank.plan.output.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!output.valid()) {
        throw history::HistoryError::ofSystem(rank.plan.output + " cannot be created");
    }
    std::vector<std::string> descriptions;
    trace::LogPosition logEnd = rank.end.position;
    for (trace::CheckpointSlot* checkpoint : rank.checkpoints) {
        ReplayProcess process(rank.header, logEnd);
        if (!process.valid()) {
            throw ImageError::ofSystem("its agent has no memory");
        }
        process.replay().image.wanted = 1;
        process.start(*checkpoint);
        CheckpointImage image = describeCheckpoint(process, checkpoint->info);
        if (image.checkpoint.replayed != 0) {
            image.checkpoint.replayed = trace::kStandsInForLive;
        }
        image.age = descriptions.size() + (rank.followsFinalState ? 1 : 0);
        image.logEnd = std::exchange(logEnd, checkpoint->info.position);
        image.lastEvent = rank.end.event;
        // The library is still that of the recording.
        image.protocol = original.protocol;
        image.controlBytes = original.controlBytes;
        image.header = original.header;
        image.instructions = original.instructions;
        image.registers = original.registers;
        image.process.program = original.process.program;
        image.process.directory = original.process.directory;

        const std::map<std::string, std::string> paths = recordedPathsOf(process.pid(), original);
        OwnLibraries libraries;
        for (const auto& [mapped, recorded] : paths) {
            if (std::ranges::count(original.carried, recorded, &CarriedFile::path) != 0) {
                libraries.hold(mapped);
            }
        }
        ImageWriter writer(std::move(image), rank.plan.keys[descriptions.size()], {.process = process.pid()},
                           libraries, rank.log);
        writer.writeTo([&](std::string_view bytes, std::uint64_t) {
            history::appendWhole(output.get(), bytes, rank.plan.output);
        });
        image = writer.image();
        restorePaths(paths, image);
        descriptions.push_back(positional::encode(std::move(image)));
    }
    return descriptions;
}

} // namespace stopline::agent
