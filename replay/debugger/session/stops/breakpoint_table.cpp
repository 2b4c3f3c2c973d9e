#include "replay/debugger/session/stops/breakpoint_table.h"

#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/gathered_signals.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/language/source_expressions.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/code_owner.h"

#include <QDir>
#include <QFileInfo>
#include <QObject>
#include <QPointer>

#include <algorithm>
#include <utility>

namespace stopline::replay {

namespace {

/// A place that gdb does not know yet is no reason to refuse: what is left is one that it cannot read, or the
/// condition.
QString refusalRemedy(const QString& error, bool conditional) {
    if (error.contains(QStringLiteral("symbol table"))) {
        return QStringLiteral("Compile the program with -g.");
    }
    if (error.contains(QStringLiteral("Python"))) {
        return {}; // the error has its own
    }
    const bool place =
        error.contains(QStringLiteral("linespec")) || error.contains(QStringLiteral("Junk at end"));
    return conditional && !place ? QStringLiteral("Check the condition. It is evaluated in the scope of the "
                                                  "breakpoint.")
                                 : QStringLiteral("Check the location: FILE:LINE or a function.");
}

QString whyAssigns(const BreakpointSpec& spec) {
    const bool isWatch = spec.kind == BreakpointKind::Watch;
    const QString file = isWatch ? QString() : spec.location.section(u':', 0, -2);
    for (QString why : {whyAssignsAt(file, spec.condition), whyMessageAssignsAt(file, spec.message),
                        whyAssignsAt(file, isWatch ? spec.location : QString())}) {
        if (!why.isEmpty()) {
            return why;
        }
    }
    return {};
}

constexpr std::size_t kLogEntries = 100'000;

void deleteFromGdb(RankProcess* rank, const QVector<int>& numbers, std::function<void()> done) {
    const Countdown deleted(std::move(done));
    for (const int number : numbers) {
        deleted.begin();
        rank->gdb()->deleteBreakpoint(number, [deleted](const Status&) { deleted(); });
    }
    deleted();
}

} // namespace

const BreakpointTable::Copy& BreakpointTable::BreakpointState::on(RankId rank) const {
    static const Copy none;
    const auto copy = job->copies.find(rank);
    return copy == job->copies.end() ? none : copy->second;
}

bool BreakpointTable::BreakpointState::isSet() const {
    return std::any_of(job->copies.begin(), job->copies.end(),
                       [](const auto& copy) { return !copy.second.numbers.isEmpty(); });
}

bool BreakpointTable::BreakpointState::wantedOn(RankId rank) const {
    return shown.enabled && shown.appliesTo(rank) && !spent.contains(rank);
}

bool BreakpointTable::BreakpointState::fits(const RankProcess* rank) const {
    const bool isAddress = shown.kind == BreakpointKind::Watch ? shown.location.contains(u"0x")
                                                               : shown.location.trimmed().startsWith(u'*');
    return wantedOn(rank->rank()) && (!isAddress || build == rank->view().build);
}

bool BreakpointTable::BreakpointState::stopped(const RankProcess* rank) const {
    const QVector<int>& numbers = on(rank->rank()).numbers;
    return std::any_of(numbers.begin(), numbers.end(),
                       [rank](int number) { return rank->lastStop().breakpoints.contains(number); });
}

namespace {

/// 0 unless it was set at FILE:LINE of a compiled language.
int writtenLine(const BreakpointSpec& spec) {
    const bool isAtLine = spec.kind == BreakpointKind::Line || spec.kind == BreakpointKind::Log;
    return isAtLine && spec.location.contains(u':') && !spec.location.contains(u".py:")
               ? spec.location.section(u':', -1).toInt()
               : 0;
}

QString pendingBreakpointAdvice(const QString& location, RankProcess& rank) {
    if (languageOfFile(location.section(u':', 0, 0)) == LanguageId::Python) {
        return QStringLiteral("No Python file of that name was found. The breakpoint takes effect if one "
                              "is imported later.");
    }
    if (runsPython(*rank.gdb()) && !location.contains(u':')) {
        return QStringLiteral(
            "The breakpoint takes effect if a module or library defines that function later.");
    }
    return QStringLiteral("The breakpoint takes effect if a library with that code is loaded later. "
                          "Otherwise check the name and the line, and that the file is compiled with -g.");
}

} // namespace

BreakpointTable::BreakpointTable(Core& core)
    : m_events(core.events), m_gathered(core.gathered), m_ranks(core.ranks), m_rewind(core.rewind),
      m_notices(core.notices), m_launch(core.launch), m_scope(core.job), m_job(core.job) {
    QObject::connect(&core.job, &JobScope::begun, [this] { beginJob(); });
}

QString BreakpointTable::whyNot(const BreakpointSpec& spec) const {
    if (spec.location.trimmed().startsWith(u'-')) { // gdb would take it for an option
        return QObject::tr("a place is FILE:LINE, a function or *ADDRESS.");
    }
    if (spec.kind == BreakpointKind::Mpi && mpiEntries(spec).isEmpty()) {
        return QObject::tr("no traced MPI function has this name and these arguments. Name a function such "
                           "as MPI_Send, or send, recv or message.");
    }
    if (QString why = whyAssigns(spec); !why.isEmpty()) {
        return why;
    }
    // How many ranks a launcher's own command line gives is known only when they are there.
    const bool told =
        !m_ranks.alive() && m_launch.next().command.isEmpty() && !m_launch.next().program.isEmpty();
    const int count = told ? m_launch.next().ranks : m_ranks.count();
    for (const RankId rank : spec.ranks) {
        if (count > 0 && (rank.value() < 0 || rank.value() >= count)) {
            return count == 1
                       ? QObject::tr("there is no rank %1; the job has only rank 0.").arg(rankText(rank))
                       : QObject::tr("there is no rank %1; the job has %2 ranks, 0 to %3.")
                             .arg(rankText(rank))
                             .arg(count)
                             .arg(count - 1);
        }
    }
    return {};
}

int BreakpointTable::add(const BreakpointSpec& spec, const std::map<RankId, FrameId>& frames) {
    if (const QString why = whyNot(spec); !why.isEmpty()) {
        m_notices.say(Severity::Warning,
                      QObject::tr("There can be no breakpoint at %1: %2").arg(spec.location, why));
        return 0;
    }
    UserBreakpoint& shown = m_breakpoints.emplace_back(m_scope).shown;
    static_cast<BreakpointSpec&>(shown) = spec;
    const int id = shown.id = m_nextBreakpoint++;
    const LaunchSpec& launch = m_launch.next();
    const QDir folder(launch.workingDirectory);
    if (const QFileInfo file(folder, spec.location.section(u':', 0, -2));
        writtenLine(spec) > 0 && file.isFile()) {
        m_breakpoints.back().anchor.emplace(file.absoluteFilePath(), writtenLine(spec));
    }
    for (const QString& word : launch.command + QStringList(launch.program)) {
        if (const QFileInfo file(folder, word); file.isFile() && file.isExecutable()) {
            m_breakpoints.back().binaries << file.absoluteFilePath();
        }
    }
    for (const RankProcess* rank : m_ranks.processes()) {
        if (rank->view().build != 0 && shown.appliesTo(rank->rank())) {
            m_breakpoints.back().build = rank->view().build;
        }
    }
    if (spec.ranks.size() == 1) {
        shown.onlyRank = spec.ranks.first();
    }
    if (!m_rewind.moving()) { // else they are set on arrival
        for (RankProcess* rank : m_ranks.processes()) {
            insertWhileStopped(id, rank, frames.contains(rank->rank()) ? frames.at(rank->rank()) : FrameId());
        }
    }
    emit m_events.breakpointsChanged();
    return id;
}

void BreakpointTable::remove(int id) {
    setEnabled(id, false);
    auto& all = m_breakpoints;
    all.erase(
        std::remove_if(all.begin(), all.end(), [id](const BreakpointState& b) { return b.shown.id == id; }),
        all.end());
    emit m_events.breakpointsChanged();
}

void BreakpointTable::setEnabled(int id, bool enabled) {
    BreakpointState* state = find(id);
    if (state == nullptr || state->shown.enabled == enabled) {
        return;
    }
    state->shown.enabled = enabled;
    auto copies = std::exchange(state->job->copies, {});
    for (RankProcess* rank : m_rewind.moving() ? std::vector<RankProcess*>() : m_ranks.processes()) {
        if (enabled) {
            insertWhileStopped(id, rank);
        } else if (const QVector<int> numbers = copies[rank->rank()].numbers; !numbers.isEmpty()) {
            rank->whileStopped(
                [rank, numbers](const std::function<void()>& done) { deleteFromGdb(rank, numbers, done); });
        }
    }
    emit m_events.breakpointsChanged();
}

void BreakpointTable::amend(int id, const std::function<void(BreakpointState&)>& change) {
    if (BreakpointState* state = find(id)) {
        const bool enabled = state->shown.enabled;
        setEnabled(id, false);
        change(*state);
        setEnabled(id, enabled);
        emit m_events.breakpointsChanged();
    }
}

void BreakpointTable::setCondition(int id, const QString& condition) {
    const BreakpointState* known = find(id);
    if (known == nullptr) {
        return;
    }
    BreakpointSpec wanted = known->shown;
    wanted.condition = condition;
    if (const QString why = whyAssigns(wanted); !why.isEmpty()) {
        m_notices.say(Severity::Warning, why, QObject::tr("The breakpoint is unchanged."));
        return;
    }
    amend(id, [&](BreakpointState& state) { state.shown.condition = condition; });
}

void BreakpointTable::setIgnore(int id, int count) {
    amend(id, [count](BreakpointState& state) {
        state.shown.ignore = count;
        state.hit.clear();
        state.job->ignored.clear();
    });
}

QVector<int> BreakpointTable::hitBy(RankId rank) const {
    const RankProcess* process = m_ranks.current(rank);
    QVector<int> ids;
    for (const BreakpointState& state : m_breakpoints) {
        if (process != nullptr && process->stopped() && state.stopped(process)) {
            ids << state.shown.id;
        }
    }
    return ids;
}

QVector<UserBreakpoint> BreakpointTable::list() const {
    QVector<UserBreakpoint> all;
    for (const BreakpointState& state : m_breakpoints) {
        if (isSpent(state)) {
            continue;
        }
        all.push_back(state.shown);
        QVector<RankId> ranks;
        for (const auto& [rank, copy] : state.job->copies) {
            if (!copy.refused.isEmpty()) {
                ranks << rank;
            }
        }
        if (!ranks.isEmpty()) {
            const QString why = state.on(ranks.first()).refused;
            all.back().refused =
                !state.isSet() ? why : QStringLiteral("%1 (%2)").arg(why, rankListText(ranks));
        }
    }
    return all;
}

bool BreakpointTable::settled(int id) const {
    const auto state = std::find_if(m_breakpoints.begin(), m_breakpoints.end(),
                                    [id](const BreakpointState& one) { return one.shown.id == id; });
    if (state == m_breakpoints.end() || !state->shown.enabled || m_rewind.moving()) {
        return true; // on a journey they are set on arrival
    }
    const auto all = m_ranks.processes();
    return std::all_of(all.begin(), all.end(), [state](const RankProcess* rank) {
        const bool answered =
            state->job->copies.contains(rank->rank()) && state->on(rank->rank()).request == 0;
        // A rank that has not joined gets its breakpoints then, before it goes on.
        const bool live = rank->attached() && !rank->ended() && rank->view().phase != RankPhase::Failed;
        return !state->fits(rank) || !live || answered;
    });
}

void BreakpointTable::followEdits() {
    bool moved = false;
    for (BreakpointState& state : m_breakpoints) {
        const auto hasEdit = [&state](const QString& binary) {
            return QFileInfo(binary).lastModified() >= QFileInfo(state.anchor->file()).lastModified();
        };
        if (!state.anchor || std::ranges::none_of(state.binaries, hasEdit)) {
            continue;
        }
        UserBreakpoint& shown = state.shown;
        if (const int line = state.anchor->follow(); line != writtenLine(shown)) {
            shown.location = shown.location.section(u':', 0, -2) + u':' + QString::number(line);
            shown.line = line;
            moved = true;
            m_notices.say(
                Severity::Info,
                QObject::tr("Breakpoint %1 has followed its statement to line %2.").arg(shown.id).arg(line));
        }
    }
    if (moved) {
        emit m_events.breakpointsChanged();
    }
}

void BreakpointTable::beginJob() {
    dropSpent();
    if (m_rewind.moving()) {
        return;
    }
    followEdits();
    for (BreakpointState& state : m_breakpoints) {
        state.watched.clear();
        state.watchedElsewhere.clear();
        state.hit.clear();
        state.spent.clear();
        state.shown.pending = state.shown.pending || state.shown.kind == BreakpointKind::Watch;
    }
}

void BreakpointTable::applyTo(RankProcess* rank, std::function<void()> done) {
    const Countdown one(std::move(done));
    for (BreakpointState& state : m_breakpoints) {
        one.begin();
        insert(state, rank, one);
    }
    one();
}

void BreakpointTable::clearFrom(RankProcess* rank, std::function<void()> done) {
    const Countdown one(std::move(done));
    for (BreakpointState& state : m_breakpoints) {
        if (const auto copy = state.job->copies.extract(rank->rank())) {
            one.begin();
            deleteFromGdb(rank, copy.mapped().numbers, one);
        }
    }
    one();
}

void BreakpointTable::leaveProcess(RankId rank, RankProcess* previous) {
    if (previous != nullptr && !previous->ended()) {
        clearFrom(previous, [] {});
    }
    const auto buildOf = [](const RankProcess* process) {
        return process != nullptr ? process->view().build : 0;
    };
    for (BreakpointState& state : m_breakpoints) {
        state.job->copies.erase(rank);
        if (const int build = buildOf(m_ranks.current(rank)); build != buildOf(previous)) {
            state.watchedElsewhere[{rank, buildOf(previous)}] =
                std::exchange(state.watched[rank], state.watchedElsewhere[{rank, build}]);
        }
    }
}

bool BreakpointTable::holdsAtStart(RankProcess* rank) {
    const bool refuses =
        std::any_of(m_breakpoints.begin(), m_breakpoints.end(), [rank](const BreakpointState& state) {
            return state.shown.enabled && !state.on(rank->rank()).refused.isEmpty();
        });
    if (refuses && !m_job->heldAtStart) {
        m_job->heldAtStart = true;
        m_notices.say(Severity::Warning,
                      QStringLiteral("The job is held at its start, as a breakpoint could not be set."),
                      QStringLiteral("Correct or remove the breakpoint, then Continue."));
        for (RankProcess* other : m_ranks.processes()) {
            if (other != rank && other->view().phase == RankPhase::Running) {
                other->pause(); // let go before this one was asked
            }
        }
    }
    return m_job->heldAtStart;
}

void BreakpointTable::warnOfMissingRanks() {
    for (const BreakpointState& state : m_breakpoints) {
        if (!state.shown.ranks.isEmpty() && state.shown.ranks.last().value() >= m_ranks.count()) {
            m_notices.say(Severity::Warning,
                          QStringLiteral("The breakpoint at %1 is for rank %2; the job has ranks 0 to %3.")
                              .arg(state.shown.location)
                              .arg(rankText(state.shown.ranks.last()))
                              .arg(m_ranks.count() - 1));
        }
    }
}

void BreakpointTable::onConditionFailed(RankProcess* rank, int number, const QString& why) {
    const QString remedy = QStringLiteral(
        "Change the condition, for example to one that first tests what it needs, or remove it.");
    if (number == 0 && m_notices.firstTime(QStringLiteral("condition ") + why)) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("Rank %1 stops, as a condition cannot be evaluated: %2")
                          .arg(rankText(rank->rank()), why),
                      remedy);
    }
    for (const BreakpointState& state : m_breakpoints) {
        if (!state.on(rank->rank()).numbers.contains(number)) {
            continue;
        }
        const QString what = QStringLiteral("%1 if %2").arg(state.shown.location, state.shown.condition);
        if (m_notices.firstTime(QStringLiteral("condition ") + what + why)) {
            m_notices.say(
                Severity::Warning,
                QStringLiteral(
                    "Rank %1 stops at the breakpoint at %2, as its condition cannot be evaluated: %3")
                    .arg(rankText(rank->rank()))
                    .arg(what, why),
                remedy);
        }
    }
}

void BreakpointTable::onStopped(RankProcess* rank) {
    if (m_rewind.moving()) {
        return;
    }
    const mi::StopEvent& stop = rank->lastStop();
    bool changed = false;
    for (BreakpointState& state : m_breakpoints) {
        UserBreakpoint& shown = state.shown;
        if (!state.stopped(rank)) {
            if (shown.kind == BreakpointKind::Watch) {
                insert(state, rank, [] {});
            }
            continue;
        }
        const bool outOfScope = stop.cause == mi::StopCause::WatchpointScope;
        if (outOfScope) {
            rank->setDetail(QStringLiteral("%1 went out of scope").arg(shown.location));
        } else if (shown.kind == BreakpointKind::Watch) {
            rank->setDetail(
                QStringLiteral("%1 changed from %2 to %3").arg(shown.location, stop.oldValue, stop.newValue));
        } else if (shown.kind == BreakpointKind::Mpi) {
            rank->setDetail(stop.frame.function.mid(stop.frame.function.startsWith(u'P') ? 1 : 0));
        } else if (shown.kind == BreakpointKind::Throw) {
            rank->setDetail(QStringLiteral("C++ throw"));
        }
        changed = true;
        shown.hits += outOfScope ? 0 : 1;
        state.hit.insert(rank->rank());
        if (shown.temporary || outOfScope) {
            state.spent.insert(rank->rank());
            deleteFromGdb(rank, state.on(rank->rank()).numbers,
                          [] {}); // the numbers still identify this stop
            state.watched.erase(rank->rank());
        }
    }
    if (changed) {
        m_gathered.send(GatheredSignals::Signal::BreakpointsChanged);
    }
}

void BreakpointTable::onLogged(RankId rank, int id, const mi::LoggedMessage& message) {
    m_job->log.emplace_back(rank, message);
    if (m_job->log.size() > kLogEntries) {
        m_job->log.pop_front();
    }
    QString text = message.text;
    for (const mi::LoggedMessage::Doubt& doubt : message.doubts) {
        text += QStringLiteral("\n    %1: %2").arg(doubt.expression, doubt.reason);
    }
    // Shown with the output, but not stored with it: a replay compares the stored output.
    emit m_events.outputAdded(rank, 1, "log: " + text.toUtf8() + '\n');
    if (BreakpointState* state = find(id)) {
        ++state->shown.hits;
        state->hit.insert(rank);
        m_gathered.send(GatheredSignals::Signal::BreakpointsChanged);
    }
}

void BreakpointTable::onIgnored(RankId rank, int id, int count) {
    if (BreakpointState* state = find(id)) {
        state->job->ignored[rank] += count;
    }
}

void BreakpointTable::onSlow(RankId rank, int number, int hitsPerSecond, const QString& reason) {
    for (const BreakpointState& state : m_breakpoints) {
        if (state.on(rank).numbers.contains(number) &&
            m_notices.firstTime(QStringLiteral("slow %1 %2").arg(state.shown.id).arg(reason))) {
            m_notices.say(
                Severity::Info,
                QStringLiteral("The breakpoint at %1 slows rank %2 to %3 hits per second. gdb has to "
                               "check each hit, because %4.")
                    .arg(state.shown.location, rankText(rank), QString::number(hitsPerSecond), reason));
        }
    }
}

std::map<int, int> BreakpointTable::hitCounts() const {
    std::map<int, int> hits;
    for (const BreakpointState& state : m_breakpoints) {
        hits[state.shown.id] = state.shown.hits;
    }
    return hits;
}

void BreakpointTable::setHitCounts(const std::map<int, int>& hits) {
    dropSpent();
    for (BreakpointState& state : m_breakpoints) {
        const auto it = hits.find(state.shown.id);
        state.shown.hits = it == hits.end() ? 0 : it->second;
        if (state.shown.hits == 0) {
            state.hit.clear();
            state.spent.clear();
        }
    }
    emit m_events.breakpointsChanged();
}

QString BreakpointTable::conditionHit(RankProcess* rank) const {
    QString condition;
    for (const BreakpointState& state : m_breakpoints) {
        if (state.shown.kind != BreakpointKind::Line || !state.stopped(rank)) {
            continue;
        }
        if (state.shown.condition.isEmpty()) {
            return {};
        }
        condition = state.shown.condition;
    }
    return condition;
}

bool BreakpointTable::skipsHits(const RankProcess* rank) const {
    return std::ranges::any_of(m_breakpoints, [rank](const BreakpointState& state) {
        const UserBreakpoint& shown = state.shown;
        return state.stopped(rank) && shown.kind != BreakpointKind::Mpi &&
               (shown.ignore > 0 || shown.kind == BreakpointKind::Watch ||
                (shown.kind == BreakpointKind::Throw && !shown.condition.isEmpty()));
    });
}

bool BreakpointTable::allVisitsWereStops(RankProcess* rank) const {
    return !skipsHits(rank) && std::ranges::any_of(m_breakpoints, [rank](const BreakpointState& state) {
        const auto since = state.on(rank->rank()).since;
        return state.stopped(rank) && (!since || *since < rank->view().place.event);
    });
}

std::vector<BreakpointTable::Inserted> BreakpointTable::insertedIn(const RankProcess* rank) const {
    const RankId id = rank->rank();
    std::vector<Inserted> all;
    for (const BreakpointState& state : m_breakpoints) {
        // A watched local waits while the rank is in a function that it has called.
        const bool waits = state.wantedOn(id) && state.watched.contains(id) && state.watched.at(id).bytes > 0;
        if (const Copy& copy = state.on(id); waits || !copy.numbers.isEmpty()) {
            const bool misses = state.shown.ignore > 0 ||
                                (state.job->late.contains(id) && copy.since >= rank->view().place.event);
            all.push_back({state.shown, copy.numbers,
                           state.watched.contains(id) ? state.watched.at(id) : WatchedMemory(),
                           state.stopped(rank), misses, state.spent.contains(id)});
        }
    }
    return all;
}

bool BreakpointTable::isSpent(const BreakpointState& state) const {
    return !state.spent.empty() &&
           std::ssize(state.spent) ==
               (state.shown.ranks.isEmpty() ? m_ranks.count() : state.shown.ranks.size());
}

void BreakpointTable::dropSpent() {
    std::erase_if(m_breakpoints, [this](const BreakpointState& state) { return isSpent(state); });
}

BreakpointTable::BreakpointState* BreakpointTable::find(int id) {
    const auto it = std::find_if(m_breakpoints.begin(), m_breakpoints.end(),
                                 [id](const BreakpointState& b) { return b.shown.id == id; });
    return it == m_breakpoints.end() ? nullptr : &*it;
}

void BreakpointTable::insert(BreakpointState& state, RankProcess* rank, const std::function<void()>& done,
                             std::optional<FrameId> frame) {
    const RankId id = rank->rank();
    if (!state.fits(rank) || !state.on(id).numbers.isEmpty() || state.on(id).request != 0) {
        done();
        return;
    }
    InsertRequest request{state.shown.id, state.shown, frame.value_or(FrameId()), state.watched[id]};
    request.live = rank->view().past && rank->view().build == 0 ? m_ranks.live(id) : nullptr;
    if (m_rewind.state() != RewindControl::State::Idle) {
        state.job->ignored.erase(id);
    }
    request.spec.ignore =
        state.hit.contains(id) ? 0 : std::max(0, request.spec.ignore - state.job->ignored[id]);
    for (BreakpointState& other : m_breakpoints) {
        request.freeRegisters -= other.on(id).numbers.isEmpty() ? 0 : other.watched[id].registers;
    }
    const int serial = state.job->copies[id].request = ++m_requests;
    const bool mayWait = state.shown.kind == BreakpointKind::Watch && !frame;
    // The process owns its gdb, so it exists whenever gdb answers.
    insertUserBreakpoint(
        rank, request,
        [this, breakpoint = request.id, rank, serial, mayWait, done](const Result<Insertion>& made) {
            BreakpointState* now = find(breakpoint);
            if (now == nullptr || now->on(rank->rank()).request != serial) { // withdrawn meanwhile
                deleteFromGdb(rank, made ? made.value().numbers : QVector<int>(), done);
                return;
            }
            now->job->copies[rank->rank()] = {};
            if (made) {
                onInserted(*now, rank, made.value());
            } else if (!mayWait && made.error().code != ErrorCode::GdbDied &&
                       made.error().code != ErrorCode::Cancelled) {
                onRefused(*now, rank, made.error().text);
            }
            m_gathered.send(GatheredSignals::Signal::BreakpointsChanged);
            done();
        });
}

void BreakpointTable::onInserted(BreakpointState& state, RankProcess* rank, const Insertion& made) {
    UserBreakpoint& shown = state.shown;
    // The program may have been rebuilt since the last job: the first rank says where it is in this one.
    const bool first = !state.isSet();
    Copy& copy = state.job->copies[rank->rank()];
    copy.numbers = made.numbers;
    state.watched[rank->rank()] = made.memory;
    if (first && writtenLine(shown) > 0) {
        for (const mi::Library& library : rank->libraries()) {
            if (ownerOfModule(library.path) == CodeOwner::User && !state.binaries.contains(library.path)) {
                state.binaries << library.path;
            }
        }
    }
    if (!rank->link()->status().atGate) {
        copy.since = std::max(rank->view().place.event, rank->link()->status().event);
    }
    if (!made.doubt.isEmpty() && m_notices.firstTime(made.doubt.first())) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("The breakpoint at %1 can miss stops: %2.")
                          .arg(shown.location, made.doubt.first()),
                      made.doubt.last());
    }
    if (made.first.pending) {
        shown.pending = shown.pending || first;
        const bool isNew = m_notices.firstTime(QStringLiteral("pending ") + shown.location);
        if (isNew && languageOfFile(shown.location.section(u':', 0, 0)) == LanguageId::Python &&
            !runsPython(*rank->gdb())) {
            m_notices.say(
                Severity::Warning,
                QStringLiteral("The breakpoint at %1 will not stop this program.").arg(shown.location),
                QStringLiteral("Python breakpoints need a script that python3 runs. In a program that is "
                               "linked with libpython, set one before it starts."));
        } else if (isNew) {
            m_notices.say(Severity::Warning,
                          QStringLiteral("There is no code at %1 yet.").arg(shown.location),
                          pendingBreakpointAdvice(shown.location, *rank));
        }
    } else if (first || shown.pending) {
        shown.pending = false;
        shown.file = made.first.fullName.isEmpty() ? made.first.file : made.first.fullName;
        shown.line = made.first.line;
        if (const int written = writtenLine(shown);
            written > 0 && shown.line > 0 && shown.line != written &&
            m_notices.firstTime(QStringLiteral("moved %1 %2").arg(shown.location).arg(shown.line))) {
            m_notices.say(Severity::Warning,
                          QObject::tr("Line %1 has no code, so breakpoint %2 stops at line %3.")
                              .arg(written)
                              .arg(shown.id)
                              .arg(shown.line));
        }
        if (!state.anchor && writtenLine(shown) > 0) {
            state.anchor.emplace(shown.file, writtenLine(shown));
        }
    }
}

void BreakpointTable::onRefused(BreakpointState& state, RankProcess* rank, const QString& why) {
    const UserBreakpoint& shown = state.shown;
    state.job->copies[rank->rank()].refused = why;
    const QString what = shown.condition.isEmpty()
                             ? shown.location
                             : QStringLiteral("%1 if %2").arg(shown.location, shown.condition);
    if (rank->ended() || !m_notices.firstTime(what + why)) {
        return;
    }
    if (shown.kind == BreakpointKind::Watch) {
        m_notices.say(Severity::Warning, QStringLiteral("Cannot watch %1: %2").arg(what, why));
    } else {
        m_notices.say(Severity::Warning,
                      QStringLiteral("The breakpoint at %1 could not be set: %2").arg(what, why),
                      refusalRemedy(why, !shown.condition.isEmpty()));
    }
}

void BreakpointTable::insertWhileStopped(int id, RankProcess* rank, FrameId frame) {
    if (rank->view().phase == RankPhase::Running) {
        find(id)->job->late.insert(rank->rank());
    }
    rank->whileStopped([this, id, rank, frame](const std::function<void()>& done) {
        if (BreakpointState* state = find(id)) {
            insert(*state, rank, done, frame);
        } else {
            done();
        }
    });
}

} // namespace stopline::replay
