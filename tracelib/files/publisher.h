// Makes the private files of the furthest execution the real files. The debugger and the agents use it.
#pragma once

#include "tracelib/files/journal.h"
#include "tracelib/files/provenance.h"

#include <map>
#include <string>
#include <vector>

namespace stopline::files {

class StagedFile;

/// Appended to the name of a replay's file that must not replace the real one.
inline constexpr std::string_view kReplaySuffix = ".stopline-replay";

struct PublishReport {
    std::vector<std::string> warnings;
    bool complete = true; ///< False means that some contents exist only in the store, which must be kept.
};

/// Makes one pass over a run's private files. An instance exists only during publish(). A real file is
/// replaced or removed only if no write of the replay has failed and reasonToKeep() finds nothing. Each
/// change is one rename, so an interruption leaves the old or the new version. Publishing may be repeated,
/// and may run beside the job, whose private files hide the real ones. It covers the run and the host that
/// the store's settings name.
class Publisher {
  public:
    enum class Pass : std::uint8_t {
        Interim, ///< The job is alive: slow and doubtful cases wait.
        Exited,  ///< The program has ended, but the agents of other hosts may not have published yet.
        Final,
    };
    /// Acts as the run's Standing says.
    static PublishReport publish(const Store& store, Pass pass);

  private:
    /// A path that the run has changed.
    struct Item {
        Path path;
        StorePath own;
        FileState wanted; ///< This is the state of the private file.
        FileState real;
        /// This is the state of the private file that was published by a hard link, if any.
        FileState linked;
    };

    Publisher(const Store& store, Pass pass);
    [[nodiscard]] std::vector<std::string> pathsIn(std::string_view table) const;
    [[nodiscard]] Item itemAt(const std::string& name) const;
    const Provenance& provenance();

    bool checkIntact();
    void publishAll();
    void revertEarlierRuns();
    void compareAll();
    void checkOtherHosts();
    void publishDirectory(const Item& item);
    void publishFile(const Item& item);
    void replaceFile(const Item& item);
    void publishRemoval(const Item& item);
    void revert(const Item& item);
    void keepBoth(const Item& item, std::string_view reason);

    /// Returns why the real file must stay. The text is empty if nothing would be lost with it.
    std::string_view reasonToKeep(const Item& item);
    /// Returns true if the private file equals the real one or the original.
    [[nodiscard]] bool holdsNothingNew(const Item& item) const;
    /// Returns true if the real file also has a name that the job has never changed.
    bool hasOutsideLinks(const Item& item);
    /// Returns false if the user has chosen the permissions of the real file.
    bool takesReplaysMode(const Item& item);
    bool giveAttributes(const StagedFile& staged, const Item& item);
    void logAsOwn(FileState published, const Item& item) const;
    /// Lets a staged file replace the real one.
    [[nodiscard]] bool commit(const StagedFile& staged, const Item& item) const;

    [[nodiscard]] bool isSettled(const Item& item) const;
    void settle(const Item& item) const;
    void noteLink(const Item& item, FileState linked) const;
    void fail(const Item& item);

    const Store& m_store;
    Journal m_journal;
    Layer m_layer;
    bool m_final;
    std::vector<std::string> m_changed; ///< They are sorted, so that a directory precedes its entries.
    std::optional<Provenance> m_provenance;
    /// The key is the inode. The links are counted at the first use.
    std::map<std::uint64_t, std::int64_t> m_outsideLinks;
    PublishReport m_report;
};

} // namespace stopline::files
