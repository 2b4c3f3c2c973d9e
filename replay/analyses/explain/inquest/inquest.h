#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/analyses/explain/explain_request.h"
#include "replay/analyses/explain/inquest/analysis_questions.h"
#include "replay/analyses/explain/inquest/ending.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/analyses/session/api/good_replays.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/api/query_api.h"
#include "replay/debugger/session/api/run_api.h"
#include "replay/model/describe/words.h"
#include "replay/model/source_versions/source_versions.h"
#include "replay/model/timeline/background_tasks.h"

#include <QDeadlineTimer>
#include <QRegularExpression>
#include <QTimer>

#include <future>
#include <list>

namespace stopline::replay {

class DependenceGraph;
class JobInputs;
struct Trail;

using Command = std::function<Status()>;
using Blame = explain::Verdict::Blame;
using explain::isSameLine;

/// Returns the location of a seek::Spot or a seek::SourceFrame.
template <typename Place>
[[nodiscard]] SourceLocation sourceOfPlace(const Place& place) {
    return {QString::fromStdString(place.file), place.line, QString::fromStdString(place.function), {}};
}

/// One run of the plans: what they have found so far, and their access to the searches. Results count as soon
/// as they are added, since a plan can be cancelled at any wait. Explainer owns it while the search runs.
class Inquest {
  public:
    using Condition = std::function<bool()>;
    static constexpr std::chrono::milliseconds kPollTime{5};

    Inquest(const Implementations& all, ExplainRequest asked, std::function<void()> onFact)
        : session(all), request(std::move(asked)), deadline(request.budget),
          goodRun(all.comparison->newGoodReplays()), m_onFact(std::move(onFact)) {}

    const Implementations& session;
    const ExplainRequest request;
    const QDeadlineTimer deadline;
    const std::unique_ptr<GoodReplays> goodRun;
    std::vector<Finding> findings; ///< The findings as they were at the start.
    explain::Explanation result;   ///< It gets its verdicts in conclude().
    std::list<explain::Verdict> verdicts;
    Ending ending;           ///< It is the symptom if no plan finds another.
    QString failedAllocator; ///< The function of the heap inside which the rank has failed.
    /// The values of the symptom, such as a wrong number or the operands of a failed test.
    QVector<OriginChoice> symptomValues;
    std::shared_ptr<DependenceGraph> graph;
    std::shared_ptr<const NanList> firstNans;         ///< See findFirstNans().
    std::shared_ptr<JobInputs> inputs;                ///< See JobInputs::of().
    std::vector<std::shared_ptr<const Trail>> trails; ///< The last link of each search, with its operands.
    /// The lead for a difference, if only the input has changed.
    std::optional<explain::Verdict> changedInput;
    /// The moments by request; see momentOf().
    std::map<std::pair<RankId, std::string>, seek::Mark> branchMoments;
    std::optional<explain::Fact> fallback; ///< A cheap result for an answer without steps.
    bool hasEqualInput = false; ///< It is true if its files and arguments are those of the good run.
    bool hasNamedInputs = false;
    bool isRestoringRanks = false; ///< The first ranks of a long history come with a new job.
    bool allowsSecondJobs = true;
    bool hasFacts = false; ///< Once it is true, front ends show the facts.
    bool hasSoughtNans = false;
    bool hasShownFirstNan = false;
    bool sawThreads = false;
    /// It is true if second jobs have shown that only a changed input brings the symptom.
    bool hasTestedInput = false;
    /// It is true if the first lead is an error by itself, which other unset values can only follow from.
    bool keepsFirstLead = false;

    /// The first symptom is explained. Those of other kinds are listed.
    void setSymptom(explain::Symptom kind, const QString& text);
    void addFact(const explain::Fact& fact);
    void showFacts();
    /// `commands` show it in the debugger. The reference stays valid.
    explain::Verdict& addLead(const QString& claim, const QStringList& commands, Blame blame = Blame::None) {
        return verdicts.emplace_back(explain::Verdict{.claim = claim, .blame = blame, .commands = commands});
    }
    /// Adds a tested cause in the input. It precedes the verdicts of the plans, which show how it takes
    /// effect.
    explain::Verdict& addFirstVerdict(const explain::Verdict& verdict) {
        return result.verdicts.emplace_back(verdict);
    }
    /// Notes that a search for `subject` has found nothing in this part of the run.
    void ruleOut(const QString& subject, const Coverage& coverage) {
        result.exclusions.push_back({subject, coverage});
    }
    void note(const QString& text);
    /// Makes one note for all calls with this `form`, whose %1 lists their subjects.
    void noteAbout(const QString& form, const QString& subject);
    /// Unless a symptom is found, the answer is "could not decide". Further reasons become notes.
    void leaveUndecided(const QString& reason);
    [[nodiscard]] bool isUndecided() const { return !m_undecided.isEmpty(); }
    /// Adds a fact with steps, which no chain ties to the symptom.
    explain::Verdict& addObservation(const QString& text, const QStringList& commands) {
        return verdicts.emplace_back(
            explain::Verdict{.claim = text, .reachesSymptom = false, .commands = commands});
    }
    void noteDoubts(RankId rank, const seek::Doubts& doubts);
    void setActivity(const QString& text);
    /// Returns the frames of the failed rank, innermost first. The result is empty if there are none.
    [[nodiscard]] QVector<SourceLocation> failedStack() const;
    [[nodiscard]] bool hasConfirmed() const;
    [[nodiscard]] explain::Explanation conclude();
    [[nodiscard]] static QString sentence(const QString& text);

    /// Queries share one search operation, which keeps other commands out. It ends before a command().
    Task<> beginQueries();
    void endQueries();
    /// It fails after this share of the remaining budget.
    Task<> within(double share, Task<> task);
    /// The task's error becomes a note after this prefix, and the plan goes on.
    Task<> orNote(Task<> task, QStringView prefix = {});
    /// Puts one of the `questions` to a rank, and notes the doubts about the examined run. The rank's error
    /// ends the task.
    template <typename T>
    Task<T> ask(RankId rank, PastQuery<T> question, parting::Run run = parting::Run::Bad) {
        co_await beginQueries();
        Task<Answered<T>> asking = run == parting::Run::Good
                                       ? askGoodRun(rank, std::move(question))
                                       : session.queries.answer(rank, std::move(question));
        Answered<T> answer = co_await asking;
        if (run == parting::Run::Bad) {
            noteDoubts(rank, answer.doubts);
        }
        co_return Result<T>(std::move(answer.value));
    }
    /// An experiment that cannot be made has lost outcomes.
    Task<experiment::Trial> test(RankId rank, const experiment::Request& experiment);
    /// Begins a command of the session's interfaces, and waits for it. It fails if that would re-execute the
    /// job.
    Task<> command(const Command& begin);
    static Task<> until(const Condition& condition);
    /// Runs slow work outside the window's thread. The work must own its data, since the wait can be
    /// cancelled.
    template <typename T>
    static Task<T> inBackground(std::function<T()> work) {
        const auto task = std::make_shared<std::packaged_task<T()>>(std::move(work));
        std::future<T> result = task->get_future();
        BackgroundTasks::ofProgram().start([task] { (*task)(); });
        const Condition isReady = [&result] {
            return result.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
        };
        co_await until(isReady);
        co_return result.get();
    }

    /// Lines without a rank are the launcher's, except in a flight recording.
    [[nodiscard]] bool isProgramOutput(const OutputLog::Printed& line) const {
        return line.rank.value() >= 0 || session.run.isRestored();
    }
    [[nodiscard]] const Timeline& timeline() const { return session.recording.timeline(); }
    /// Returns how much of the whole run a replay can reach.
    [[nodiscard]] Coverage history() const;
    [[nodiscard]] explain::Step stepAt(RankId rank, const seek::Spot& spot, explain::Step::Role role,
                                       const QString& text) const;
    [[nodiscard]] explain::Step stepAt(CallRef call, explain::Step::Role role, const QString& text) const;
    [[nodiscard]] explain::Step stepAt(const FindingSide& side, explain::Step::Role role) const;
    /// The result is empty if the file cannot be read.
    [[nodiscard]] QString statementAt(const SourceLocation& location);
    [[nodiscard]] static bool isScript(const SourceLocation& location);
    /// Returns true for a line of Python, about which it adds a note.
    bool skipsScript(const SourceLocation& location);

  private:
    template <typename T>
    Task<Answered<T>> askGoodRun(RankId rank, PastQuery<T> question) {
        const seek::Answer reply = co_await goodRun->ask(rank, question.query());
        co_return question.read(rank, reply);
    }
    Task<> holdOperation();
    void announceFacts() const;

    std::function<void()> m_onFact;
    QString m_activity;
    QString m_undecided;
    QString m_doubt;                           ///< The note on the first doubt.
    std::map<QString, QStringList> m_subjects; ///< The subjects of merged notes, by the form of the note.
    std::function<void()> m_release;
    std::map<QString, parting::SourceText> m_sources;
    QHash<QString, QStringList> m_scripts; ///< The lines of Python files.
};

} // namespace stopline::replay
