#include "replay/agent/images/checkpoint_description.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/stopped_process.h"
#include "gdbmi/base/processor/restoration.h"
#include "replay/agent/images/image_error.h"
#include "replay/agent/images/process_description.h"
#include "replay/protocol/host/agent_hold.h"

namespace stopline::agent {

namespace {

/// Only a tracer can read them. The copy sleeps, so the stop does not touch the rank.
std::string pointerKeysOfCopy(pid_t copy) {
    std::vector<pid_t> late;
    const process::StoppedProcess stopped(copy, late);
    return processor::readPointerKeys(copy);
}

} // namespace

CheckpointImage describeCheckpoint(const ReplayProcess& process, const trace::CheckpointInfo& checkpoint) {
    constexpr std::int64_t kPatienceNs = 30'000'000'000;
    for (const std::int64_t deadline = monotonicNs() + kPatienceNs;
         process.replay().image.ready.load() == 0;) {
        if (process.pid() <= 0 || process::hasEnded(process.pid()) || monotonicNs() > deadline) {
            throw ImageError("its checkpoint could not be forked: the host is out of memory or processes");
        }
        ::usleep(1000);
    }
    CheckpointImage image;
    image.checkpoint = checkpoint;
    image.process = describeProcess(process.pid());
    image.entry = process.replay().image.entry;
    if (processor::hasPointerKeys()) {
        image.pointerKeys = pointerKeysOfCopy(process.pid());
    }
    return image;
}

void describeRank(const trace::MappingHeader& header, CheckpointImage& image) {
    processor::Features features = processor::features();
    image.instructions = std::move(features.instructions);
    image.registers = std::move(features.registers);
    image.controlBytes = sizeof(trace::DataControl);
    image.header = {header.stopFunction, header.libraryBase, header.mpiLinked, header.worldRank,
                    header.worldSize};
}

} // namespace stopline::agent
