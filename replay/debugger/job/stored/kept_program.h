// A recording's copies of the programs, libraries and sources that have changed since it was made.
#pragma once

#include "gdbmi/base/native/temporary_folder.h"
#include "replay/model/recording/recording_reader.h"

#include <QDir>
#include <QStringList>

#include <atomic>
#include <memory>

namespace stopline::replay {

/// Owns the temporary folder with the unpacked copies. Its users share it, and the folder is removed with the
/// last of them.
class KeptProgram {
  public:
    /// Null if nothing has changed. It can take seconds. `notes` gets sentences for the user.
    [[nodiscard]] static std::shared_ptr<const KeptProgram>
    unpack(const QString& path, const RecordingFile& file, QStringList& notes,
           const std::atomic<bool>* cancelled = nullptr, const QString& parent = QDir::tempPath());
    /// Its folder is made in `parent`.
    explicit KeptProgram(const QString& parent) : m_folder(parent + QStringLiteral("/stopline-XXXXXX")) {}
    ~KeptProgram();
    KeptProgram(const KeptProgram&) = delete;
    KeptProgram& operator=(const KeptProgram&) = delete;

    /// For agent::ImagePlaces::program: a path to this program, beside the copies of the libraries. Empty if
    /// there are no copies.
    [[nodiscard]] std::string placeOf(const std::string& program) const;
    /// From now on and while it exists, source::keptPathOf() leads to its sources.
    void showSources() const;
    /// Where the copy of a program or library is, if there is one.
    [[nodiscard]] QString copyOf(const std::string& path) const;
    [[nodiscard]] bool hasCode() const { return m_hasCode; }
    [[nodiscard]] QString codeFolder() const;
    [[nodiscard]] std::string sourceFolder() const;

  private:
    /// Completes "its copy ...", or is empty.
    [[nodiscard]] QString unpackCode(const QString& path, const StoredCode& code,
                                     const std::atomic<bool>* cancelled);
    [[nodiscard]] bool unpackSource(const std::string& path, const std::string& text) const;

    TemporaryFolder m_folder;
    bool m_hasCode = false;
};

} // namespace stopline::replay
