// A recording on the disk is a file with its folders NAME.files and NAME.history. An earlier one that may be
// the only evidence of a job is moved to a numbered name instead of being replaced.
//
// The caller must have reserved the name with a RecordingName, so that no running job owns these files. A
// result is a sentence for the user about what was moved, or is empty. An error's text follows "because".
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QStringList>

namespace stopline::replay {

/// The space that a file or a folder takes. Images have holes, so it can be less than their size.
[[nodiscard]] quint64 diskBytesOf(const QString& path);

/// Asks the guard about a recording's name, and about the names that derive from it.
[[nodiscard]] Status checkRecordingName(const QString& path);
/// Like checkRecordingName(), but it returns a complete message about the option -o. That is empty if the
/// name can be used.
[[nodiscard]] QString whyNoRecording(const QString& path);

/// Call it just before a complete recording gets this name. `sharedOriginals` are the files in NAME.files
/// that the new recording needs.
[[nodiscard]] Result<QString> setAsideEarlierRecording(const QString& path,
                                                       const QStringList& sharedOriginals = {});
/// Sets NAME.part aside, which a killed run has left behind.
[[nodiscard]] Result<QString> setAsideKilledRecording(const QString& path);

/// Gives a finished recording its final name.
[[nodiscard]] Result<QString> renameRecording(const QString& from, const QString& to);
/// Use it only for a recording without a history that this process has written.
void removeRecording(const QString& path);

} // namespace stopline::replay
