#include "app/cli/diff_options.h"

#include <QFileInfo>

namespace stopline::app {

using namespace Qt::StringLiterals;

QList<QCommandLineOption> diffOptions() {
    return {
        {u"rtol"_s, u"Relative tolerance of a comparison for floating-point numbers (default 0)."_s,
         u"number"_s},
        {u"atol"_s, u"Absolute tolerance of a comparison (default 0)."_s, u"number"_s},
        {u"ignore"_s,
         u"Do not compare the calls at a FILE:LINE, in a FILE or in a function; may be repeated."_s,
         u"site"_s},
        {u"noise"_s,
         u"A recording of a second good run. Differences between the two good runs are ignored."_s,
         u"file"_s},
        {u"restart"_s,
         u"Alignment of a restarted run with the continuous one: auto (default), none, end (both end at the "
         u"same step), or FILE:LINE=N (the first MPI call at that line is iteration N of the good run)."_s,
         u"alignment"_s},
    };
}

QCommandLineOption referenceOption() {
    return {
        u"reference"_s,
        u"A recording of a good run with --data=all, to compare this run with. For explain, a folder with its output files will do."_s,
        u"file"_s};
}

QCommandLineOption noSecondJobsOption() {
    return {u"no-second-jobs"_s, u"Forbid explain to run the job again to test changed input lines."_s};
}

QString readDiffOptions(const QCommandLineParser& parser, compare::Options& options) {
    for (const QCommandLineOption& option : diffOptions()) {
        for (const QString& value : parser.values(option)) {
            if (const QString wrong = options.set(option.names().first(), value); !wrong.isEmpty()) {
                return u"--%1."_s.arg(wrong);
            }
        }
    }
    return {};
}

QString readReferenceOptions(const QCommandLineParser& parser, compare::Options& options) {
    if (const QString wrong = readDiffOptions(parser, options); !wrong.isEmpty()) {
        return wrong;
    }
    options.reference = parser.value(referenceOption());
    for (const auto& [name, file] :
         {std::pair(u"reference"_s, options.reference), std::pair(u"noise"_s, options.noise)}) {
        if (parser.isSet(name) && !QFileInfo(file).isFile() &&
            (name == u"noise" || !QFileInfo(file).isDir())) {
            return u"--%1 needs a recording, but `%2` is not a file. Make one with `stopline record "
                   u"--data=all`."_s.arg(name, file);
        }
    }
    return {};
}

} // namespace stopline::app
