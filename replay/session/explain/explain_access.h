#pragma once

namespace stopline::replay {

class CurrentRecording;
struct Implementations;
class JobFiles;
class RankTable;
class RecordingOpener;
class SearchSystem;
class VariableInspector;

/// The parts of the session that `explain` works with.
struct ExplainAccess {
    const Implementations& session;
    const RankTable& ranks;
    const CurrentRecording& recording;
    VariableInspector& inspector;
    SearchSystem& searches;
    JobFiles& files;
    const RecordingOpener& opener;
};

} // namespace stopline::replay
