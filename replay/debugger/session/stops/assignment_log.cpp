#include "replay/debugger/session/stops/assignment_log.h"

#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/model/describe/words.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QRegularExpression>

namespace stopline::replay {

namespace {

constexpr const char* kReapplyScript =
#include "reapply_assignments.inc"
    ;

/// The stops that reapply_assignments.py has to pass after the event; nothing if they miss the mark.
std::optional<QJsonArray> stopsToRepeat(const Mark& mark) {
    QJsonArray list;
    bool exact = true;
    for (const seek::Stop& stop : mark.stops) {
        if (stop.inCall) {
            continue;
        }
        exact = exact && stop.first && !stop.watched && !stop.python.present;
        const bool fromEvent = !exact && stop.counted && !stop.python.present;
        if (fromEvent) {
            list = {};
            exact = true;
        }
        list.append(QJsonObject{{QStringLiteral("address"), static_cast<qint64>(stop.pc)},
                                {QStringLiteral("thread"), stop.thread.number},
                                {QStringLiteral("condition"), QString::fromStdString(stop.condition)},
                                {QStringLiteral("depth"), fromEvent ? 0 : stop.depth},
                                {QStringLiteral("count"), fromEvent ? stop.ordinal : 1}});
    }
    return exact && mark.kind <= Mark::Kind::Code ? std::optional(list) : std::nullopt;
}

} // namespace

AssignmentLog::AssignmentLog(Core& core, RecordSystem& record, RankTargets& targets)
    : m_pasts(core.pasts), m_notices(core.notices), m_targets(targets), m_executions(record.executions),
      m_scope(core.job), m_job(core.job) {
    connect(&core.pasts, &PastProcesses::changesDiscarded, this, &AssignmentLog::dropPast);
    connect(&targets, &RankTargets::arrived, this, &AssignmentLog::repeatInCall);
    connect(&core.job, &JobScope::begun, this, [this](const JobStart& how) { beginJob(how.replay); });
}

QString AssignmentLog::expressionOf(const QString& command) {
    static const QRegularExpression kCommand(QStringLiteral(
        R"(^\s*(?:set\s+var(?:iable)?\s|set\s(?!\s*[\w-]+\s+\w)|(?:p|print|printf|call|output)\b\s*(?:/\w+)?)\s*(.*)$)"));
    return kCommand.match(command).captured(1);
}

bool AssignmentLog::isCall(const QString& command) {
    static const QRegularExpression kCall(QStringLiteral(R"(^\s*call\b.*\w)"));
    return command.contains(kCall);
}

const std::vector<AssignmentLog::Assignment>& AssignmentLog::shown() const {
    const auto own = m_byExecution.find(m_executions.shown().number);
    return own != m_byExecution.end() ? own->second : m_byExecution.at(m_execution);
}

void AssignmentLog::add(const RankProcess& rank, const QString& expression, int frame) {
    if (rank.view().build != 0) {
        m_notices.say(Severity::Warning, tr("The assignment holds only in this replay of the debug build."),
                      tr("Searches and the live job do not see it, and going back loses it."));
        return;
    }
    const auto index = std::size_t(rank.rank().value());
    const Target here = index < m_targets.all().size() ? m_targets.all()[index] : Target();
    const SourceLocation& line = rank.view().location;
    const EventIndex event = here.place.event;
    const QString place = line.known() ? lineText(line) : QStringLiteral("event %1").arg(event.value());
    m_byExecution[m_execution].push_back({++m_lastNumber, rank.rank(), expression, frame, event, here.mark,
                                          place, m_scope.serial(), m_scope.serial(), rank.view().past});
    if (here.mark.kind == Mark::Kind::Code) {
        m_targets.noteAssignment(rank.rank(), stopsToRepeat(here.mark) ? m_lastNumber : 0, !rank.view().past);
    }
    const QString why = tr("a variable has been assigned to");
    if (rank.view().past) {
        m_pasts.distrust(why + tr(" in the past"), true);
        return;
    }
    rank.gdb()->console(QStringLiteral("with language c -- set variable *(int*)&stopline_assigned = 1"),
                        [this, why, job = m_scope.serial()](const Result<QString>& result) {
                            if (!result && job == m_scope.serial()) {
                                m_pasts.distrust(why, m_pasts.mustRerun());
                            }
                        });
}

/// A stop inside a call has no checkpoint of its own, so a past process arrives there without the assignment.
void AssignmentLog::repeatInCall(RankId rank, const Target& target) {
    RankProcess* past = m_pasts.process(rank);
    std::vector<Assignment> here;
    for (const Assignment& one : shown()) {
        if (one.event == target.place.event && stopsToRepeat(one.mark) == QJsonArray() &&
            !(one.inPast && one.madeInJob == m_scope.serial())) {
            here.emplace_back(one).event = EventIndex(0);
        }
    }
    // At the end of the call, the checkpoint has the assignment.
    const bool atBegin = target.place.event.value() % 2 == 1;
    if (past != nullptr && !here.empty() && past->link()->status().inHold && atBegin &&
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
    return std::ranges::any_of(shown(),
                               [&](const Assignment& one) { return one.rank == rank && one.event <= event; });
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
        if (!stopsToRepeat(one.mark)) {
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
        if (one.rank == rank->rank() && stopsToRepeat(one.mark)) {
            numbers.push_back(one.number);
            request.append(QJsonObject{{QStringLiteral("number"), one.number},
                                       {QStringLiteral("event"), static_cast<qint64>(one.event.value())},
                                       {QStringLiteral("expression"), one.expression},
                                       {QStringLiteral("frame"), one.frame},
                                       {QStringLiteral("route"), *stopsToRepeat(one.mark)}});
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
