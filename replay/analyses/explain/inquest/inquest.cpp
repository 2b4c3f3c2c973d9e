#include "replay/analyses/explain/inquest/inquest.h"

#include "gdbmi/source/source_file.h"
#include "replay/analyses/comparison/short_list.h"
#include "replay/analyses/explain/plans/plans.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/scan_api.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Step;

QString Inquest::sentence(const QString& text) {
    const QString first = text.section(u' ', 0, 0);
    const bool namesFile =
        first.contains(u'/') || first.chopped(std::min<qsizetype>(first.size(), 1)).contains(u'.');
    return (namesFile ? text : text.left(1).toUpper() + text.mid(1)) +
           (text.endsWith(u'.') ? QString() : u"."_s);
}

void Inquest::setSymptom(explain::Symptom kind, const QString& text) {
    if (!result.hasSymptom()) {
        result.kind = kind;
        result.symptom = text;
    } else if (kind != explain::Symptom::None && kind != result.kind && text != result.symptom &&
               std::ranges::count(result.otherSymptoms, kind, &std::pair<explain::Symptom, QString>::first) ==
                   0) {
        result.otherSymptoms.emplace_back(kind, text);
    }
    announceFacts();
}

void Inquest::addFact(const explain::Fact& fact) {
    result.facts.push_back(fact);
    announceFacts();
}

void Inquest::showFacts() {
    hasFacts = true;
    announceFacts();
}

void Inquest::announceFacts() const {
    if (hasFacts) {
        m_onFact();
    }
}

void Inquest::note(const QString& text) {
    result.notes << sentence(text);
    result.notes.removeDuplicates();
}

void Inquest::noteAbout(const QString& form, const QString& subject) {
    QStringList& subjects = m_subjects[form];
    result.notes.removeOne(sentence(form.arg(compare::shortListText(subjects))));
    if (!subjects.contains(subject)) {
        subjects << subject;
    }
    note(form.arg(compare::shortListText(subjects)));
}

void Inquest::leaveUndecided(const QString& reason) {
    if (m_undecided.isEmpty()) {
        m_undecided = sentence(reason);
    } else {
        note(reason);
    }
}

void Inquest::noteDoubts(RankId rank, const seek::Doubts& doubts) {
    sawThreads = sawThreads || doubts.hasThreads();
    if (const auto texts = doubts.texts(); !texts.empty() && !result.notes.contains(m_doubt)) {
        m_doubt = sentence(u"The steps may not be exact: "_s + rankSentence(rank, texts.front()));
        note(m_doubt);
    }
}

void Inquest::setActivity(const QString& text) {
    m_activity = u"Explain: "_s + text;
    session.queries.setProgress(m_activity);
}

QVector<SourceLocation> Inquest::failedStack() const {
    QVector<SourceLocation> places;
    if (const auto stack = std::ranges::find(result.facts, explain::Fact::Kind::Stack, &explain::Fact::kind);
        stack != result.facts.end()) {
        std::ranges::transform(stack->frames, std::back_inserter(places), &explain::Fact::Frame::location);
    }
    return places;
}

bool Inquest::hasConfirmed() const {
    return hasTestedInput || result.isConfirmed() ||
           std::ranges::any_of(verdicts, &explain::Verdict::isConfirmed);
}

explain::Explanation Inquest::conclude() {
    hasFacts = false; // the end announces the rest
    setSymptom(ending.kind, ending.text);
    for (explain::Verdict& verdict : verdicts) {
        if (!verdict.finding.isEmpty() && !verdict.reachesSymptom) {
            verdict.claim.insert(verdict.finding.size(),
                                 u" No chain or experiment ties this to the symptom."_s);
        }
    }
    std::ranges::stable_partition(verdicts, &explain::Verdict::isConfirmed);
    verdicts.unique([](const explain::Verdict& one, const explain::Verdict& next) {
        return !next.reachesSymptom && next.claim == one.claim;
    });
    if (constexpr std::size_t kMostVerdicts = 4; verdicts.size() > kMostVerdicts) {
        note(u"Only the first %1 of %2 leads are shown"_s.arg(kMostVerdicts).arg(verdicts.size()));
        verdicts.resize(kMostVerdicts);
    }
    listOtherMisuse(*this);
    if (!result.hasSymptom() && result.interruption.isEmpty() && !m_undecided.isEmpty()) {
        result.interruption = m_undecided;
        result.isUndecided = true;
    }
    for (explain::Verdict& verdict : verdicts) {
        verdict.shorten();
        if (constexpr qsizetype kStepsOfFact = 4;
            !verdict.reachesSymptom && !verdict.plot && !result.verdicts.empty()) {
            verdict.steps.resize(std::min(verdict.steps.size(), kStepsOfFact));
        }
        for (Step& step : verdict.steps) {
            step.source = step.source.isEmpty() ? statementAt(step.location) : step.source;
            if (!step.otherLines.empty()) {
                note(otherLinesText(u"The step at "_s + lineText(step.location), step.otherLines));
            }
        }
        if (!verdict.steps.isEmpty()) {
            result.verdicts.push_back(verdict);
        }
    }
    if (fallback && result.verdicts.empty() && (result.hasSymptom() || !result.interruption.isEmpty())) {
        result.facts.push_back(*fallback);
    }
    return result;
}

Task<> Inquest::holdOperation() {
    Future<> released;
    m_release = released.handler();
    session.queries.setProgress(m_activity);
    co_await released;
    co_return Unit{};
}

Task<> Inquest::beginQueries() {
    if (m_release && session.searches.searching()) {
        co_return Unit{};
    }
    m_release = nullptr;
    const Status begun = session.queries.hold(holdOperation());
    co_await begun;
    const Condition hasBegun = [this] { return m_release || !session.searches.searching(); };
    co_await until(hasBegun);
    co_return m_release ? Status(Unit{}) : session.searches.searchResult();
}

void Inquest::endQueries() {
    if (m_release) {
        std::exchange(m_release, nullptr)();
    }
}

Task<> Inquest::within(double share, Task<> task) {
    const QDeadlineTimer limit(qint64(double(deadline.remainingTime()) * share));
    std::optional<Status> status;
    TaskGroup group;
    group.start(std::move(task), [&status](const Status& ended) { status = ended; });
    const Condition isOver = [&] { return status || limit.hasExpired(); };
    co_await until(isOver);
    if (!status) {
        group.cancel();
        status = Status(failure(u"its part of the time budget is used up"_s));
        endQueries(); // the next operation cancels those that are under way
    }
    co_return *status;
}

Task<> Inquest::orNote(Task<> task, QStringView prefix) {
    const Status status = co_await attempt(std::move(task));
    if (!status) {
        note(prefix.toString() + status.error().text);
    }
    co_return Unit{};
}

Task<experiment::Trial> Inquest::test(RankId rank, const experiment::Request& experiment) {
    co_await beginQueries();
    co_return co_await session.queries.test(rank, experiment);
}

Task<> Inquest::command(const Command& begin) {
    endQueries();
    const QString why = session.searches.whyNotSearch();
    const Status begun = why.isEmpty() ? begin() : failure(why);
    co_await begun;
    const Condition isOver = [this] {
        return !session.searches.searching() && !session.origin.reading() && !session.comparison->percent();
    };
    co_await until(isOver);
    session.queries.setProgress(m_activity);
    co_return session.searches.searchResult();
}

Task<> Inquest::until(const Condition& condition) {
    while (!condition()) {
        Future<> later;
        QTimer::singleShot(kPollTime, [done = later.handler()] { done(); });
        co_await later;
    }
    co_return Unit{};
}

Coverage Inquest::history() const {
    std::map<RankId, seek::ScanRange> ranges;
    for (int rank = 0; rank < std::max(session.ranks.rankCount(), timeline().rankCount()); ++rank) {
        ranges.try_emplace(RankId(rank));
    }
    return session.pastValues.scans().coverage(ranges);
}

Step Inquest::stepAt(RankId rank, const seek::Spot& spot, Step::Role role, const QString& text) const {
    Step step{role, rank, EventIndex(spot.event), sourceOfPlace(spot), text};
    if (spot.pc != 0) {
        step.target = session.queries.targetOf(spot);
        step.moment = spot.moment;
    }
    return step;
}

Step Inquest::stepAt(CallRef call, Step::Role role, const QString& text) const {
    const EventIndex event = timeline().call(call).begin;
    return {role, call.rank, event, session.recording.sourceOf(call), text, Target{{event, false}, {}}};
}

Step Inquest::stepAt(const FindingSide& side, Step::Role role) const {
    Step step = side.call && !side.after
                    ? stepAt(*side.call, role, side.action)
                    : Step{.role = role, .rank = side.ranks.value(0, RankId(0)), .text = side.action};
    step.location = {side.source.file, side.source.line, side.source.function, {}};
    step.access = side.sighting.empty() ? std::nullopt : std::optional(side);
    if (side.stack.size() > 1 || side.after) {
        step.setCallers(side.stack);
    }
    return step;
}

bool Inquest::isScript(const SourceLocation& location) {
    return languageOfFile(location.file) == LanguageId::Python;
}

bool Inquest::skipsScript(const SourceLocation& location) {
    if (isScript(location)) {
        note(
            u"Python's branches and values are not followed automatically. In the debugger, `origin` follows a value"_s);
    }
    return isScript(location);
}

QString Inquest::statementAt(const SourceLocation& location) {
    if (isScript(location)) {
        if (!m_scripts.contains(location.file)) {
            m_scripts[location.file] =
                QString::fromStdString(source::readText(location.file.toStdString())).split(u'\n');
        }
        return m_scripts[location.file].value(location.line - 1).trimmed();
    }
    if (!m_sources.contains(location.file)) {
        m_sources.try_emplace(location.file, location.file,
                              QString::fromStdString(source::readText(location.file.toStdString())));
    }
    const parting::SourceText& text = m_sources.at(location.file);
    const auto index = text.statementAt(location.line);
    return index ? text.statements()[*index].text : QString();
}

} // namespace stopline::replay
