// The description of a checkpoint or a final state that a flight recorder has saved. It is stored in
// recordings.
//
// An image's data is one stream of bytes: the files that it carries, its part of the call stream, its part of
// the content stream, and then the memory of each of its runs.
#pragma once

#include "gdbmi/base/processor/thread_state.h"
#include "tracelib/format/control/checkpoint_info.h"
#include "tracelib/format/control/image_control.h"
#include "tracelib/format/mapping.h"

#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::agent {

/// Version 2 has added `protocol` and `carried`, version 3 the checkpoint of a crash, version 4 `rings` and
/// the signature, version 5 the final state, which has replaced that checkpoint, and version 6 `pointerKeys`.
inline constexpr std::uint64_t kImageVersion = 6;
/// What a restored library and this release's tools expect of each other. Raise it with each addition, and
/// use an addition only with an image that has it. resources/docs/internals/images.md has the rules.
inline constexpr std::uint64_t kLibraryProtocol = 1;

struct ImageRange {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;

    [[nodiscard]] std::uint64_t bytes() const { return end - begin; }
    auto fields() { return std::tie(begin, end); }
};

/// A private mapping. Outside the image's runs it has the contents of its file, or zeros.
struct ImageRegion {
    static constexpr std::uint64_t kNoFile = UINT64_MAX;
    ImageRange range;
    int protection = 0;
    bool growsDown = false;
    bool noReserve = false;
    std::uint64_t file = kNoFile; ///< index into CheckpointImage::files
    std::uint64_t offset = 0;

    auto fields() { return std::tie(range, protection, growsDown, noReserve, file, offset); }
};

struct ImageFile {
    std::string path;
    std::string identity; ///< see fileIdentity(); empty if the file was replaced while the rank ran

    auto fields() { return std::tie(path, identity); }
};

/// One of Stopline's own libraries. The newest image of a save carries it for the rank's older images too.
struct CarriedFile {
    std::string path;
    std::uint64_t bytes = 0;

    auto fields() { return std::tie(path, bytes); }
};

/// A checkpoint has only descriptors of files that it reads, and of devices such as /dev/null.
struct ImageDescriptor {
    int number = 0;
    int flags = 0;
    std::uint64_t offset = 0;
    std::string path;

    auto fields() { return std::tie(number, flags, offset, path); }
};

/// What the kernel knows of the process.
struct ImageProcess {
    std::string program;
    std::string directory;
    std::string auxiliaryVector;
    std::uint64_t stackLimit = 0;
    ImageRange code, data, arguments, environment;
    std::uint64_t heapBegin = 0;
    std::uint64_t stackBegin = 0;
    std::vector<ImageDescriptor> descriptors;

    auto fields() {
        return std::tie(program, directory, auxiliaryVector, stackLimit, code, data, arguments, environment,
                        heapBegin, stackBegin, descriptors);
    }
};

/// The fields of trace::MappingHeader that the library sets only at its start.
struct ImageHeader {
    std::uint64_t stopFunction = 0;
    std::uint64_t libraryBase = 0;
    std::uint32_t mpiLinked = 0;
    std::int32_t worldRank = 0;
    std::int32_t worldSize = 0;

    auto fields() { return std::tie(stopFunction, libraryBase, mpiLinked, worldRank, worldSize); }
};

/// A trace::ThreadRing at the time of the save.
struct ImageRing {
    std::uint64_t slot = 0;
    std::uint64_t length = 0;
    std::vector<std::uint64_t> words;

    auto fields() { return std::tie(slot, length, words); }
};

struct ImageThread {
    std::int32_t id = 0;
    bool belongsToMpi = false;
    std::vector<std::uint64_t> registers; ///< the words of processor::Registers
    processor::VectorRegisters vectors;
    std::uint64_t blockedSignals = 0;

    auto fields() { return std::tie(id, belongsToMpi, registers, vectors, blockedSignals); }
};

/// What the image of a stopped live process has beyond that of a checkpoint.
struct FinalState {
    std::vector<ImageThread> threads; ///< the main one first; none for a checkpoint
    std::uint64_t shown = 0;          ///< index of the one that has failed, or has called MPI last
    int signal = 0;                   ///< The signal of a crash, or zero.
    std::string signalInfo;
    // As in trace::MappingHeader.
    trace::StopReason reason = trace::StopReason::None;
    std::int32_t code = 0;
    bool insideCall = false;
    bool pollOpen = false;
    bool inCall = false;             ///< as in trace::DataControl
    std::int64_t joinWordOffset = 0; ///< as in trace::EndControl
    std::int64_t savedNs = 0;        ///< time of day
    std::vector<ImageRange> unsaved; ///< regions without contents, such as a device's memory

    auto fields() {
        return std::tie(threads, shown, signal, signalInfo, reason, code, insideCall, pollOpen, inCall,
                        joinWordOffset, savedNs, unsaved);
    }
};

/// A signal that a program causes itself.
[[nodiscard]] bool isCrashSignal(int signal);

struct CheckpointImage {
    std::uint64_t version = kImageVersion;
    std::uint64_t save = 0;  ///< counts the saves of a job
    std::uint64_t order = 0; ///< of the rank in its save; the most important one is 0
    std::uint64_t age = 0;   ///< counts the rank's images in its save, from the newest
    trace::CheckpointInfo checkpoint;
    /// Its part of the log goes from the checkpoint to here: the next image of the save, or the log's end.
    trace::LogPosition logEnd;
    std::uint64_t lastEvent = 0; ///< The last event that a replay can reach in this save.
    std::vector<std::string> instructions, registers; ///< see processor::Features
    std::uint64_t controlBytes = 0;                   ///< the size of trace::DataControl
    trace::ImageEntry entry;
    ImageHeader header;
    ImageProcess process;
    std::vector<ImageFile> files;
    std::vector<ImageRegion> regions;          ///< ascending
    std::vector<ImageRange> runs;              ///< ascending, each within one region
    std::string digest;                        ///< of the data: an ImageSum without a key, or SHA-256
    std::uint64_t protocol = kLibraryProtocol; ///< 0 in version 1, which needs the build that saved it
    std::vector<CarriedFile> carried;
    std::vector<ImageRing> rings; ///< only in the newest image
    std::string keyName;          ///< the recording's user can derive the image's secret key from it
    std::string signature;        ///< the ImageSum of the data with that key
    FinalState finalState;
    std::string pointerKeys; ///< see processor::hasPointerKeys()

    [[nodiscard]] bool hasImageSum() const { return version >= 4; }
    [[nodiscard]] std::uint64_t dataBytes() const;
    /// A final state comes first in its save.
    [[nodiscard]] bool isFinalState() const { return !finalState.threads.empty(); }
    /// A final state, or the checkpoint of a crash, which comes last in its save. No replay starts there, and
    /// no other image depends on its memory.
    [[nodiscard]] bool isOfEnd() const { return checkpoint.kind == trace::CheckpointKind::AtStop; }
    auto fields() {
        trace::CheckpointInfo& at = checkpoint;
        return std::tie(version, save, order, age, at.kind, at.replayed, at.event, at.position.calls,
                        at.position.bytes[0], at.position.bytes[1], at.time, at.bytes, at.inexact,
                        logEnd.calls, logEnd.bytes[0], logEnd.bytes[1], lastEvent, instructions, registers,
                        controlBytes, entry.entry, entry.stack, entry.threadPointer, entry.control,
                        entry.programBreak, header, process, files, regions, runs, digest, protocol, carried,
                        rings, keyName, signature, finalState, pointerKeys);
    }
};

/// Checks that the description is consistent. Otherwise `problem` completes "the image ...".
[[nodiscard]] std::optional<CheckpointImage> decodeImage(std::string_view bytes, std::string& problem);

/// What an agent needs to restore its rank.
struct RestorePlan {
    struct Image {
        std::string description;
        std::vector<ImageRange> pieces; ///< where its data lies in the recording
        std::string key;                ///< of its signature; empty if the user does not have it

        auto fields() { return std::tie(description, pieces, key); }
    };
    std::string recording;     ///< a path
    std::vector<Image> images; ///< of one save, newest first
    std::string folder;        ///< an empty directory for the carried files
    std::string program;       ///< see ImagePlaces

    auto fields() { return std::tie(recording, images, folder, program); }
};

} // namespace stopline::agent
