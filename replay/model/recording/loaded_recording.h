// A recording from a file, ready to be looked at: timeline, call sites, how the ranks ended.
#pragma once

#include "replay/model/recording/kept_trace.h"
#include "replay/model/recording/recording.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/recording_sites.h"
#include "replay/model/recording/recording_tally.h"

#include <QString>
#include <QStringList>

#include <atomic>
#include <memory>
#include <vector>

namespace stopline::replay {

struct LoadedRecording {
    /// Of a rank, besides what its events say.
    struct Rank {
        std::uint64_t bytes = 0;      ///< that its events, dictionary and communicators take in the file
        std::uint64_t events = 0;     ///< that the library counted
        std::uint64_t unreceived = 0; ///< of these, not in the file
        std::uint64_t missing = 0;    ///< of these, before the start of its history
        int recordingOff = 0;         ///< errno: the library stopped recording; 0: it did not
        bool insideCall = false;      ///< it had entered its last call and not left it
    };

    QString path;
    RecordingFile file; ///< without images and modules, which are in the parts below
    std::unique_ptr<Recording> recording;
    CallSites sites;
    std::vector<Rank> ranks;
    std::vector<RankTally> tallies; ///< by rank, of all events, also those that are left out; where they were asked for
    std::uint64_t latest = 0;       ///< not 0: only about so many events of all ranks, the latest, are in the timeline
    /// What is wrong, each with the file's name, rank and chunk or block, and what is missing by it.
    QStringList problems;
    /// What has changed since: programs and libraries that are other builds now.
    QStringList notes;
};

/// Whether all events are counted as well, which takes another pass over them.
enum class Tallied { No, Yes };

/// For a caller that will show the recording, which then also gets its index. Called on the loading thread.
struct LoadObserver {
    static constexpr std::uint64_t kPreviewFrom = 1'000'000; ///< events; smaller files load at once
    /// Gets the start of a large recording, long before the rest.
    std::function<void(std::unique_ptr<Recording> start)> preview;
    std::function<void(int percent)> progress;
    /// If it is set, a large recording is loaded with only each rank's last events. This then gets all of them.
    std::function<void(KeptTraces traces)> keep;
};

struct LoadLimits {
    std::uint64_t fileBytes = UINT64_MAX; ///< of a file that still grows: a size at which it was consistent
    std::uint64_t eventsWithImages = 0;   ///< not 0: replaces `mostEvents` if the flight recorder has saved a rank
};

/// So many of the latest events are enough to see how a job has failed.
inline constexpr std::uint64_t kRecentEvents = 2'000'000;

/// Reads the file and decodes all ranks; takes seconds where it is large. Empty, or why nothing can be shown
/// at all. `cancelled` is looked at between two blocks; the answer is then "cancelled". With `mostEvents`
/// about so many events of all ranks are taken and the older ones left out; 0 takes all. The memory that it takes depends
/// on how many are taken, not on how large the file is. `mostBytes` bounds that memory too.
/// The events that a rank's images cover are taken in addition.
[[nodiscard]] QString loadRecording(const QString& path, LoadedRecording& loaded,
                                    const std::atomic<bool>* cancelled = nullptr, std::uint64_t mostEvents = 0,
                                    Tallied tallied = Tallied::No, const LoadObserver* observer = nullptr,
                                    std::uint64_t mostBytes = 0, const LoadLimits& limits = {});

/// "exited with code 3", "killed by SIGSEGV (Segmentation fault)", "not known how it ended".
[[nodiscard]] QString endText(const RecordedRank& rank);

} // namespace stopline::replay
