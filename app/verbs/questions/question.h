#pragma once

#include "app/dispatch/context.h"
#include "app/verbs/questions/question_line.h"
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/scan_api.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/question_protocol.h"

namespace stopline::app {

using RankRanges = std::map<RankId, seek::ScanRange>;

/// Returns the ranks of a question, each with the part of its past.
Task<RankRanges> rangesOf(Context& c, const QuestionLine& line, const QString& defaultRanks = {});

/// Waits while a scan is under way, and shows its progress. Cancelling the command cancels it.
Task<> awaitScan(Context& c, std::function<bool()> isOver);

/// Does the same for a task of ScanApi, which ends with the command.
template <typename T>
Task<Result<T>> awaitScanTask(Context& c, Task<T> task) {
    std::optional<Result<T>> result;
    TaskGroup scan;
    c.start(scan, std::move(task), result);
    const std::function<bool()> isOver = [&result] { return result.has_value(); };
    co_await awaitScan(c, isOver);
    co_return Result<Result<T>>(std::move(*result));
}

/// Asks the ranks, and collects the notes and rows of the reply. It lives within one command, whose context
/// must outlive it.
class Question {
  public:
    /// The reply states how much of these ranges was examined.
    explicit Question(Context& c, RankRanges ranges = {}) : m_context(c), m_ranges(std::move(ranges)) {}

    /// Replaces the ranges that the constructor was given.
    void setRanges(RankRanges ranges) { m_ranges = std::move(ranges); }
    void add(RankId rank, seek::Query query, replay::ScanApi::End end = replay::ScanApi::End::Present);
    /// Returns the answers to the added queries. The error of a rank becomes a note, unless no rank answers.
    template <typename Data>
    Task<std::map<RankId, Data>> ask() {
        const std::map<RankId, wire::Box> encoded = co_await askForData();
        std::map<RankId, Data> answers;
        for (const auto& [rank, box] : encoded) {
            std::optional<Data> data = box.template as<Data>();
            if (!data) {
                co_return failure(QStringLiteral("a rank sent an answer that cannot be read"));
            }
            answers[rank] = *std::move(data);
        }
        co_return std::move(answers);
    }

    /// Adds a place for `goto-visit`. Returns its number.
    qint64 addRow(RankId rank, const seek::Spot& spot, const QString& value = {});
    void note(const QString& text) { m_notes << text; }
    /// Returns the wording of a negative answer of one rank.
    [[nodiscard]] QString negative(RankId rank, const QString& claim);
    /// Does the same for all ranks that were asked.
    [[nodiscard]] QString negative(const QString& claim);
    /// Prints the notes, and hands the rows to the session.
    void finish();

    /// Returns the source line without its indentation. It is empty if the file cannot be read.
    [[nodiscard]] QString sourceOf(const seek::Spot& spot) const;
    /// Returns a text such as "n = 3, x = 0.5".
    [[nodiscard]] QString textOf(const std::vector<seek::NamedValue>& values) const;

  private:
    Task<std::map<RankId, wire::Box>> askForData();

    [[nodiscard]] replay::Coverage coverage() const;

    Context& m_context;
    RankRanges m_ranges;
    std::map<RankId, QString> m_errors;
    bool m_hasWordedGaps = false;
    std::vector<replay::ScanApi::Job> m_jobs;
    bool m_hasAnswers = false;
    QStringList m_notes;
    replay::PastValues m_rows;
};

[[nodiscard]] replay::SourceLocation locationOfSpot(const seek::Spot& spot);
/// The object has the member "value" or "error".
[[nodiscard]] QJsonObject valueJson(const seek::VisitValue& value);
[[nodiscard]] QJsonArray namedValuesJson(const std::vector<seek::NamedValue>& values);
/// Returns a text such as "once", "3 times".
[[nodiscard]] QString timesText(std::uint64_t count);

} // namespace stopline::app
