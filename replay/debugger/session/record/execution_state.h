#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/job/stored/saved_places.h"
#include "replay/debugger/session/record/recorded_values.h"
#include "replay/model/recording/recording.h"

#include <map>
#include <memory>
#include <optional>

namespace stopline::replay {

/// The message that the user chose for a racing receive or probe.
struct ChosenMessage {
    RankId receiver{-1};
    EventIndex event{0}; ///< begin of the receive or probe
    RankId sender{-1};
    EventIndex send{0};
    MaybeCall insteadOf{}; ///< the send that it matched originally
    friend bool operator==(const ChosenMessage&, const ChosenMessage&) = default;
};

struct ExecutionHead {
    int number = 1;
    int from = 0; ///< the execution that it branched from
    QString text;
    std::optional<ChosenMessage> chosen;
    QString end;     ///< how its ranks ended by themselves; empty if they did not
    QString outcome; ///< set once it is kept or killed; otherwise the ranks tell
};

/// The program's standard input and output.
struct Transcript {
    using Streams = std::map<std::pair<int, int>, QByteArray>; ///< by rank and stream

    std::map<int, QByteArray> outputs; ///< as shown, by rank
    Streams recorded;                  ///< for the comparison with a replay
    QByteArray input;
    bool inputEnded = false;
};

/// The state of one execution, apart from its recording. It is copied when the execution branches. State that
/// must follow a switch of executions is added here.
struct ExecutionState {
    ExecutionHead head;
    LaunchSpec spec;
    Transcript io;
    RecordedValues values;
    std::map<int, QString> programs; ///< by rank
    SavedPlaces places;
    bool outsideReported = false; ///< the user knows of processes that Stopline does not see
};

} // namespace stopline::replay
