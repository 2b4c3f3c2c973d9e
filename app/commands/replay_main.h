// `stopline replay`: runs one rank of a recording alone, or the whole job in order to add a data log.
#pragma once

#include "app/commands/record_main.h"
#include "replay/model/recording/loaded_recording.h"
#include "tracelib/files/store_lease.h"

namespace stopline::app {

/// Calls replay::createReplayStore(), and prints its problem.
[[nodiscard]] std::unique_ptr<files::StoreLease>
privateFiles(const QString& path, const replay::RecordingFile& file, const QString& directory);

/// Needs a QCoreApplication. Returns the exit code.
int runReplay(const CommandLine& line);

using OrderOfRank = std::function<std::vector<std::byte>(RankId)>;
/// Records `line.launch` with these order logs, the inputs of a recording, and the store of privateFiles().
RunEnd recordAgain(CommandLine line, const replay::LoadedRecording& loaded, const OrderOfRank& order,
                   std::unique_ptr<files::StoreLease> lease, const PrepareJob& prepare = {});

} // namespace stopline::app
