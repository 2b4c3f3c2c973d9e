#include "replay/debugger/job/launch/slurm_step.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/process_facts.h"
#include "replay/debugger/job/job.h"
#include "replay/debugger/link/step_relay.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/process_stat.h"

#include <QRegularExpression>
#include <QSysInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Result<QByteArray> outputOfSlurm(QProcess& process) {
    constexpr int kSlurmPatienceMs = 120'000;
    process.closeWriteChannel();
    if (!process.waitForFinished(kSlurmPatienceMs)) {
        return Error{ErrorCode::Unavailable, u"%1: %2"_s.arg(process.program(), process.errorString())};
    }
    const QByteArray output = process.readAllStandardOutput();
    if (process.exitStatus() != QProcess::NormalExit || process.exitCode() != 0) {
        const QByteArray errors = process.readAllStandardError();
        return Error{
            ErrorCode::Unavailable,
            QString::fromLocal8Bit(errors.isEmpty() ? output : errors).trimmed().section(u'\n', 0, 0)};
    }
    return output;
}

/// One line for each step.
Result<QByteArray> describeSteps(const QStringList& which) {
    QProcess scontrol;
    scontrol.start(u"scontrol"_s, QStringList{u"--oneliner"_s, u"show"_s, u"step"_s} + which);
    return outputOfSlurm(scontrol);
}

QString stepField(const QByteArray& line, const QString& name) {
    return QRegularExpression(u"(?:^| )%1=(\\S+)"_s.arg(name))
        .match(QString::fromLocal8Bit(line))
        .captured(1);
}

void addFoundRanks(ExternalRanks& job, const QByteArray& output) {
    std::map<int, std::string> found;
    for (const agent::StepMessage& message : agent::StepReader().take(output.toStdString())) {
        found[message.rank] += message.bytes;
    }
    for (const auto& [rank, bytes] : found) {
        if (const auto one = wire::decode<agent::StepRank>(bytes)) {
            job.ranks[rank] = {fromNative(one->program), one->pid, {}, QString::fromStdString(one->host)};
            job.size = std::max({job.size, rank + 1, one->size});
        }
    }
}

} // namespace

QString slurmStepOf(const QString& word) {
    if (static const QRegularExpression form(uR"(^\d+(_\d+)?\.\d+$)"_s); word.contains(form)) {
        return word;
    }
    if (!process::programOf(word.toInt()).ends_with("/srun")) {
        return {};
    }
    // srun has a helper process of the same name, which `pgrep -n` finds.
    const trace::ProcessStat stat = trace::statOfProcess(word.toInt());
    const QString parent = stat.exists() ? QString::number(stat.parent()) : word;
    const Result<QByteArray> steps = describeSteps({});
    for (const QByteArray& line : steps ? steps.value().split('\n') : QByteArrayList()) {
        const QStringList srun = stepField(line, u"SrunHost:Pid"_s).split(u':');
        if (srun.first().section(u'.', 0, 0) == QSysInfo::machineHostName().section(u'.', 0, 0) &&
            (srun.last() == word || srun.last() == parent)) {
            return stepField(line, u"StepId"_s);
        }
    }
    return {};
}

Result<ExternalRanks> findStepRanks(const QString& step) {
    if (step.contains(u'_')) {
        return Error{
            ErrorCode::Unavailable,
            u"%1 belongs to a job array. Give JOB.STEP with the task's own job id, which `squeue -o %A` prints."_s
                .arg(step)};
    }
    const Result<QByteArray> described = describeSteps({step});
    const QString nodes = described ? stepField(described.value(), u"Nodes"_s) : QString();
    if (nodes.isEmpty()) {
        return Error{ErrorCode::Unavailable,
                     u"Cannot find the Slurm step %1 (%2). `squeue --steps` lists the running ones."_s.arg(
                         step, described ? u"it is not running"_s : described.error().text)};
    }
    ExternalRanks job;
    job.srunArguments =
        u"--overlap --ntasks-per-node=1 --mpi=none --cpu-bind=none --input=all --wait=0 --quiet"_s.split(
            u' ');
    job.srunArguments << u"--jobid="_s + step.section(u'.', 0, 0) << u"--nodes="_s + nodes
                      << u"--ntasks="_s + nodes
                      << u"--nodelist="_s + stepField(described.value(), u"NodeList"_s)
                      << Installation::find().agent << QLatin1StringView(agent::kStepOption) << step;
    QProcess srun;
    agent::startSrun(srun, job.srunArguments);
    const Result<QByteArray> listed = outputOfSlurm(srun);
    if (!listed) {
        return Error{
            ErrorCode::Unavailable,
            u"Cannot reach the nodes of step %1 (%2). The job must be yours, and Stopline must have the same path there."_s
                .arg(step, listed.error().text)};
    }
    addFoundRanks(job, listed.value());
    if (job.ranks.empty()) {
        return Error{
            ErrorCode::Unavailable,
            u"Step %1 has no MPI ranks of yours. `squeue --steps` lists the job's other steps."_s.arg(step)};
    }
    return job;
}

} // namespace stopline::replay
