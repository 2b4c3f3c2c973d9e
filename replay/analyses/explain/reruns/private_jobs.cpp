#include "replay/analyses/explain/reruns/private_jobs.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/analyses/explain/plans/nan_signs.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/reruns/private_results.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/launch/local_jobs.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/recorder/recording_job.h"

#include <QFile>
#include <QScopeGuard>

#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool writeNewFile(const QString& path, const std::string& bytes) {
    QFile file(path);
    return file.open(QIODevice::NewOnly) &&
           file.write(bytes.data(), std::ssize(bytes)) == std::ssize(bytes) && file.flush();
}

} // namespace

/// It outlives a cancelled search until its job has ended, because the ranks need the store.
class PrivateJobs::Run : public QObject {
  public:
    Run(const LaunchSpec& launch, std::shared_ptr<files::StoreLease> lease)
        : m_lease(std::move(lease)),
          m_job(launch, Installation::find(), fromNative(m_lease->ofRun(0).temporary().c_str())) {
        m_job.setReplay(nullptr, [layer = replayLayerSettings(m_lease.get())](
                                     RankId, agent::RankConfig& config) { config.files = layer; });
        m_job.contain(fromNative(m_lease->settings().root.c_str()), reportPath());
        m_job.setFixedAddresses(true);
        m_job.captureOutput();
        connect(&m_job, &RecordingJob::finished, this, [this](int code) { exitCode = code; });
        connect(&m_job, &RecordingJob::output, this, [this](int stream, const QByteArray& bytes) {
            announces = announces || announcesFailure(bytes);
            printsNan = printsNan || hasNanText(bytes);
            output = stream == 1 ? (output + bytes).right(kMostResultBytes) : output;
        });
    }

    [[nodiscard]] QString start() {
        QString error = m_job.start();
        exitCode = error.isEmpty() ? exitCode : 1;
        return error;
    }
    void stop() { m_job.kill(); }
    void release() {
        if (exitCode) {
            deleteLater();
        } else {
            connect(&m_job, &RecordingJob::finished, this, &QObject::deleteLater);
            stop();
        }
    }
    [[nodiscard]] bool hasEvents() const { return m_job.eventsSeen() != 0; }
    /// Why the supervisor has ended the job; empty if it has not.
    [[nodiscard]] QString intervention() const {
        QFile report(reportPath());
        return report.open(QIODevice::ReadOnly) ? printable(fromNative(report.readAll().toStdString()))
                                                : QString();
    }

    std::optional<int> exitCode;
    QByteArray output;
    bool printsNan = false;
    bool announces = false;

  private:
    [[nodiscard]] QString reportPath() const {
        return fromNative(m_lease->ofRun(0).at("intervention").c_str());
    }

    std::shared_ptr<files::StoreLease> m_lease;
    RecordingJob m_job;
};

bool hasEvidentSymptom(const Inquest& inquest) {
    using enum explain::Symptom;
    const explain::Symptom kind = inquest.ending.kind;
    return kind == Failure || kind == Deadlock || kind == Unfinished ||
           (kind == None && !printedNans(inquest, "nan", 1).empty());
}

PrivateJobs::PrivateJobs(Inquest& inquest, const JobInputs& inputs, double share,
                         std::chrono::milliseconds usual)
    : m_inquest(inquest), m_inputs(inputs),
      m_deadline(qint64(double(inquest.deadline.remainingTime()) * share)), m_usual(usual) {}

QString PrivateJobs::whyUnsafe() const {
    if (!m_inquest.allowsSecondJobs) {
        return u"--no-second-jobs forbids a second job"_s;
    }
    const LaunchSpec& launch = m_inquest.session.run.launch();
    if (launch.alone || m_inquest.session.ranks.alone() || m_inquest.session.ranks.isExternal()) {
        return u"these ranks have no launcher"_s;
    }
    if (!staysOnThisHost(launch)) {
        return u"the job occupies an allocation or other hosts"_s;
    }
    std::uint64_t resident = 0;
    for (const RankView& rank : m_inquest.session.run.liveRanks()) {
        resident += process::MemorySizes::of(pid_t(rank.pid)).resident;
    }
    return m_inquest.ending.kind == explain::Symptom::Killed ||
                   2 * resident > process::HostMemory::read().available
               ? u"the host may lack the memory for a second job"_s
               : QString();
}

Task<> PrivateJobs::prepare() {
    const Status safe = failureIfAny(whyUnsafe());
    co_await safe;
    const FileFindings journal = co_await listWrittenFiles(m_inquest);
    if (!m_inputs.store() || !journal.listsAll || !journal.unprotected.isEmpty()) {
        co_return failure(u"the file store does not protect all of the job's files"_s);
    }
    m_archivePath = fromNative(m_inputs.store()->temporary().c_str());
    const std::function<QByteArray()> copy = [store = m_inputs.store(), path = m_archivePath] {
        return copyJournal(*store, path);
    };
    m_journal = co_await Inquest::inBackground(copy);
    co_return Unit{};
}

Task<PrivateJobs::Outcome> PrivateJobs::run(Contents contents, QString purpose) {
    using Lease = std::shared_ptr<files::StoreLease>;
    constexpr std::string_view kStandardInput = "standard-input";
    if (m_journal.isEmpty()) {
        co_await prepare();
    }
    LaunchSpec launch = m_inquest.session.run.launch();
    const auto typed = std::ranges::find(m_inputs.files(), QString(), &InputFile::path);
    contents.try_emplace(QString(), typed != m_inputs.files().end() ? typed->bytes : "");
    const std::function<Lease()> create = [=, path = m_archivePath, journal = m_journal]() -> Lease {
        CreatedStore created = createReplayStore(launch.workingDirectory, path, journal);
        const auto write = [&](const Contents::value_type& file) {
            const files::Store store = created.lease->ofRun(1);
            const files::Name table = files::Layer::ofRun(1).files();
            const std::string name = toNative(file.first);
            return (name.empty() || store.prepare(table, name)) &&
                   writeNewFile(
                       fromNative(
                           (name.empty() ? store.at(kStandardInput) : store.entry(table, name)).c_str()),
                       file.second);
        };
        return created.lease && created.problem.isEmpty() && std::ranges::all_of(contents, write)
                   ? std::move(created.lease)
                   : nullptr;
    };
    const Lease lease = co_await Inquest::inBackground(create);
    if (!lease) {
        co_return failure(
            u"no file store could be made for a second job; set STOPLINE_FILE_STORE to a writable directory"_s);
    }
    launch.inputFile = fromNative(lease->ofRun(1).at(kStandardInput).c_str());
    m_inquest.setActivity(u"running a second job "_s + purpose);
    m_inquest.session.notices.say(
        Severity::Info, u"Starting a second job %1. Its files are private copies."_s.arg(purpose),
        std::exchange(m_hasStarted, true) ? QString() : u"--no-second-jobs forbids such jobs."_s);
    auto* run = new Run(launch, lease);
    const auto release = qScopeGuard([run] { run->release(); });
    const Status started = failureIfAny(run->start());
    co_await started;

    const explain::Symptom symptom = m_inquest.ending.kind;
    const bool mayHang = symptom == explain::Symptom::Deadlock || symptom == explain::Symptom::Unfinished;
    const QDeadlineTimer hang = mayHang ? QDeadlineTimer(3 * m_usual + std::chrono::seconds(5)) : m_deadline;
    const Inquest::Condition isOver = [&] {
        return run->exitCode || std::min(hang, m_deadline).hasExpired();
    };
    co_await Inquest::until(isOver);
    const std::optional<int> code = run->exitCode;
    if (!code) {
        run->stop();
        const Inquest::Condition hasEnded = [&run] { return run->exitCode.has_value(); };
        co_await Inquest::until(hasEnded);
    }
    if (const QString intervention = run->intervention(); !intervention.isEmpty()) {
        co_return failure(u"the second job "_s + intervention);
    }
    if (!code && m_deadline.hasExpired()) {
        co_return failure(u"its part of the time budget is used up; a larger --budget allows more"_s);
    }
    if (!run->hasEvents()) {
        co_return failure(u"a second job has made no MPI call"_s);
    }
    const bool fails = code != 0 || (m_inquest.ending.isOnlyAnnounced && run->announces);
    Outcome outcome{.hasSymptom = run->printsNan, .isHealthy = !fails && !run->printsNan};
    if (mayHang) {
        outcome.hasSymptom = !code;
    } else if (symptom == explain::Symptom::Failure) {
        outcome.hasSymptom = fails;
    }
    if (symptom == explain::Symptom::None || !m_inquest.request.output.isEmpty()) {
        const std::function<PrivateResults()> read = [lease, wanted = m_inquest.request.output,
                                                      deadline = m_inquest.deadline] {
            return readPrivateResults(lease->ofRun(1), wanted, deadline);
        };
        const PrivateResults written = co_await Inquest::inBackground(read);
        outcome.results = written.texts;
        outcome.writesNan = written.hasNan;
    }
    outcome.results[QString()] = run->output;
    co_return outcome;
}

} // namespace stopline::replay
