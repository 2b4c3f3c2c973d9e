#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/input_protocol.h"
#include "replay/seeker/questions/experiment/inputs/hooked_replay.h"

#include <deque>

namespace stopline::inputs {

/// Consecutive bytes of an input, as they have entered the rank's memory.
struct Passage {
    struct Delivery {
        seek::Mark moment; ///< the end of a read, or the start of a segment
        seek::Address address = 0;
        std::size_t offset = 0; ///< in `bytes`
    };
    Source source; ///< of a file: an Element for the first byte
    std::string bytes = {};
    std::vector<Delivery> deliveries = {};
    bool isOpen = false;
    bool isShort = false;                     ///< the last read has got less than it had room for
    seek::Address stream = 0;                 ///< its FILE, if stdio reads it
    std::optional<seek::Mark> endOfFile = {}; ///< The read that has found the end of the file.

    [[nodiscard]] const Delivery& deliveryOf(std::size_t offset) const;
    [[nodiscard]] bool isText() const;
};

/// The inputs of a rank. The data log has their bytes, and a replay supplies their names and addresses. A
/// query makes one, and the Setup and the hooks must outlive it.
class RankInputs {
  public:
    RankInputs(const experiment::Setup& setup, const FileHooks& hooks) : m_setup(setup), m_hooks(hooks) {}

    /// These go up to the end of a segment. `seesCloses` replays all of that time, and not only the reads.
    void addFiles(std::uint64_t segment, bool seesCloses = false);
    void addTextMessages(std::uint64_t segment);
    void addCommandLine(std::uint64_t segment);

    [[nodiscard]] const std::deque<Passage>& passages() const { return m_passages; }
    /// Null if there is none.
    [[nodiscard]] const Passage* lastRead() const { return m_lastRead; }
    /// Returns the first failed open since the last read.
    [[nodiscard]] const LastRead& failedOpen() const { return m_failedOpen; }

    [[nodiscard]] Source sourceOf(const Passage& passage, std::size_t offset) const;
    /// Empty unless the passage is from a named file.
    [[nodiscard]] ReadNumber numberAt(const Passage& passage, std::size_t offset, std::size_t size) const;
    /// The only line of the user's files that has these words.
    [[nodiscard]] Source locate(const std::string& line) const;
    /// Returns the bytes from the file's start up to the first one that was not read.
    [[nodiscard]] std::string contentsOf(const std::string& name) const;

  private:
    struct Descriptor {
        std::string name = {};
        std::uint64_t offset = 0;
        Passage* passage = nullptr;
    };
    void onCall(HookedReplay& hooked);
    void onRead(const HookedReplay::Call& call, const process::ProcessMemory& memory);
    [[nodiscard]] bool isMadeByJob(const std::string& name) const;

    const experiment::Setup& m_setup;
    const FileHooks& m_hooks;
    std::deque<Passage> m_passages;
    std::map<int, Descriptor> m_descriptors;
    const Passage* m_lastRead = nullptr;
    LastRead m_failedOpen;
    std::uint64_t m_keptBytes = 0;
};

/// The segments in which the rank has read, or has failed to open a file.
[[nodiscard]] std::set<std::uint64_t> readingSegments(const experiment::Setup& setup);

} // namespace stopline::inputs
