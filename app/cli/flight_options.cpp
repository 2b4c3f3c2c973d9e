#include "app/cli/flight_options.h"

#include "app/cli/history_options.h"
#include "app/cli/launch_options.h"
#include "app/cli/quantity_options.h"
#include "app/cli/rewind_options.h"
#include "replay/model/recording/recording_file.h"

#include <QRegularExpression>

#include <csignal>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QString readSaveCauses(const QStringList& values, replay::FlightOptions& options) {
    for (const QString& text : values.isEmpty() ? QStringList() : values.join(u',').split(u',')) {
        const QString name = text.startsWith(u"SIG") ? text.mid(3) : text;
        if (text.compare(u"nan", Qt::CaseInsensitive) == 0) {
            options.savesAtNan = true;
        } else if (name == u"USR1" || name == u"USR2") {
            options.saveSignal = name == u"USR1" ? SIGUSR1 : SIGUSR2;
        } else {
            return u"--save-on needs USR1 or USR2, not `%1`. It also takes nan."_s.arg(text);
        }
    }
    return {};
}

QString readSavePattern(const QString& text, replay::FlightOptions& options) {
    options.savePattern = text;
    const QRegularExpression pattern(text);
    return pattern.isValid() && !text.isEmpty()
               ? QString()
               : u"--save-on-output needs a regular expression, not `%1`: %2."_s.arg(
                     text, text.isEmpty() ? u"it is empty"_s : pattern.errorString());
}

} // namespace

QString readSavedRanks(const QString& text, replay::FlightOptions& options) {
    using Ranks = replay::FlightOptions::Ranks;
    if (text == u"suspects") {
        options.ranks = Ranks::Suspects;
    } else if (text == u"all") {
        options.ranks = Ranks::All;
    } else {
        options.ranks = Ranks::Listed;
    }
    for (const QString& part : options.ranks == Ranks::Listed ? text.split(u',') : QStringList()) {
        const auto bounds =
            QRegularExpression(u"\\A([0-9]{1,6})(?:-([0-9]{1,6})(?:/([1-9][0-9]{0,5}))?)?\\z"_s).match(part);
        const int first = bounds.captured(1).toInt();
        const int last = bounds.captured(2).isEmpty() ? first : bounds.captured(2).toInt();
        if (!bounds.hasMatch() || last < first || last >= replay::kMaxFileRank) {
            return u"--save needs suspects, all or ranks such as 0-3,7, not `%1`."_s.arg(text);
        }
        const int stride = bounds.captured(3).isEmpty() ? 1 : bounds.captured(3).toInt();
        for (int rank = first; rank <= last; rank += stride) {
            options.listed.push_back(rank);
        }
    }
    return {};
}

QList<QCommandLineOption> flightOptions() {
    return QList<QCommandLineOption>{
               {u"last"_s,
                u"Keep so much of each rank's past, such as 60s, and save it when the job fails or is ended. `stopline open` restores the saved ranks."_s,
                u"time"_s},
               {u"save"_s,
                u"With --last or --history, the ranks to save after the failed one: suspects (the default: its recent senders, and ranks that stand out in its reductions), all, or a list such as 0-3,7."_s,
                u"ranks"_s, u"suspects"_s},
               {u"save-on"_s,
                u"With --last or --history, save when Stopline gets this signal, or at the first NaN in a reduction, and let the job go on; may be repeated."_s,
                u"USR1|USR2|nan"_s},
               {u"save-on-output"_s,
                u"With --last or --history, save at the first line of output that matches this regular expression, and let the job go on."_s,
                u"pattern"_s},
               {u"program-size"_s,
                u"With --last or --history, the limit for the copies of your program and libraries (default 256M). 0 keeps neither them nor the sources."_s,
                u"size"_s},
               {u"discard-originals"_s,
                u"With --last or --history, keep no copies of the large files that the job has replaced, if it ends well and was not saved."_s},
               {u"html"_s,
                u"With --last or --history, write a report of a saved job, with the variables of the first saved rank."_s,
                u"file"_s}} +
           budgetOptions();
}

QString readFlightOptions(const QCommandLineParser& parser, std::optional<replay::FlightOptions>& options) {
    replay::HistoryOptions history;
    if (const QString wrong = readHistoryOptions(parser, history); !wrong.isEmpty()) {
        return wrong;
    }
    if (!parser.isSet(u"last"_s) && history.budgetBytes == 0) {
        for (const QCommandLineOption& option : flightOptions()) {
            if (parser.isSet(option)) {
                return u"--%1 needs --last or --history."_s.arg(option.names().first());
            }
        }
        return {};
    }
    replay::FlightOptions& flight = options.emplace();
    replay::RewindSettings budgets;
    for (const QString& wrong :
         {readTimeOption(parser, u"last"_s, false, flight.last),
          readSavedRanks(parser.value(u"save"_s), flight),
          readSaveCauses(parser.values(u"save-on"_s), flight),
          parser.isSet(u"save-on-output"_s) ? readSavePattern(parser.value(u"save-on-output"_s), flight)
                                            : QString(),
          readSizeOption(parser, u"program-size"_s, {.description = u"such as 256M or 2G, or 0"},
                         flight.programBytes),
          readBudgetOptions(parser, budgets)}) {
        if (!wrong.isEmpty()) {
            return wrong;
        }
    }
    flight.history = history;
    flight.memoryBytes = budgets.memoryBytes;
    flight.logBytes = budgets.logBytes;
    flight.logDirectory = budgets.logDirectory;
    flight.discardsOriginals = parser.isSet(u"discard-originals"_s);
    flight.html = parser.value(u"html"_s);
    return {};
}

} // namespace stopline::app
