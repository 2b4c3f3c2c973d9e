// The file store: one directory, shared by all processes of a job, that holds the original state of the files
// that the job changed and the private files of each replay. See resources/docs/files.md.
//
// Running a program again must neither damage its output nor let it read its own later results. The first run
// works on the real files, and the Journal saves what a replay will need before each file's first change. A
// replay sees those original states, and its writes go to private files. When a re-execution has come further
// than every earlier run, the Publisher replaces the real files with its private ones. It does so only where
// the write log shows that the job itself wrote the real file, so the changes of other programs survive. The
// exact rules are in resources/docs/internals/files.md.
//
// The store consists of tables that map a canonical path to an entry: <table>/<hash of directory>/<name>.
// directories/<hash> is a symbolic link to "<host>:<directory>". Most entries are symbolic links whose target
// is a FileState. Creating one is atomic on every file system and the first writer wins, so ranks on several
// hosts need no further coordination, and a process may be killed at any moment. Nothing here allocates
// memory.
#pragma once

#include "tracelib/files/system.h"

#include <optional>

namespace stopline::files {

/// This variable holds Settings::encode() in the environment of a rank.
inline constexpr const char* kFilesVariable = "STOPLINE_FILES";
inline constexpr std::string_view kStorePrefix = ".stopline-files-";
inline constexpr std::uint64_t kDefaultCopyLimit = std::uint64_t{1} << 30U;

/// Tells a process where the store is, and which execution the process belongs to.
struct Settings {
    /// This identifies a process that was forked from a checkpoint. It is 0 in a live job.
    std::uint64_t past = 0;
    std::uint64_t run = 0; ///< The first run has 0, and writes the real files. Replays count from 1.
    std::uint64_t copyLimit = kDefaultCopyLimit;
    FixedText<HOST_NAME_MAX + 1> host; ///< It is empty on the debugger's host.
    StorePath root;

    /// The numbers have a fixed width, because the size of the environment decides stack addresses.
    [[nodiscard]] StorePath encode() const;
    [[nodiscard]] static std::optional<Settings> decode(std::string_view text);
};

/// Why a file is not protected. Recordings contain these numbers.
enum class Problem : std::uint32_t {
    None = 0,
    TooLarge = 1,
    NoSpace = 2,
    Unreadable = 3,
    Device = 4,
    Unseen = 5
};

/// The state of a file at one moment, as the store's tables record it.
struct FileState {
    enum Flag : std::uint32_t {
        kDiscarded = 1, ///< The contents were destroyed unread, so a replay does not need them.
        kLinked = 2,    ///< The real file is a hard link to a replay's file.
        kArrived = 4,   ///< A replay found this version, which appeared after the first run had begun.
    };
    std::uint32_t mode = 0; ///< Zero means that the file does not exist.
    std::uint64_t size = 0;
    std::int64_t modifiedNs = 0;
    std::uint64_t inode = 0;
    std::uint32_t flags = 0;  ///< These are Flag bits. In the table of problems, the field holds a Problem.
    std::uint32_t writer = 0; ///< This is the process that made the first change.
    std::uint32_t sample = 0; ///< This is sys::sampleHash(), or 0.

    [[nodiscard]] static FileState of(const sys::Status& status);
    [[nodiscard]] static FileState of(const char* path);
    /// The file counts as absent if a symbolic link has taken the place of one of its directories.
    [[nodiscard]] static FileState ofCanonical(const Path& path);
    [[nodiscard]] bool exists() const { return mode != 0; }
    [[nodiscard]] bool sameVersion(const FileState& other) const {
        return (mode & S_IFMT) == (other.mode & S_IFMT) && size == other.size &&
               modifiedNs == other.modifiedNs;
    }
};

/// The name of a table or flag, relative to the store.
using Name = FixedText<64>;

inline constexpr std::string_view kDirectories = "directories";
/// This table has each file's state before its first change.
inline constexpr std::string_view kOriginals = "originals";
/// This table has the original contents, as regular files.
inline constexpr std::string_view kSaved = "saved";
/// This table has each file's state when it was first opened for reading.
inline constexpr std::string_view kInputs = "inputs";
inline constexpr std::string_view kProblems = "problems";
/// A flag that is removed when an entry cannot be written. Removing works on a full disk.
inline constexpr std::string_view kJournalComplete = "complete";

/// How a replay relates to the run whose files are the real ones.
enum class Standing : std::uint8_t {
    Behind,
    Furthest, ///< Its files replace the real ones.
    Repeats,  ///< It has repeated a finished run: its files are dropped.
    Differs,  ///< It has differed from a finished run, unasked: its files go beside the real ones.
    Kept,     ///< Publishing has failed: its files stay in the store.
};

/// Names the tables and flags of one execution. It holds only the name, and does not access the disk.
class Layer {
  public:
    static Layer ofRun(std::uint64_t run) { return Layer(Name("run-").hex(run)); }

    [[nodiscard]] const Name& name() const { return m_name; }
    /// Private files. A directory is represented by an empty directory.
    [[nodiscard]] Name files() const { return part("files"); }
    /// Paths that the execution changed, with the state of the real file then. Without a private file the
    /// path is deleted.
    [[nodiscard]] Name changes() const { return part("changes"); }
    /// Private files that did not start from the right contents.
    [[nodiscard]] Name inexact() const { return part("inexact"); }
    /// Files that were opened for reading after a change, with their state then.
    [[nodiscard]] Name reread() const { return part("reread"); }
    /// Files that several processes changed.
    [[nodiscard]] Name shared() const { return part("shared"); }
    /// Flag: no private file has suffered from a full disk.
    [[nodiscard]] Name intact() const { return part("intact"); }
    /// Private files that were dealt with after the program's end, with their state then.
    [[nodiscard]] Name settled() const { return part("settled"); }
    /// One of these flags exists. It is changed by renaming, which works on a full disk.
    [[nodiscard]] Name standing(Standing standing) const {
        constexpr std::string_view kNames[] = {"behind", "furthest", "repeats", "differs", "kept"};
        return part(kNames[static_cast<std::size_t>(standing)]);
    }
    /// Flag: every rank has exited successfully.
    [[nodiscard]] Name finished() const { return part("finished"); }
    /// Flag: a rank has failed, perhaps before it had written as much as in an earlier run.
    [[nodiscard]] Name cutShort() const { return part("cut-short"); }

  private:
    explicit Layer(const Name& name) : m_name(name) {}
    [[nodiscard]] Name part(std::string_view name) const { return Name(m_name).descend(name); }
    Name m_name;
};

/// Gives access to the tables and flags of a store. It holds only the settings, so it can be copied freely.
/// StoreLease decides how long the directory exists.
class Store {
  public:
    explicit Store(const Settings& settings) : m_settings(settings) {}
    [[nodiscard]] const Settings& settings() const { return m_settings; }

    [[nodiscard]] bool liesOn(dev_t device) const {
        sys::Status root;
        return sys::status(m_settings.root.c_str(), root) && root.st_dev == device;
    }

    [[nodiscard]] StorePath at(std::string_view name) const {
        return StorePath(m_settings.root).descend(name);
    }
    /// Returns the directory of a table that holds the entries of the files in `directory`.
    [[nodiscard]] StorePath bucket(std::string_view table, std::string_view directory) const;
    [[nodiscard]] StorePath entry(std::string_view table, std::string_view path) const {
        return bucket(table, parentOf(path)).descend(nameOf(path));
    }
    /// Creates the directories that entry() lies in.
    bool prepare(std::string_view table, std::string_view path) const;
    /// Returns an unused name in the store.
    [[nodiscard]] StorePath temporary() const;
    /// Returns the lock file that keeps several ranks from copying `path` at once.
    [[nodiscard]] StorePath lockFor(std::string_view path) const {
        return at(Name("lock-").hex(hashOf(path) % 61));
    }

    [[nodiscard]] bool has(std::string_view table, std::string_view path) const {
        return sys::exists(entry(table, path).c_str());
    }
    [[nodiscard]] std::optional<FileState> get(std::string_view table, std::string_view path) const;
    /// Adds an entry unless there is one. Returns the entry that is there afterwards.
    std::optional<FileState> add(std::string_view table, std::string_view path,
                                 const FileState& state = {}) const;
    bool replace(std::string_view table, std::string_view path, const FileState& state) const;
    void remove(std::string_view table, std::string_view path) const {
        sys::erase(entry(table, path).c_str());
    }

    [[nodiscard]] bool flag(std::string_view name) const { return sys::exists(at(name).c_str()); }
    bool setFlag(std::string_view name) const {
        return sys::makeSymlink("set", at(name).c_str()) || errno == EEXIST;
    }
    void clearFlag(std::string_view name) const { sys::erase(at(name).c_str()); }

    /// Turns the path of a private file into the path that it stands for. Other paths stay.
    void toVisiblePath(Path& path) const;

    /// Calls `visit(std::string_view host, const Path&)` for each entry. The host is empty for shared files.
    template <typename Visit>
    void forEach(std::string_view table, Visit visit) const {
        sys::forEachName(at(table).c_str(), [&](const char* hash) {
            Path link;
            sys::readLink(at(kDirectories).descend(hash).c_str(), link);
            std::string_view directory = link;
            const std::string_view host = takeField(directory, ':');
            if (directory.starts_with('/')) {
                sys::forEachName(at(table).descend(hash).c_str(),
                                 [&](const char* name) { visit(host, Path(directory).descend(name)); });
            }
        });
    }

    /// Returns this host's name for directories that each host has of its own, otherwise empty.
    [[nodiscard]] std::string_view hostOf(std::string_view directory) const;

  private:
    Settings m_settings;
};

} // namespace stopline::files
