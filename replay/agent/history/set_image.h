#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/history/writer_process.h"
#include "replay/agent/images/image_writer.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/agent/past/replay_process.h"
#include "replay/protocol/history/history_protocol.h"

namespace stopline::agent {

/// A rank's image on its way into a set, while the rank waits. HistoryService owns it, and must pass ended
/// children to reaped().
class SetImage {
  public:
    struct Source {
        const history::RankSettings& settings;
        const trace::MappingHeader& header;
        trace::CheckpointSlot& checkpoint; ///< It must be ready.
        trace::PauseControl& pause;
        const OwnLibraries& libraries;
        const DataLogFiles& log;
    };

    /// Starts its writer.
    SetImage(const Source& source, const history::Order& order);

    void reaped(pid_t pid, int status);
    /// Returns Writing, Written, TooLarge or Failed. A writer that makes no progress fails.
    [[nodiscard]] history::RankReport::Cut state();
    /// 0 until the writer has looked at the memory.
    [[nodiscard]] std::uint64_t bytes() const { return m_shared.valid() ? m_shared->imageBytes.load() : 0; }
    /// Returns the size without the pieces that another rank has written.
    [[nodiscard]] std::uint64_t storedBytes() const {
        return m_shared.valid() ? m_shared->storedBytes.load() : 0;
    }
    /// The text follows "because".
    [[nodiscard]] const std::string& whyFailed() const { return m_whyFailed; }
    [[nodiscard]] bool lackedRoom() const { return m_writer && m_writer->isOver() && m_writer->lackedRoom(); }

  private:
    struct Shared {
        std::atomic<std::uint64_t> imageBytes;
        std::atomic<std::uint64_t> storedBytes;
        std::atomic<std::uint64_t> steps; ///< grows as long as the writer does not hang
        WriterFailure failure;
    };
    void write(const Source& source);
    /// Returns the places of the pieces.
    std::vector<ImageRange> writeData(const history::RankSettings& settings, ImageWriter& writer,
                                      std::uint64_t sharedBytes);

    history::Order m_order;
    process::SharedBlock<Shared> m_shared{"stopline-image"};
    ReplayProcess m_process;
    std::optional<WriterProcess> m_writer;
    std::string m_whyFailed;
    std::uint64_t m_seenSteps = 0;
    std::int64_t m_progressTime = 0;
};

} // namespace stopline::agent
