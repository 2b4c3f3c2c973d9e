// The history that lies beside a recording, and the words for it.
#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/debugger/job/history/history_source.h"
#include "replay/protocol/history/history_index.h"

#include <QStringList>

namespace stopline::replay {

struct RecordingFile;

struct StoredHistory {
    history::HistoryFolder folder;
    history::HistoryIndex index;

    /// `started` is that of the recording. The text of an error follows "because".
    [[nodiscard]] static Result<StoredHistory> open(const QString& recording, std::int64_t started);
    [[nodiscard]] static QString pathOf(const QString& recording, std::int64_t started);
    /// Whether there is one, even if it cannot be opened.
    [[nodiscard]] static bool exists(const QString& recording, std::int64_t started);
    /// Whether some run that had this recording's name has left one.
    [[nodiscard]] static bool mayExist(const QString& recording);

    /// The last time that the history covers. The history must have a complete set.
    [[nodiscard]] std::int64_t endNs() const;
    /// The log of a rank can go further than its events, if the recorder was killed or has lost it. There is
    /// no result if it does not. It throws HistoryError.
    [[nodiscard]] std::optional<std::int64_t> lastTimeWithEvents(const RecordingFile& file,
                                                                 std::int32_t rank) const;
    /// "0s to 3h10m, from 5 sets of images (2.1 GiB)". Empty without a complete set.
    [[nodiscard]] QString rangeText() const;
};

/// The recording of the run that started at this time and has a history. It is `recording`, or another one in
/// that folder, because a later run may have moved it. Nothing if there is none.
[[nodiscard]] std::optional<QString> findRunWithHistory(const QString& recording, std::int64_t started);

/// There is no result if the recording at `path` has no history, and is not part of one.
[[nodiscard]] std::optional<HistorySource> historySourceOf(const QString& path, const RecordingFile& file);

/// The ranks of a job that has failed were saved at its end. Those of another job were saved on its way.
[[nodiscard]] bool wasSavedAtEnd(const RecordingFile& file);

/// Returns the lines for `stopline info`. There are none if the recording has no history.
[[nodiscard]] QStringList historyLines(const QString& recording, std::int64_t started);

/// "12.5s", "3h10m5s": a time since the job's start, as --at takes it. It is rounded up.
[[nodiscard]] QString jobTimeText(std::int64_t timeNs);

} // namespace stopline::replay
