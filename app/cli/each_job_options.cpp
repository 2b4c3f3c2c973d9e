#include "app/cli/each_job_options.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QString takeJobsCommand(const QCommandLineParser& parser, const QString& option, CommandLine& line) {
    for (const QString& name : {u"n"_s, u"launcher"_s, u"launcher-args"_s}) {
        if (parser.isSet(name)) {
            return u"With --%1, the command starts the launcher itself. Leave out %2%3."_s.arg(
                option, name.size() == 1 ? u"-"_s : u"--"_s, name);
        }
    }
    line.launch.command = parser.positionalArguments();
    line.launch.program.clear();
    line.launch.arguments.clear();
    return line.launch.command.isEmpty() || !line.openFile.isEmpty() || line.external
               ? u"--%1 needs a command that starts MPI jobs, such as ./job.sh or ctest."_s.arg(option)
               : QString();
}

} // namespace

QCommandLineOption eachJobOption() {
    return QCommandLineOption(u"each-job"_s,
                              u"Run the command once, and handle every MPI job that it starts. -o "
                              u"then names a directory (default check.jobs or run.jobs)."_s);
}

QCommandLineOption chosenJobOption() {
    return {
        u"job"_s,
        u"Run the command, such as a job script, and debug the job with this number, or the first one whose "
        u"command line has this text."_s,
        u"number|text"_s};
}

QString readEachJobOption(const QCommandLineParser& parser, CommandLine& line) {
    line.eachJob = parser.isSet(eachJobOption());
    if (!line.eachJob) {
        return {};
    }
    const bool checks = line.mode == RunMode::Check;
    for (const QString& name : checks ? QStringList{u"memory"_s, u"threads"_s, u"list"_s}
                                      : QStringList{u"until-fail"_s, u"html"_s}) {
        if (parser.isSet(name)) {
            return u"--%1 cannot be used with --each-job. Give it the command line of one job."_s.arg(name);
        }
    }
    if (!parser.isSet(u"output"_s)) {
        line.recordFile = checks ? u"check.jobs"_s : u"run.jobs"_s;
    }
    return takeJobsCommand(parser, u"each-job"_s, line);
}

QString readChosenJobOption(const QCommandLineParser& parser, CommandLine& line) {
    if (!parser.isSet(chosenJobOption())) {
        return {};
    }
    line.chosenJob = parser.value(chosenJobOption());
    return line.chosenJob.isEmpty() || line.chosenJob == u"0"
               ? u"--job needs a number from 1, or a part of the job's command line."_s
               : takeJobsCommand(parser, u"job"_s, line);
}

} // namespace stopline::app
