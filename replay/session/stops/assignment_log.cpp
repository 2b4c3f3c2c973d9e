#include "replay/session/stops/assignment_log.h"

#include "replay/describe/words.h"
#include "replay/rewind/past_processes.h"
#include "replay/session/core/core.h"
#include "replay/session/core/notices.h"
#include "replay/session/record/execution_store.h"
#include "replay/session/record/record_system.h"
#include "replay/session/stops/rank_targets.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QRegularExpression>

namespace stopline::replay {

namespace {

constexpr const char* kReapplyScript =
#include "reapply_assignments.inc"
    ;

/// A gdb variable that becomes true at the place of an assignment.
QString assignedFlag(int number) {
    return QStringLiteral("$stopline_assigned_%1").arg(number);
}

QJsonArray stopsAsJson(const std::vector<RunOn>& stops) {
    QJsonArray list;
    for (const RunOn& stop : stops) {
        list.append(QJsonObject{{QStringLiteral("address"), static_cast<qint64>(stop.address)},
                                {QStringLiteral("condition"), stop.condition},
                                {QStringLiteral("depth"), stop.depth},
                                {QStringLiteral("count"), stop.ordinal}});
    }
    return list;
}

} // namespace

AssignmentLog::AssignmentLog(Core& core, RecordSystem& record, RankTargets& targets)
    : m_pasts(core.pasts), m_notices(core.notices), m_targets(targets), m_executions(record.executions),
      m_scope(core.job), m_job(core.job) {
    connect(&core.pasts, &PastProcesses::changesDiscarded, this, &AssignmentLog::dropPast);
    connect(&targets, &RankTargets::remembered, this, &AssignmentLog::noteStop);
    connect(&targets, &RankTargets::depthFound, this, [this](RankId rank, int depth) {
        if (std::vector<RunOn>& stops = m_job->routes[rank].stops;
            !stops.empty() && stops.back().ordinal == 1) {
            stops.back().depth = depth; // a step over a recursive call passes its address at other depths
        }
    });
    connect(&core.job, &JobScope::begun, this, [this](const JobStart& how) { beginJob(how.replay); });
}

QString AssignmentLog::expressionOf(const QString& command) {
    static const QRegularExpression kCommand(QStringLiteral(
        R"(^\s*(?:set\s+var(?:iable)?\s|set\s(?!\s*[\w-]+\s+\w)|(?:p|print|call|output)\b\s*(?:/\w+)?)\s*(.*)$)"));
    return kCommand.match(command).captured(1);
}

const std::vector<AssignmentLog::Assignment>& AssignmentLog::shown() const {
    const auto own = m_byExecution.find(m_executions.shown().number);
    return own != m_byExecution.end() ? own->second : m_byExecution.at(m_execution);
}

void AssignmentLog::noteStop(RankId rank, const Target& target, bool byRewind) {
    if (RankProcess* past = m_pasts.process(rank); byRewind && past != nullptr) {
        repeatInCall(past, target.place.event.value());
    }
    Route& route = m_job->routes[rank];
    if (byRewind || route.event != target.place.event) {
        route = {target.place.event, {}, true};
    }
    if (target.runOn.kind != RunOn::Kind::Address) {
        route.repeatable = target.runOn.kind == RunOn::Kind::None || target.runOn.kind == RunOn::Kind::Inside;
        return;
    }
    for (const Assignment& one : shown()) {
        if (target.runOn.condition == assignedFlag(one.number)) {
            route = one.route;
            return;
        }
    }
    RunOn& stop = route.stops.emplace_back();
    stop.address = target.runOn.address;
    stop.condition = target.runOn.condition;
    stop.ordinal = byRewind ? target.runOn.ordinal : 1;
    route.repeatable = route.repeatable && !target.sought &&
                       (byRewind || (target.why != StopWhy::Paused && target.why != StopWhy::Watchpoint));
}

void AssignmentLog::add(const RankProcess& rank, const QString& expression, int frame) {
    const Route& route = m_job->routes[rank.rank()];
    const SourceLocation& line = rank.view().location;
    const QString place = line.known() ? lineText(line) : QStringLiteral("event %1").arg(route.event.value());
    const auto index = std::size_t(rank.rank().value());
    const quint64 stop = index < m_targets.all().size() ? m_targets.all()[index].stop : 0;
    m_byExecution[m_execution].push_back({++m_lastNumber, rank.rank(), expression, frame, route, place,
                                          m_scope.serial(), m_scope.serial(), stop, rank.view().past});
    if (route.repeatable && !route.stops.empty()) {
        // The values and the condition that identified this stop may just have changed.
        m_targets.identifyBy(rank.rank(), assignedFlag(m_lastNumber));
    }
    const QString why = tr("a variable has been assigned to");
    if (rank.view().past) {
        m_pasts.distrust(why + tr(" in the past"), true);
        return;
    }
    emit changedLive(rank.rank(), stop);
    rank.gdb()->console(QStringLiteral("with language c -- set variable *(int*)&stopline_assigned = 1"),
                        [this, why, job = m_scope.serial()](const Result<QString>& result) {
                            if (!result && job == m_scope.serial()) {
                                m_pasts.distrust(why, m_pasts.mustRerun());
                            }
                        });
}

/// A stop inside a call has no checkpoint of its own, so a past process arrives there without the assignment.
void AssignmentLog::repeatInCall(RankProcess* past, quint64 event) {
    std::vector<Assignment> here;
    for (const Assignment& one : shown()) {
        if (one.route.event.value() == event && one.route.stops.empty() && one.route.repeatable &&
            !(one.inPast && one.madeInJob == m_scope.serial())) {
            here.emplace_back(one).route = {};
        }
    }
    const bool atBegin = event % 2 == 1; // at the end of the call, the checkpoint has the assignment
    if (!here.empty() && past->link()->status().inHold && atBegin &&
        std::exchange(m_job->repeatedIn[past->rank()], past) != past) {
        install(past, here);
    }
}

void AssignmentLog::dropPast() {
    for (const Assignment& one : std::vector(m_byExecution[m_execution])) {
        if (one.inPast && one.madeInJob == m_scope.serial()) {
            report(one.number, tr("it was made in the past, and the live job is unchanged"));
        }
    }
}

bool AssignmentLog::precedes(RankId rank, EventIndex event) const {
    return std::ranges::any_of(
        shown(), [&](const Assignment& one) { return one.rank == rank && one.route.event <= event; });
}

void AssignmentLog::clear() {
    m_byExecution = {{0, {}}};
    m_execution = 0;
}

void AssignmentLog::beginJob(bool replay) {
    if (!replay) {
        clear();
    }
    const std::vector<Assignment> inherited = shown();
    m_execution = m_executions.shown().number;
    m_byExecution[m_execution] = inherited;
    for (const Assignment& one : inherited) {
        if (!one.route.repeatable) {
            report(one.number, QStringLiteral("the place of a pause, watchpoint or signal cannot be found "
                                              "again exactly, nor one after ignored hits"));
        }
    }
}

void AssignmentLog::onBranched() {
    std::vector<Assignment> applied = m_byExecution[m_execution];
    std::erase_if(applied, [this](const Assignment& one) { return one.appliedInJob != m_scope.serial(); });
    std::erase_if(m_byExecution[m_execution],
                  [this](const Assignment& one) { return one.madeInJob == m_scope.serial(); });
    m_execution = m_executions.shown().number;
    m_byExecution[m_execution] = std::move(applied);
}

void AssignmentLog::configure(RankId rank, agent::RankConfig& config) const {
    if (precedes(rank, EventIndex(1))) {
        config.gate = trace::Gate::Constructor; // gdb must be there before MPI_Init
    }
}

void AssignmentLog::watch(RankProcess* rank) {
    connect(rank, &RankProcess::joined, this, [this, rank] { install(rank, shown()); });
    const auto listen = [this, rank] {
        connect(rank->gdb(), &mi::GdbSession::consoleOutput, this, [this](const QString& text) {
            if (text.startsWith(u"stopline-assignment ")) {
                report(text.section(u' ', 1, 1).toInt(), text.section(u' ', 2).trimmed());
            }
        });
    };
    listen();
    connect(rank, &RankProcess::gdbReplaced, this, [this, rank, listen] {
        listen();
        if (rank->attached()) {
            std::vector<Assignment> due = shown();
            std::erase_if(due, [this](const Assignment& one) {
                return one.madeInJob == m_scope.serial() || one.appliedInJob == m_scope.serial();
            });
            install(rank, due);
        }
    });
}

void AssignmentLog::install(RankProcess* rank, const std::vector<Assignment>& assignments) {
    QJsonArray request;
    std::vector<int> numbers;
    for (const Assignment& one : assignments) {
        if (one.rank == rank->rank()) {
            numbers.push_back(one.number);
            request.append(
                QJsonObject{{QStringLiteral("number"), one.number},
                            {QStringLiteral("event"), static_cast<qint64>(one.route.event.value())},
                            {QStringLiteral("expression"), one.expression},
                            {QStringLiteral("frame"), one.frame},
                            {QStringLiteral("route"), stopsAsJson(one.route.stops)}});
        }
    }
    if (numbers.empty()) {
        return;
    }
    // In hexadecimal, the user's text needs no quoting.
    const QByteArray program = QByteArray(kReapplyScript) + "Reapplier(bytes.fromhex('" +
                               QJsonDocument(request).toJson(QJsonDocument::Compact).toHex() +
                               "').decode())\n";
    rank->gdb()->loadUserLibraries([](const Status&) {});
    rank->gdb()->loadSymbols(QStringLiteral("libmpi"),
                             [](const Status&) {}); // to unwind through Fortran bindings
    rank->gdb()->console(QStringLiteral("with language c -- python exec(bytes.fromhex('%1'), {})")
                             .arg(QString::fromLatin1(program.toHex())),
                         [this, numbers](const Result<QString>& result) {
                             if (!result && result.error().code == ErrorCode::GdbError) {
                                 for (const int number : numbers) {
                                     report(number, result.error().text);
                                 }
                             }
                         });
}

void AssignmentLog::report(int number, const QString& error) {
    std::vector<Assignment>& all = m_byExecution[m_execution];
    const auto one = std::ranges::find(all, number, &Assignment::number);
    if (one == all.end()) {
        return;
    }
    const QString subject = QStringLiteral("The assignment `%1` on rank %2 at %3")
                                .arg(one->expression, rankText(one->rank), one->place);
    if (error.isEmpty()) {
        one->appliedInJob = m_scope.serial();
        m_notices.say(Severity::Info, subject + QStringLiteral(" was applied again."));
    } else {
        all.erase(one);
        m_notices.say(Severity::Warning, QStringLiteral("%1 was dropped: %2.").arg(subject, error),
                      QStringLiteral("Assign the value again at a breakpoint."));
    }
}

} // namespace stopline::replay
