#include "app/commands/record_main.h"

#include "app/commands/job_output.h"
#include "app/commands/plain_ranks.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/model/describe/words.h"
#include "app/batch/exit_codes.h"
#include "app/commands/flight_report.h"

#include "replay/debugger/job/recorder/fault_rescue.h"
#include "replay/debugger/job/recorder/flight_recorder.h"
#include "replay/debugger/job/recorder/hang_clock.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/job/recorder/recording_job.h"
#include "replay/debugger/job/launch/signal_relay.h"

#include <QCoreApplication>
#include <QFile>
#include <QTimer>

#include <csignal>
#include <cstdio>
#include <cstring>

namespace stopline::app {

void onInterrupt(QObject* owner, const std::function<void(int signal)>& handle) {
    using replay::SignalRelay;
    QObject::connect(&SignalRelay::start(SignalRelay::Scope::All), &SignalRelay::interrupted, owner, handle);
}

static std::function<void(const QString&)>& messageTaker() {
    static std::function<void(const QString&)> take;
    return take;
}

void divertMessages(std::function<void(const QString&)> take) {
    messageTaker() = std::move(take);
}

void say(const QString& text) {
    if (messageTaker()) {
        messageTaker()(text);
        return;
    }
    beginOwnLine(stderr);
    std::fprintf(stderr, "stopline: %s\n", toNative(text).c_str());
}

bool nameRecording(const QString& from, const QString& to) {
    const Result<QString> notice = replay::renameRecording(from, to);
    if (!notice) {
        say(QStringLiteral("The recording cannot be named %1, because %2. It is in %3.").arg(to, notice.error().text, from));
    } else if (!notice.value().isEmpty()) {
        say(notice.value());
    }
    return notice.ok();
}

/// The launcher is stopped while an interrupted job is saved: it may have got the signal too, and would kill the agents.
static void startFlight(replay::RecordingJob& job, const replay::FlightOptions& options) {
    job.setFlight(options);
    replay::SignalRelay::separateLaunchers();
    onInterrupt(&job, [&job](int number) {
        replay::SignalRelay::holdLauncher(true);
        job.flight()->saveBeforeEnd(QStringLiteral("Stopline got signal %1 (%2)").arg(number).arg(QString::fromLocal8Bit(::strsignal(number))),
                                    [] { replay::SignalRelay::holdLauncher(false); }, number == SIGTERM);
    });
    replay::SignalRelay& relay = replay::SignalRelay::start(replay::SignalRelay::Scope::All);
    relay.reserve(options.saveSignal);
    QObject::connect(&relay, &replay::SignalRelay::reservedSignalCame, &job,
                     [&job] { job.flight()->saveNow(QStringLiteral("Stopline got the signal of --save-on")); });
}

RunEnd runOnce(const CommandLine& line, const QString& file, quint64 jitter, const PrepareJob& prepare) {
    RunEnd end;
    replay::RecordingJob job(line.launch, replay::Installation::find(), file);
    QObject::connect(&job, &replay::RecordingJob::said, &say);
    QObject::connect(&job, &replay::RecordingJob::finished, &job, [&end](int exitCode) {
        end.code = exitCode;
        QCoreApplication::quit();
    });
    // Signals end the job and not the recorder, which then writes what there is.
    onInterrupt(&job, [&](int number) {
        end.interrupted = true;
        job.setEndedBy(QStringLiteral("killed when stopline was interrupted by signal %1 (%2)")
                           .arg(number)
                           .arg(QString::fromLocal8Bit(::strsignal(number))));
    });
    job.setJitter(jitter);
    job.setFindRaces(line.findRaces);
    job.setFixedAddresses(line.fixedAddresses);
    job.setStoreData(line.recordData);
    if (line.eachJob) {
        job.makeAgentsOptional();
    }
    if (line.flight) {
        startFlight(job, *line.flight);
    }
    if (prepare) {
        prepare(job);
    }
    if (const QString wrong = job.start(); !wrong.isEmpty()) {
        say(wrong);
        end.code = kScriptWrong;
        return end;
    }
    end.started = true;
    std::optional<replay::FaultRescue> rescue;
    if (line.mode == RunMode::Record && !prepare) {
        rescue.emplace([&job](int signal) { return job.abandon(signal); });
    }
    QTimer watch;
    replay::HangClock still;
    if (line.untilFail > 0 || (line.flight && line.flight->endsHangs)) {
        QObject::connect(&watch, &QTimer::timeout, &job, [&] {
            const quint64 now = job.progress();
            if (job.mayHideProgress() || (!end.hung && job.hasLeftMpi()) || (job.flight() != nullptr && (now == 0 || job.flight()->saving()))) {
                still.restart();
            } else if (still.observe(now) > std::chrono::seconds(line.hangSeconds)) {
                job.setEndedBy(QStringLiteral("killed by stopline after %1 s without a new call").arg(line.hangSeconds));
                // Asked first; a launcher that does not listen is ended.
                const auto endJob = [&job, signal = end.hung ? SIGKILL : SIGTERM] { job.signalLauncher(signal); };
                job.flight() != nullptr
                    ? job.flight()->saveBeforeEnd(QStringLiteral("No rank has begun or ended an MPI call for %1 s").arg(line.hangSeconds), endJob)
                    : endJob();
                end.hung = true;
                still.restart();
            }
        });
        watch.start(replay::HangClock::kPeriod);
    }
    QCoreApplication::exec();
    end.recorded = job.eventsSeen() != 0;
    end.ranPlain = line.eachJob && hasPlainRanks(job);
    end.unknownMpi = job.hasUnknownMpi() || end.ranPlain;
    end.saved = job.flight() != nullptr && job.flight()->hasSaved();
    end.failure = end.hung ? QStringLiteral("no rank has begun or ended an MPI call for %1 s (polls that find nothing do not count)").arg(line.hangSeconds) : job.failure();
    if (end.failure.isEmpty() && end.code != 0) {
        end.failure = QStringLiteral("the launcher ended with code %1").arg(end.code);
    }
    return end;
}

namespace {

QString seedText(quint64 jitter) {
    return jitter == 0 ? QString() : QStringLiteral(" (--jitter %1)").arg(jitter);
}

void reportOriginals(const CommandLine& line, const RunEnd& end) {
    const qsizetype count = replay::largeOriginalsBeside(line.recordFile).size();
    if (count == 0) {
        return;
    }
    const bool offersOption = line.flight && !line.flight->discardsOriginals && end.code == 0;
    say(QStringLiteral("%1.files keeps the earlier contents of %2 that the job has replaced (%3). Only running the job "
                       "again from the recording needs that folder.%4")
            .arg(line.recordFile, count == 1 ? QStringLiteral("1 file") : QStringLiteral("%1 files").arg(count),
                 bytesText(replay::bytesOfLargeOriginals(line.recordFile)),
                 offersOption ? QStringLiteral(" --discard-originals drops it after a good run.") : QString()));
}

/// Runs until one fails. What a run that went well has recorded is not kept.
int runUntilFail(const CommandLine& line) {
    if (const QString wrong = replay::whyNoRecording(line.recordFile); !wrong.isEmpty()) {
        say(wrong);
        return kScriptWrong;
    }
    const QString trial = line.recordFile + QStringLiteral(".trial");
    for (int run = 1; run <= line.untilFail; ++run) {
        const quint64 jitter = line.jitter == 0 ? 0 : line.jitter + quint64(run - 1);
        const bool hadTrial = QFile::exists(trial); // a run that records nothing leaves it
        const RunEnd end = runOnce(line, trial, jitter);
        if (!end.started) {
            return end.code;
        }
        const bool passed = !end.interrupted && end.failure.isEmpty();
        if (end.recorded ? passed : !hadTrial) {
            replay::removeRecording(trial);
        }
        if (passed) {
            continue;
        }
        const bool other = QFile::exists(line.recordFile);
        if (!end.recorded) {
            say(QStringLiteral("Run %1: no rank has called MPI: nothing is recorded%2.")
                    .arg(run)
                    .arg(other ? QStringLiteral(", and %1 stays as it was").arg(line.recordFile) : QString()));
            return end.code != 0 ? end.code : kScriptFailed;
        }
        const QString kept = nameRecording(trial, line.recordFile) ? line.recordFile : trial;
        if (end.interrupted) {
            say(QStringLiteral("Interrupted in run %1 of %2%3: its recording is kept. stopline open %4 shows how far it was.")
                    .arg(run)
                    .arg(line.untilFail)
                    .arg(seedText(jitter), kept));
        } else {
            say(QStringLiteral("Run %1 of %2 failed%3: %4. stopline open %5 shows it; Replay run there executes it again.")
                    .arg(run)
                    .arg(line.untilFail)
                    .arg(seedText(jitter), end.failure, kept));
        }
        return end.code != 0 ? end.code : kScriptFailed;
    }
    say(line.untilFail == 1 ? QStringLiteral("One run, and it did not fail: nothing is kept.")
                            : QStringLiteral("%1 runs, and none of them failed: nothing is kept.").arg(line.untilFail));
    return 0;
}

} // namespace

int runRecord(const CommandLine& line) {
    return line.untilFail > 0 ? runUntilFail(line) : recordJob(line).code;
}

RunEnd recordJob(const CommandLine& line) {
    if (line.jitter != 0) {
        say(QStringLiteral("Calls are delayed at random, one in eight by up to 4 ms: --jitter %1.").arg(line.jitter));
    }
    const bool existed = QFile::exists(line.recordFile); // then the job says that it keeps the file
    RunEnd end = runOnce(line, line.recordFile, line.jitter);
    if (!end.recorded && !existed && QFile::exists(line.recordFile)) {
        say(QStringLiteral("No rank has called MPI_Init, so %1 holds no calls. If no cause is given above, `stopline doctor` examines the job.")
                .arg(line.recordFile));
    }
    if (end.recorded) {
        reportOriginals(line, end);
    }
    if (end.saved) {
        reportSavedJob(line.recordFile, line.flight->html);
    }
    return end;
}

} // namespace stopline::app
