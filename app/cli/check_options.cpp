#include "app/cli/check_options.h"

#include "app/cli/quantity_options.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "tracelib/machine/machine.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

QList<QCommandLineOption> CheckOptions::ofChecks() {
    return {
        {u"timeout"_s, u"End the job after this time, and report where the ranks are."_s, u"seconds"_s},
        {u"explore"_s, u"Rerun the job with up to this many other outcomes of its races."_s, u"runs"_s},
        {u"deep"_s,
         u"Replay each rank to find loads and stores in buffers and window memory that MPI is using."_s},
        {u"memory"_s,
         u"Replay each rank to find overruns, uses after free, uninitialised values and growing memory."_s},
        {u"threads"_s, u"Replay each rank to find data races between its threads."_s},
    };
}

QList<QCommandLineOption> CheckOptions::ofReport() {
    return {
        {{u"o"_s, u"output"_s},
         u"Where to keep the recording of a failed run (default check.stopline)."_s,
         u"file"_s,
         u"check.stopline"_s},
        {u"html"_s, u"Write a self-contained report."_s, u"file"_s},
        {u"sarif"_s, u"Write the findings as SARIF 2.1."_s, u"file"_s},
        {u"suppress"_s,
         u"Hide a finding, everywhere or in a FILE, FILE:LINE, function or library; may be repeated."_s,
         u"id[:place]"_s},
        {u"suppressions"_s, u"Read such rules from a file, besides .stopline-suppressions."_s, u"file"_s},
        {u"strict"_s, u"Report misuse inside system libraries as errors and warnings, not as notes."_s},
        {u"list"_s, u"Print the finding ids."_s},
    };
}

QString CheckOptions::read(const QCommandLineParser& parser) {
    constexpr int kLargest = 1'000'000;
    if (const QString wrong = readSecondsOption(parser, u"timeout"_s, timeout); !wrong.isEmpty()) {
        return wrong;
    }
    explore = parser.value(u"explore"_s).toInt();
    if (parser.isSet(u"explore"_s) && (explore < 1 || explore > kLargest)) {
        return u"--explore needs a number of runs from 1 to %1, not `%2`."_s.arg(kLargest).arg(
            parser.value(u"explore"_s));
    }
    for (const QString& option : {u"output"_s, u"html"_s, u"sarif"_s}) {
        if (parser.isSet(option) && parser.value(option).isEmpty()) {
            return u"--%1 needs a file name."_s.arg(option);
        }
    }
    html = parser.value(u"html"_s);
    sarif = parser.value(u"sarif"_s);
    suppressions = parser.values(u"suppress"_s);
    suppressionFiles = parser.values(u"suppressions"_s);
    strict = parser.isSet(u"strict"_s);
    deep = parser.isSet(u"deep"_s);
    memory = parser.isSet(u"memory"_s);
    threads = parser.isSet(u"threads"_s);
    if (deep && !machine::kStepsInHandlers) {
        return u"--deep does not work on %1. The default checks do."_s.arg(
            QLatin1StringView(machine::kProcessorName));
    }
    if (memory && threads) {
        return u"--memory and --threads are separate searches. Use them in separate runs."_s;
    }
    for (const QString& option : {u"output"_s, u"explore"_s, u"deep"_s}) {
        if (searchesHistory() && parser.isSet(option)) {
            return u"--%1 needs a recording file, which --%2 does not make. Use them in separate runs."_s.arg(
                option, memory ? u"memory"_s : u"threads"_s);
        }
    }
    list = parser.isSet(u"list"_s);
    if (searchesHistory() && !list && !replay::whyNoSeeker().isEmpty()) {
        return u"--%1 is not available: %2."_s.arg(memory ? u"memory"_s : u"threads"_s,
                                                   replay::whyNoSeeker());
    }
    return {};
}

} // namespace stopline::app
