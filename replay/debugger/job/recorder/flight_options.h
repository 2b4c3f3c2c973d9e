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
        Suspects, ///< These are the failed rank or those that a hang waits for, and their recent senders.
        Listed,   ///< These are the failed rank and `listed`.
        All,
    };
    std::chrono::milliseconds last{0};
    Ranks ranks = Ranks::Suspects;
    std::vector<int> listed;
    int saveSignal = 0; ///< This signal saves without ending the job. With 0, there is none.
    /// The first NaN that a rank passes to a reduction saves without ending the job.
    bool savesAtNan = false;
    /// Unless it is empty, the first line of output that matches saves without ending the job.
    QString savePattern;
    bool endsHangs = false;         ///< A job that makes no call for a while is saved and ended.
    bool discardsOriginals = false; ///< A job that ends well without a save leaves no "<recording>.files".
    quint64 memoryBytes = 0; ///< `memoryBytes`, `logBytes` and `logDirectory` are as in RewindSettings.
    quint64 logBytes = 0;
    QString logDirectory;
    quint64 programBytes = kDefaultProgramBytes; ///< It limits the copies of the program and its libraries.
    QString html;                                ///< The report goes to this file, unless it is empty.
    HistoryOptions history;                      ///< A history takes the place of `last`.
};

} // namespace stopline::replay
