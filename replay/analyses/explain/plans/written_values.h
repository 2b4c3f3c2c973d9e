// Leads from a number in a file to the statement that has written it.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"
#include "replay/analyses/explain/results/written_numbers.h"
#include "replay/debugger/files/file_check.h"
#include "replay/model/source_versions/source_versions.h"

namespace stopline::replay {

/// The outputs of the result are regular files, in the order in which they were finished.
Task<FileFindings> listWrittenFiles(Inquest& inquest);
Task<explain::FileSearch> findNanInFiles(const Inquest& inquest, const QStringList& paths, bool onlyText);
/// Returns true if the job replays a recording, so that the real files can be those of any run.
[[nodiscard]] bool replaysRecording(const Inquest& inquest);
/// Returns the begin of the rank's last call; 0 without one.
[[nodiscard]] std::uint64_t lastCallEvent(const Inquest& inquest, RankId rank);
/// A number with few digits is likely to occur elsewhere too. Any written NaN is as good as another.
[[nodiscard]] bool isCommonNumber(const explain::WrittenNumber& written);
/// The journal does not tell which rank has written a file, so this searches all for the value.
Task<PrintedValue> locateWritten(Inquest& inquest, explain::WrittenNumber written);
struct DifferingResult;
/// Finds the writes of a number in a file in both runs, if they make the same calls.
Task<parting::Both<OriginChoice>> locateBothWrites(Inquest& inquest, const DifferingResult& result);
/// Marks an answer without a symptom as undecided.
void noteComparisonTimeout(Inquest& inquest);

} // namespace stopline::replay
