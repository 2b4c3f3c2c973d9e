#pragma once

#include "replay/model/recording/file_bytes.h"
#include "replay/model/recording/recording.h"
#include "replay/model/recording/recording_reader.h"

#include <functional>

namespace stopline::replay {

/// Decodes the events of a file that was read with BlocksIn::File. It lives for the loading of one recording,
/// and the RecordingFile must outlive it.
class FileDecoder {
  public:
    FileDecoder(const std::string& path, RecordingFile& file);

    /// Decodes the start of the run, with at most about `events` events, cut at one moment on all ranks.
    /// Returns null if the file lacks the start.
    [[nodiscard]] std::unique_ptr<Recording> decodeStart(std::size_t events);

    /// Call it before decodeAll(), if the ranks' images are excerpts; see Timeline::isPartial().
    void setPartial() { m_isPartial = true; }

    /// Gets the number of events decoded so far. Returns false to cancel.
    using Progress = std::function<bool(std::uint64_t events)>;
    /// Decodes the whole run, and consumes the ranks' images. Returns null if it is cancelled.
    [[nodiscard]] std::unique_ptr<Recording> decodeAll(const Progress& progress, std::uint64_t mostBytes = 0);
    /// Returns true if decodeAll() has dropped the oldest events, to stay within `mostBytes`.
    [[nodiscard]] bool trimmed() const { return m_trimmed; }
    /// Returns why decodeAll() could not read all of a rank. The text is empty if it could.
    [[nodiscard]] const QString& error(std::size_t rank) const { return m_errors[rank]; }

  private:
    [[nodiscard]] std::unique_ptr<Recording> emptyRecording() const;

    RecordingFile& m_file;
    DiskBytes m_disk;
    std::vector<QString> m_errors;
    bool m_isPartial = false;
    bool m_trimmed = false;
};

} // namespace stopline::replay
