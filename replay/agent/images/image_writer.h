#pragma once

#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/images/memory_saver.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/protocol/flight_protocol.h"

#include <atomic>
#include <thread>

namespace stopline::agent {

/// Writes the data of one image. FlightService owns one during a save, and the writers of a long history make
/// their own. `libraries` and `log` must outlive it.
class ImageWriter {
  public:
    /// Completes the description from the process, which must not run until the writer is over. Throws
    /// ImageError.
    ImageWriter(CheckpointImage image, std::string key, const MemorySaver::Source& source,
                const OwnLibraries& libraries, const DataLogFiles& log);
    ~ImageWriter();
    ImageWriter(const ImageWriter&) = delete;
    ImageWriter& operator=(const ImageWriter&) = delete;

    [[nodiscard]] const CheckpointImage& image() const { return m_image; }
    /// Writes into the recording in a thread, so that a slow disk does not block the agent. SIGCHLD announces
    /// the end. If this host cannot reach that file, it sends the data before it returns.
    void start(const flight::WriteRequest& request, Connection& recorder);
    /// Gets a piece of the data, and its position.
    using Sink = std::function<void(std::string_view bytes, std::uint64_t position)>;
    /// In place of start(). The description is complete when this returns. Throws ImageError.
    void writeTo(const Sink& sink);
    /// For a sink: the LentMemory::Part::source of its piece. Empty if other ranks do not have that memory.
    [[nodiscard]] const std::string& sourceOfPiece() const { return m_sourceOfPiece; }
    /// The image fails for this reason, which follows "because".
    void cancel(const std::string& why);
    [[nodiscard]] bool isOver() const { return m_isOver; }
    [[nodiscard]] std::uint64_t writtenBytes() const { return m_written; }
    /// Returns the frame for Channel::Data that ends the image. Call it once the writer is over.
    [[nodiscard]] std::string result();

  private:
    void writeFile(FileDescriptor file, std::uint64_t offset);
    void produce(const Sink& sink);

    CheckpointImage m_image;
    std::string m_key;
    MemorySaver m_memory;
    const OwnLibraries& m_libraries;
    const DataLogFiles& m_log;
    std::string m_sourceOfPiece;
    std::string m_cancelReason;
    std::string m_failure; ///< This and m_writeError belong to the thread until it is over.
    int m_writeError = 0;
    std::atomic<std::uint64_t> m_written{0};
    std::atomic<bool> m_isCancelled{false};
    std::atomic<bool> m_isOver{false};
    std::thread m_thread;
};

} // namespace stopline::agent
