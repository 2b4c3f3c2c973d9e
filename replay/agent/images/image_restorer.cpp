#include "replay/agent/images/image_restorer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/base/process/process_end.h"
#include "replay/agent/images/blank_process.h"
#include "replay/agent/images/final_process.h"
#include "replay/agent/images/image_error.h"
#include "replay/agent/images/loader_names.h"
#include "replay/agent/logs/thread_rings.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/fork_request.h"
#include "replay/protocol/host/image_needs.h"
#include "replay/protocol/image_sum.h"
#include "replay/protocol/sha256.h"
#include "replay/protocol/wire.h"

#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <future>
#include <map>
#include <sstream>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <variant>

namespace stopline::agent {

namespace {

using processor::Word;

/// Reads an image's data from the recording, from its start to its end.
class ImageSource {
  public:
    ImageSource(int recording, const RestorePlan::Image& stored, const CheckpointImage& image)
        : m_recording(recording), m_next(stored.pieces.begin()), m_end(stored.pieces.end()),
          m_hash(image.hasImageSum() ? Hash(ImageSum(stored.key)) : Hash(Sha256())),
          m_expected(stored.key.empty() ? image.digest : image.signature) {}

    /// Passes the next bytes to `put` in parts, each with its position in `range`.
    void copy(ImageRange range, const std::function<void(Word, std::string_view)>& put) {
        while (range.begin < range.end) {
            while (m_rest.empty()) {
                readPiece();
            }
            const std::string_view part = m_rest.substr(0, range.bytes());
            put(range.begin, part);
            range.begin += part.size();
            m_rest.remove_prefix(part.size());
        }
    }

    /// Call it once, at the end.
    [[nodiscard]] bool wasIntact() {
        return std::visit([](auto& hash) { return hash.finish(); }, m_hash) == m_expected;
    }

  private:
    using Hash = std::variant<ImageSum, Sha256>;

    void readPiece() {
        m_piece.resize(m_next != m_end ? m_next->bytes() : 0);
        if (m_next == m_end || ::pread(m_recording, m_piece.data(), m_piece.size(),
                                       static_cast<off_t>(m_next->begin)) != std::ssize(m_piece)) {
            throw ImageError("its image is cut off");
        }
        ++m_next;
        std::visit([this](auto& hash) { hash.add(m_piece); }, m_hash);
        m_rest = m_piece;
    }

    int m_recording;
    std::vector<ImageRange>::const_iterator m_next, m_end;
    std::string m_piece;
    std::string_view m_rest;
    Hash m_hash;
    std::string m_expected;
};

long openInBlank(BlankProcess& process, const std::string& path, int flags) {
    const Word name = process.pass({path.c_str(), path.size() + 1});
    return process.tryCall(SYS_openat, {Word(AT_FDCWD), name, Word(flags)});
}

void mapInBlank(BlankProcess& process, const std::string& path, int openFlags,
                std::array<Word, 6> arguments) {
    const long file = openInBlank(process, path, openFlags);
    if (file < 0) {
        throw ImageError::ofSystem(path + " cannot be opened", static_cast<int>(-file));
    }
    arguments[4] = Word(file);
    process.call(path + " cannot be mapped", SYS_mmap, arguments);
    process.tryCall(SYS_close, {Word(file)});
}

/// For a region whose file this host lacks. Its other pages stay unreadable, and do not pass for zeros.
void mapOnlyRuns(BlankProcess& process, std::span<const ImageRange> runs, ImageRange region) {
    for (const ImageRange& run : runs) {
        if (run.begin >= region.end) {
            return;
        }
        process.call("its memory cannot be mapped", SYS_mmap,
                     {run.begin, run.bytes(), PROT_READ | PROT_WRITE, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS,
                      ~Word{0}});
    }
}

/// Returns the regions that are writable only until they have been filled.
std::vector<ImageRegion> mapRegions(BlankProcess& process, const CheckpointImage& image,
                                    const std::vector<std::string>& paths) {
    std::vector<ImageRegion> unprotected;
    for (const ImageRegion& region : image.regions) {
        const auto run = std::ranges::lower_bound(image.runs, region.range.begin, {}, &ImageRange::begin);
        auto protection = Word(region.protection);
        if (region.file != ImageRegion::kNoFile && paths[region.file].empty()) {
            mapOnlyRuns(process, std::span(run, image.runs.end()), region.range);
            continue;
        }
        if (run != image.runs.end() && run->begin < region.range.end && (protection & PROT_WRITE) == 0) {
            protection = PROT_READ | PROT_WRITE;
            unprotected.push_back(region);
        }
        const Word flags = Word(MAP_FIXED | MAP_PRIVATE | (region.growsDown ? MAP_GROWSDOWN : 0) |
                                (region.noReserve ? MAP_NORESERVE : 0));
        if (region.file != ImageRegion::kNoFile) {
            mapInBlank(process, paths[region.file], O_RDONLY,
                       {region.range.begin, region.range.bytes(), protection, flags, 0, region.offset});
        } else {
            process.call(
                "its memory cannot be mapped", SYS_mmap,
                {region.range.begin, region.range.bytes(), protection, flags | MAP_ANONYMOUS, ~Word{0}});
        }
    }
    return unprotected;
}

/// malloc needs the program break, and gdb finds the program and its libraries by the auxiliary vector.
void restoreBounds(BlankProcess& process, const CheckpointImage& image) {
    const ImageProcess& saved = image.process;
    prctl_mm_map map{};
    map.start_code = saved.code.begin;
    map.end_code = saved.code.end;
    map.start_data = saved.data.begin;
    map.end_data = saved.data.end;
    map.start_brk = saved.heapBegin;
    map.brk = image.entry.programBreak;
    map.start_stack = saved.stackBegin;
    map.arg_start = saved.arguments.begin;
    map.arg_end = saved.arguments.end;
    map.env_start = saved.environment.begin;
    map.env_end = saved.environment.end;
    map.auxv = reinterpret_cast<decltype(map.auxv)>(process.passedAddress() + sizeof map);
    map.auxv_size = static_cast<std::uint32_t>(saved.auxiliaryVector.size());
    map.exe_fd = UINT32_MAX; // only changing that one needs a privilege
    const Word address =
        process.pass(std::string(reinterpret_cast<const char*>(&map), sizeof map) + saved.auxiliaryVector);
    process.call("this kernel refuses PR_SET_MM_MAP, which needs CONFIG_CHECKPOINT_RESTORE", SYS_prctl,
                 {PR_SET_MM, PR_SET_MM_MAP, address, sizeof map});
}

/// A file that has gone is disconnected, as in detachDescriptors(). Reading it then ends the replay.
void restoreDescriptors(BlankProcess& process, const ImageProcess& saved) {
    for (const ImageDescriptor& one : saved.descriptors) {
        const int kept = one.path == "/dev/null" || one.path == "/dev/zero" ? O_ACCMODE | O_DSYNC : 0;
        struct stat status {};
        long file = ::stat(one.path.c_str(), &status) != 0 || S_ISFIFO(status.st_mode)
                        ? -ENOENT
                        : openInBlank(process, one.path, one.flags & (kept | O_PATH));
        file = file < 0 ? openInBlank(process, "/dev/null", O_RDWR | O_DSYNC) : file;
        if (file != one.number) {
            process.call("its descriptor " + std::to_string(one.number) + " cannot be opened", SYS_dup3,
                         {Word(file), Word(one.number)});
            process.tryCall(SYS_close, {Word(file)});
        }
        process.tryCall(SYS_fcntl,
                        {Word(one.number), F_SETFD, Word((one.flags & O_CLOEXEC) != 0 ? FD_CLOEXEC : 0)});
        process.tryCall(SYS_lseek, {Word(one.number), one.offset, SEEK_SET});
    }
}

void awaitRestoredCheckpoint(const trace::CheckpointSlot& slot, pid_t process) {
    constexpr std::int64_t kPatienceNs = 30'000'000'000;
    for (const std::int64_t deadline = monotonicNs() + kPatienceNs;
         slot.state.load() != trace::CheckpointSlot::State::Ready; ::usleep(500)) {
        if (process::hasEnded(process) || monotonicNs() > deadline) {
            throw ImageError("its restored checkpoint does not run");
        }
    }
}

/// A process on its way from an image. Its memory is filled in a thread of its own, since that and the digest
/// take most of the time. Only the agent's main thread can trace it.
class FillingProcess {
  public:
    FillingProcess(CheckpointImage image, ImageSource source, std::vector<std::string> paths,
                   const std::string& program)
        : m_image(std::move(image)), m_source(std::move(source)), m_paths(std::move(paths)),
          m_process(m_image, program), m_unprotected(mapRegions(m_process, m_image, m_paths)),
          m_filled(std::async([this] { fill(); })) {}

    [[nodiscard]] const CheckpointImage& image() const { return m_image; }

    /// Waits until the memory is complete.
    BlankProcess& finish() {
        m_filled.get();
        for (const ImageRegion& region : m_unprotected) {
            m_process.call("its memory cannot be protected", SYS_mprotect,
                           {region.range.begin, region.range.bytes(), Word(region.protection)});
        }
        renameMovedLibraries(m_process, m_image, m_paths);
        return m_process;
    }

  private:
    void fill() {
        for (const ImageRange& run : m_image.runs) {
            m_source.copy(run,
                          [&](Word address, std::string_view bytes) { m_process.write(address, bytes); });
        }
        if (!m_source.wasIntact()) {
            throw ImageError("its image is damaged");
        }
    }

    CheckpointImage m_image;
    ImageSource m_source;
    std::vector<std::string> m_paths;
    BlankProcess m_process;
    std::vector<ImageRegion> m_unprotected;
    std::future<void> m_filled; ///< last, so that the thread ends before what it uses
};

class RankRestorer {
  public:
    RankRestorer(trace::DataControl& control, int controlDescriptor, DataLogFiles& files, ImagePlaces places,
                 std::string folder)
        : m_control(control), m_controlPath(process::descriptorPath(controlDescriptor)), m_files(files),
          m_places(std::move(places)), m_folder(std::move(folder)) {}

    std::unique_ptr<FillingProcess> begin(CheckpointImage image, ImageSource source) {
        // An older library maps only the start of the control block.
        if (image.protocol == 0 ? image.controlBytes != sizeof m_control
                                : image.controlBytes > sizeof m_control) {
            throw ImageError("it was saved by another build of Stopline");
        }
        unpackCarriedFiles(image, source);
        restoreLog(image, source);
        restoreThreadRings(image.rings, m_control);
        std::vector<std::string> paths = findFiles(image);
        const std::string program = m_places.program.empty() ? image.process.program : m_places.program;
        return std::make_unique<FillingProcess>(std::move(image), std::move(source), std::move(paths),
                                                program);
    }

    /// Makes it the rank's live process. `obstacle` is empty, or why this host must not run its code.
    flight::FinalStop finishFinalState(FillingProcess& filling, const std::string& obstacle,
                                       Mapping& mapping) {
        BlankProcess& process = complete(filling);
        describeRank(filling.image(), mapping);
        return startFinalProcess(process, filling.image(), obstacle, m_control, mapping);
    }

    /// Makes it the checkpoint of the next free slot.
    void finish(FillingProcess& filling) {
        const CheckpointImage& image = filling.image();
        BlankProcess& process = complete(filling);
        trace::CheckpointSlot& slot = m_control.slots[m_restored];
        slot.info = image.checkpoint;
        slot.state = trace::CheckpointSlot::State::Claimed;
        awaitRestoredCheckpoint(slot, process.start(image.entry, m_restored));
        ++m_restored;
        STOPLINE_LOG("restored the checkpoint at event ", image.checkpoint.event);
    }

    pid_t forkRank(const CheckpointImage& newest, Mapping& mapping) {
        describeRank(newest, mapping);
        const trace::MappingHeader& header = mapping.header();
        const auto request =
            static_cast<std::uint32_t>(mapping.descriptor()) | trace::CheckpointSlot::kAsLive;
        if (!requestFork(m_control.slots[0], request) || header.pid.load() <= 0) {
            throw ImageError("its restored checkpoint cannot fork: the host is out of memory or processes");
        }
        if (newest.isOfEnd()) { // no replay starts there
            ::kill(m_control.slots[0].pid.load(), SIGKILL);
            m_control.slots[0].state = trace::CheckpointSlot::State::Free;
        }
        return header.pid.load();
    }

  private:
    BlankProcess& complete(FillingProcess& filling) {
        const CheckpointImage& image = filling.image();
        BlankProcess& process = filling.finish();
        mapInBlank(process, m_controlPath, O_RDWR,
                   {image.entry.control, image.controlBytes, PROT_READ | PROT_WRITE, MAP_FIXED | MAP_SHARED});
        restoreBounds(process, image);
        restoreDescriptors(process, image.process);
        return process;
    }

    void describeRank(const CheckpointImage& newest, Mapping& mapping) {
        m_control.replay.end = newest.logEnd;
        m_control.replay.calls = newest.checkpoint.position.calls;
        trace::MappingHeader& header = mapping.header();
        header.stopFunction = newest.header.stopFunction;
        header.libraryBase = newest.header.libraryBase;
        header.mpiLinked = newest.header.mpiLinked;
        header.worldRank = newest.header.worldRank;
        header.worldSize = newest.header.worldSize;
        header.originNs = monotonicNs();
    }

    /// The installed file serves while it is the same, since the folder may not allow execution.
    void unpackCarriedFiles(const CheckpointImage& image, ImageSource& source) {
        for (const CarriedFile& carried : image.carried) {
            const auto file = std::ranges::find(image.files, carried.path, &ImageFile::path);
            STOPLINE_ASSERT(file != image.files.end(), "an image maps each file that it carries");
            if (m_unpacked.contains(carried.path) || !findImageFile(image, *file, m_places).empty()) {
                source.copy({0, carried.bytes}, [](Word, std::string_view) {});
                continue;
            }
            const std::string path = m_folder / std::filesystem::path(carried.path).filename();
            std::ofstream copy(path, std::ios::binary);
            source.copy({0, carried.bytes}, [&](Word, std::string_view bytes) { copy << bytes; });
            if (!copy.flush()) {
                throw ImageError::ofSystem(path + " cannot be written; choose another TMPDIR");
            }
            m_unpacked[carried.path] = path;
        }
    }

    /// One path for each of the image's files. A final state can do without a library, whose path is then
    /// empty.
    [[nodiscard]] std::vector<std::string> findFiles(const CheckpointImage& image) const {
        std::vector<std::string> paths;
        for (const ImageFile& file : image.files) {
            const auto unpacked = m_unpacked.find(file.path);
            paths.push_back(unpacked != m_unpacked.end() ? unpacked->second
                                                         : findImageFile(image, file, m_places));
            if (paths.back().empty() && (!image.isFinalState() || file.path == image.process.program)) {
                throw ImageError(file.path + " has just changed");
            }
        }
        return paths;
    }

    void restoreLog(const CheckpointImage& image, ImageSource& source) {
        for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
            m_files.extend(stream, image.logEnd.bytes[stream]);
            source.copy(
                {image.checkpoint.position.bytes[stream], image.logEnd.bytes[stream]},
                [&](Word position, std::string_view bytes) { m_files.write(stream, position, bytes); });
        }
        if (m_control.limit.load() != trace::DataLimit::None) {
            throw ImageError::ofSystem("its data log cannot be unpacked; choose another --log-directory",
                                       m_control.diskError.load());
        }
    }

    trace::DataControl& m_control;
    std::string m_controlPath;
    DataLogFiles& m_files;
    ImagePlaces m_places;
    std::filesystem::path m_folder;
    std::map<std::string, std::string> m_unpacked; ///< by the recorded path
    std::size_t m_restored = 0;
};

/// Restores the images of a plan as far as they allow, and keeps the first fault.
class PlanRestorer {
  public:
    PlanRestorer(RankRestorer& restorer, Mapping& mapping) : m_restorer(restorer), m_mapping(mapping) {}

    void begin(const RestorePlan& plan, int recording, const ImagePlaces& places) {
        std::vector<CarriedFile> carried;
        for (const RestorePlan::Image& stored : plan.images) {
            std::string problem;
            std::optional<CheckpointImage> image = decodeImage(stored.description, problem);
            if (!image) {
                m_fault = {"image", "its image " + problem, {}};
                return;
            }
            if (carried.empty()) {
                carried = image->carried;
            }
            const std::optional<FaultText> need = findUnmetNeed(*image, carried, places);
            if (need && !image->isFinalState()) {
                m_fault = need;
                return;
            }
            m_obstacle = need ? need->text : m_obstacle;
            const bool goesOn = attempt(*image, [&] {
                ImageSource source(recording, stored, *image);
                m_processes.push_back(m_restorer.begin(*image, std::move(source)));
            });
            if (!goesOn) {
                return;
            }
        }
    }

    RestoredRank finish() {
        RestoredRank rank;
        const CheckpointImage* newest = nullptr;
        for (const auto& process : m_processes) {
            const bool goesOn = attempt(process->image(), [&] {
                if (process->image().isFinalState()) {
                    rank.finalStop = m_restorer.finishFinalState(*process, m_obstacle, m_mapping);
                } else {
                    m_restorer.finish(*process);
                    newest = newest != nullptr ? newest : &process->image();
                }
            });
            if (!goesOn) {
                break;
            }
        }
        try {
            if (rank.finalStop) {
                rank.pid = m_mapping.header().pid.load();
            } else if (newest != nullptr) {
                rank.pid = m_restorer.forkRank(*newest, m_mapping);
            }
        } catch (const ImageError& error) {
            m_fault = {"image", error.what(), {}};
        }
        rank.fault = m_fault;
        if (rank.fault) {
            rank.fault->text = effectOn(rank, newest != nullptr) + ", because " + rank.fault->text;
        }
        return rank;
    }

  private:
    /// Returns false if the older images are of no use any more. They need the log of the newer ones, but the
    /// image of the end only saves a replay.
    bool attempt(const CheckpointImage& image, const std::function<void()>& step) {
        try {
            step();
            return true;
        } catch (const ImageError& error) {
            m_fault = {image.isOfEnd() ? kCrashImageCode : "image", error.what(), {}};
            m_hasCrashed = !image.isFinalState() || image.finalState.signal != 0;
            return image.isOfEnd();
        }
    }

    [[nodiscard]] std::string effectOn(const RestoredRank& rank, bool hasCheckpoint) const {
        if (rank.pid <= 0) {
            return "cannot be restored";
        }
        if (m_fault && m_fault->code == kCrashImageCode) {
            return m_hasCrashed ? "needs a replay to reach its crash"
                                : "shows a replay and not its final state";
        }
        return hasCheckpoint ? "has only its newest checkpoint" : "has only its final state";
    }

    RankRestorer& m_restorer;
    Mapping& m_mapping;
    std::vector<std::unique_ptr<FillingProcess>> m_processes;
    std::optional<FaultText> m_fault;
    std::string m_obstacle; ///< to running the final state
    bool m_hasCrashed = false;
};

} // namespace

RestoredRank restoreRank(const messages::Config& config, trace::DataControl& control, int controlDescriptor,
                         DataLogFiles& files, Mapping& mapping) {
    std::ostringstream text;
    text << std::ifstream(config.data.images, std::ios::binary).rdbuf();
    const RestorePlan plan = wire::decode<RestorePlan>(text.str()).value_or(RestorePlan());
    const FileDescriptor recording(::open(plan.recording.c_str(), O_RDONLY | O_CLOEXEC));
    if (!recording.valid() || plan.images.empty() || plan.images.size() > std::size(control.slots)) {
        RestoredRank none;
        none.fault = {"image", "cannot be restored, because the agent cannot read the recording", {}};
        return none;
    }
    const ImagePlaces places{config.libraryDirectory, plan.program};
    RankRestorer restorer(control, controlDescriptor, files, places, plan.folder);
    PlanRestorer images(restorer, mapping);
    images.begin(plan, recording.get(), places);
    return images.finish();
}

std::optional<FaultText> restoreCheckpoint(const RestorePlan& plan, const std::string& libraries,
                                           trace::DataControl& control, int controlDescriptor,
                                           DataLogFiles& files) {
    std::string problem;
    const RestorePlan::Image& stored = plan.images.at(0);
    const std::optional<CheckpointImage> image = decodeImage(stored.description, problem);
    const FileDescriptor file(::open(plan.recording.c_str(), O_RDONLY | O_CLOEXEC));
    if (!image || !file.valid()) {
        return FaultText{"image", "its image " + (image ? "is missing" : problem), {}};
    }
    const ImagePlaces places{libraries, plan.program};
    if (std::optional<FaultText> need = findUnmetNeed(*image, image->carried, places)) {
        return need;
    }
    try {
        RankRestorer restorer(control, controlDescriptor, files, places, plan.folder);
        ImageSource source(file.get(), stored, *image);
        restorer.finish(*restorer.begin(*image, std::move(source)));
    } catch (const ImageError& error) {
        return FaultText{"image", error.what(), {}};
    }
    return std::nullopt;
}

} // namespace stopline::agent
