#pragma once

#include "replay/debugger/job/history/history_options.h"

#include <QString>

#include <chrono>
#include <vector>

namespace stopline::replay {

inline constexpr quint64 kDefaultProgramBytes = quint64{256} << 20;

/// What a flight recorder keeps and saves.
struct FlightOptions {
    enum class Ranks : std::uint8_t {
        Suspects, ///< the failed rank or those that a hang waits for, and their recent senders
        Listed,   ///< the failed rank and `listed`
        All,
    };
    std::chrono::milliseconds last{0};
    Ranks ranks = Ranks::Suspects;
    std::vector<int> listed;
    int saveSignal = 0;             ///< saves without ending the job; 0: none
    bool savesAtNan = false;        ///< so does the first NaN that a rank passes to a reduction
    QString savePattern;            ///< and the first line of output that matches; empty: none
    bool endsHangs = false;         ///< a job that makes no call for a while is saved and ended
    bool discardsOriginals = false; ///< a job that ends well unsaved leaves no "<recording>.files"
    quint64 memoryBytes = 0;        ///< as in RewindSettings, as the next two
    quint64 logBytes = 0;
    QString logDirectory;
    quint64 programBytes = kDefaultProgramBytes; ///< for copies of the program and its libraries
    QString html;                                ///< the report's file; empty: none
    HistoryOptions history;                      ///< takes the place of `last`
};

} // namespace stopline::replay
