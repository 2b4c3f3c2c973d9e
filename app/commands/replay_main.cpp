#include "app/commands/replay_main.h"

#include "app/batch/exit_codes.h"
#include "app/commands/extract_main.h"
#include "app/commands/record_main.h"
#include "app/commands/sent_hashes.h"
#include "app/commands/terminal_consent.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/launch/outside_effects.h"
#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/job/recorder/recording_job.h"
#include "replay/debugger/job/stored/alone_run.h"
#include "replay/model/order/order_log.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/recording/readings_end.h"
#include "replay/model/recording/recorded_pids.h"

#include <QCoreApplication>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

int replayOneRank(const CommandLine& line) {
    replay::RecordingFile file;
    const std::string unreadable = replay::readRecordingFile(QFile::encodeName(line.openFile).toStdString(),
                                                             file, replay::BlocksIn::File);
    if (!unreadable.empty()) {
        say(u"%1 cannot be opened: %2."_s.arg(line.openFile, QString::fromStdString(unreadable)));
        return kScriptFailed;
    }
    for (const replay::FileProblem& problem : file.problems) {
        if (problem.rank < 0 || problem.rank == line.alone.rank) {
            say(u"%1: %2."_s.arg(line.openFile, QString::fromStdString(problem.text)));
        }
    }
    QString error;
    const auto rank = replay::StoredRank::unpack(line.openFile, file, line.alone, error);
    if (!rank) {
        say(error);
        return kScriptFailed;
    }
    if (!rank->warning().isEmpty()) {
        say(rank->warning());
    }
    if (!rank->consent().requestNow(rank->launchLine())) {
        return kScriptFailed;
    }
    const auto lease = privateFiles(line.openFile, file, rank->launch().workingDirectory);
    replay::AloneRun run(rank, replay::replayLayerSettings(lease.get()));
    QObject::connect(&run, &replay::AloneRun::said, &say);
    QObject::connect(&run, &replay::AloneRun::waits, &say);
    if (line.alone.wrapper.isEmpty()) { // a tool can be slow, or stop the rank
        run.watchForHang(std::chrono::nanoseconds(file.took));
    }
    QObject::connect(&run, &replay::AloneRun::finished, &QCoreApplication::exit);
    error = run.start(QByteArray::fromStdString(file.input));
    if (!error.isEmpty()) {
        say(error);
        return kScriptFailed;
    }
    const int code = QCoreApplication::exec();
    if (run.mayDiffer() && !file.ranks[std::size_t(line.alone.rank)].data.digest.empty()) {
        say(u"That can be harmless. `stopline verify %1 --rank %2` compares only the variables at "
            u"MPI_Finalize, "
            u"and tells whether they are affected."_s.arg(line.openFile, QString::number(line.alone.rank)));
    }
    return code;
}

/// Ranks that the launcher killed may have come further, or less far.
void compareEnds(const replay::LoadedRecording& original, const QString& path) {
    constexpr std::uint64_t kFewEvents = 1000;
    replay::LoadedRecording copy;
    if (!replay::loadRecording(path, copy, nullptr, kFewEvents).isEmpty()) {
        return;
    }
    for (std::size_t i = 0; i < std::min(original.ranks.size(), copy.ranks.size()); ++i) {
        const int status = original.file.ranks[i].waitStatus;
        const bool endedByItself = status == 0 || std::int32_t(i) == original.file.firstFailed;
        if (endedByItself &&
            (status != copy.file.ranks[i].waitStatus || original.ranks[i].events != copy.ranks[i].events)) {
            say(u"Rank %1 did not end as in %2, so %3 holds a different execution."_s.arg(i).arg(
                original.path, path));
            return;
        }
    }
    if (const QString text = compareSentHashes(original.file, copy.file); !text.isEmpty()) {
        say(text);
    }
}

int addDataLog(CommandLine line) {
    replay::LoadedRecording loaded;
    if (const QString error = replay::loadRecording(line.openFile, loaded); !error.isEmpty()) {
        say(error);
        return kScriptFailed;
    }
    for (const QString& text : loaded.problems + loaded.notes) {
        say(text);
    }
    if (!replay::RunConsent(line.openFile, loaded.file)
             .requestNow(replay::recordedLaunchLine(loaded.file, line.replayLauncher))) {
        return kScriptFailed;
    }
    line.launch = replay::recordedLaunch(loaded.file, line.replayLauncher);
    line.fixedAddresses = true;
    if (const QString effects = replay::outsideEffectsOf(line.launch); !effects.isEmpty()) {
        say(effects);
    }
    const auto order = [&loaded](RankId rank) {
        return replay::orderLogOf(loaded.recording->timeline(), rank).bytes;
    };
    const RunEnd end = recordAgain(line, loaded, order,
                                   privateFiles(loaded.path, loaded.file, line.launch.workingDirectory));
    compareEnds(loaded, line.recordFile);
    return end.code;
}

} // namespace

std::unique_ptr<files::StoreLease> privateFiles(const QString& path, const replay::RecordingFile& file,
                                                const QString& directory) {
    replay::CreatedStore store =
        replay::createReplayStore(directory, path, QByteArray::fromStdString(file.fileJournal));
    if (!store.problem.isEmpty()) {
        say(store.problem);
    }
    return std::move(store.lease);
}

RunEnd recordAgain(CommandLine line, const replay::LoadedRecording& loaded, const OrderOfRank& order,
                   std::unique_ptr<files::StoreLease> lease, const PrepareJob& prepare) {
    QTemporaryFile input;
    if (!input.open() || input.write(QByteArray::fromStdString(loaded.file.input)) < 0 || !input.flush()) {
        say(u"The job's input cannot be unpacked: %1."_s.arg(input.errorString()));
        return {};
    }
    line.launch.inputFile = replay::descriptorPath(input);
    for (std::int32_t rank = 0; rank < loaded.file.rankCount(); ++rank) {
        const std::string& values = loaded.file.ranks[std::size_t(rank)].values;
        if (const QString missing = replay::missingReadingsText(RankId(rank), values); !missing.isEmpty()) {
            say(missing);
            break;
        }
    }
    std::vector<trace::PidUse> pids;
    pids.reserve(loaded.file.ranks.size());
    for (const replay::RecordedRank& rank : loaded.file.ranks) {
        pids.push_back(replay::pidUseIn(rank.values));
    }
    const bool givesPids = replay::choosePids(pids) == replay::PidChoice::Recorded;
    const auto configure = [&, layer = replay::replayLayerSettings(lease.get())](RankId rank,
                                                                                 agent::RankConfig& config) {
        config.files = layer;
        config.alsoNoted |= givesPids ? trace::kGivesPids : 0;
        if (rank.value() < loaded.file.rankCount()) {
            config.order = QByteArrayView(order(rank)).toByteArray();
            config.values = QByteArray::fromStdString(
                withoutSentHashes(loaded.file.ranks[std::size_t(rank.value())].values));
        }
    };
    return runOnce(line, line.recordFile, 0, [&](replay::RecordingJob& job) {
        job.setReplay(std::move(lease), configure);
        if (prepare) {
            prepare(job);
        }
    });
}

int runReplay(const CommandLine& line) {
    if (line.extraction) {
        return runExtraction(line);
    }
    TerminalConsent consent;
    return line.recordData ? addDataLog(line) : replayOneRank(line);
}

} // namespace stopline::app
