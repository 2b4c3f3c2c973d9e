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
    EventIndex event{0}; ///< The receive or probe begins with this event.
    RankId sender{-1};
    EventIndex send{0};
    MaybeCall insteadOf{}; ///< It originally matched this send.
    friend bool operator==(const ChosenMessage&, const ChosenMessage&) = default;
};

struct ExecutionHead {
    int number = 1;
    int from = 0; ///< It has branched from this execution.
    QString text;
    std::optional<ChosenMessage> chosen;
    QString end; ///< It says how the ranks have ended by themselves, and is empty if they have not.
    /// It is set once the execution is kept or killed. Until then, the ranks tell the outcome.
    QString outcome;
};

/// The program's standard input and output.
struct Transcript {
    using Streams = std::map<std::pair<int, int>, QByteArray>; ///< The key is a rank and a stream.

    std::map<int, QByteArray> outputs; ///< This is each rank's output as it is shown.
    Streams recorded;                  ///< A replay is compared with these.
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
    std::map<int, QString> programs; ///< The keys are ranks.
    SavedPlaces places;
    bool outsideReported = false; ///< The user knows of processes that Stopline does not see.
};

} // namespace stopline::replay
