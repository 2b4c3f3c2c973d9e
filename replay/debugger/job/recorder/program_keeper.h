// Keeps the program, its libraries and its sources as they were, so that a recording outlasts a rebuild and
// an update of the system.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/model/recording/stored_sources.h"

#include <QStringList>

#include <functional>
#include <mutex>
#include <thread>

namespace stopline::replay {

/// FlightRecorder owns one, and LiveSave and RecordingJob can have their own. Its destructor waits for the
/// threads that read the sources.
class ProgramKeeper {
  public:
    /// Returns why the chunk could not be written, or nothing.
    using AddChunk = std::function<QString(ChunkType type, std::string_view bytes, std::uint64_t position)>;

    /// `mostBytes` limits the programs and libraries. With 0, no source is kept either.
    explicit ProgramKeeper(std::uint64_t mostBytes) : m_mostBytes(mostBytes) {}

    /// Opens the modules, and reads the user's sources in the background. `holders` are processes of
    /// this host that may still have those that were replaced.
    void add(const std::vector<CodeModule>& modules, const std::vector<qint64>& holders = {});
    /// A path to the module as the job has loaded it.
    [[nodiscard]] std::string pathOf(const std::string& path, const std::string& build) const;
    /// As resolveSites(), also for modules that have been replaced.
    [[nodiscard]] SiteTable resolve(const std::set<SiteKey>& keys, std::int64_t notAfter) const;
    /// These store what has not been stored yet, and return a sentence for each thing that is left out.
    [[nodiscard]] QStringList storeCode(const AddChunk& add);
    /// The libraries that are not the user's own. They get what storeCode() has left of the limit.
    [[nodiscard]] QStringList storeLibraries(const AddChunk& add);
    [[nodiscard]] QStringList storeSources(const AddChunk& add);

  private:
    struct Module {
        std::string path;
        std::string build;
        FileDescriptor file;      ///< It is invalid if this host does not have that build.
        bool isInstalled = false; ///< The module is not the user's own.
    };
    /// Completes "it is not kept, because ...", or is empty.
    [[nodiscard]] QString storeModule(const Module& module, const AddChunk& add);

    std::uint64_t m_mostBytes;
    std::uint64_t m_storedBytes = 0;
    std::vector<Module> m_modules;
    std::size_t m_stored = 0;        ///< This many of `m_modules` have been dealt with.
    std::vector<Module> m_libraries; ///< These installed modules have not been dealt with.
    std::set<std::string> m_seen;
    std::mutex m_sourcesLock;
    SourceTexts m_sources;
    std::vector<std::jthread> m_readers; ///< They are declared last, so that they end first.
};

/// The places in a rank's code that need a source line: its calls, and the frames of its logged stacks.
void addSiteKeys(std::set<SiteKey>& keys, const std::vector<CodeModule>& modules,
                 std::set<std::uint64_t> callSites, const QByteArray& values);

} // namespace stopline::replay
