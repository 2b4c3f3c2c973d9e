#pragma once

#include "replay/debugger/chains/nan_list.h"
#include "replay/debugger/queries/past_query.h"
#include "replay/debugger/session/api/output_log.h"
#include "replay/protocol/experiment_protocol.h"
#include "replay/protocol/input_protocol.h"

#include <QJsonArray>
#include <QObject>

namespace stopline::replay {

/// The searches behind the verbs, for a client that asks many questions in a row. They move no rank, and
/// never re-execute the job. The questions need hold().
class QueryApi : public QObject {
    Q_OBJECT
  public:
    struct Followed {
        OriginChain chain; ///< Its operands have only the names that the seeker knows.
        OriginChoice last; ///< The search for this choice has given the last link.
    };
    struct Writer {
        RankId rank;
        Answered<seek::Spot> statement;
    };

    /// Begins a search, as those of SearchApi do, which lasts until the task ends.
    virtual Status hold(Task<> task) = 0;
    /// While the text is not empty, the searches and the pauses between them count as one operation.
    virtual void setProgress(const QString& text) = 0;
    /// Fails the search under way.
    virtual void abortSearch(const QString& problem) = 0;

    /// Puts one of the `questions` to a rank. The rank's error ends the task.
    template <typename T>
    Task<Answered<T>> answer(RankId rank, PastQuery<T> question) {
        const seek::Answer reply = co_await send(rank, question.query());
        co_return question.read(rank, reply);
    }
    /// Adds the links of one choice to a copy of the chain, as `origin` and `operand` do.
    virtual Task<Followed> follow(OriginChain chain, OriginChoice choice) = 0;
    /// Tests whether the last link has its value from an input, as `origin` does.
    virtual Task<OriginChain> findInput(Followed followed) = 0;
    /// Looks for the line of a message or of a temporary file in the files of rank 0.
    virtual Task<inputs::Source> originalOf(inputs::Source source) = 0;
    /// Searches as `first-nan` does. After a cancel, nans() has the operations so far.
    virtual Task<> findNans() = 0;
    [[nodiscard]] virtual const NanList& nans() const = 0;
    [[nodiscard]] virtual const OutputLog& output() const = 0;
    /// Finds the statement that writes a text into the line with this number, as `goto-output ... in FILE`
    /// does.
    virtual Task<Writer> writerOfLine(QString file, qsizetype number, QString text) = 0;
    /// An experiment that cannot be made has lost outcomes.
    virtual Task<experiment::Trial> test(RankId rank, experiment::Request request) = 0;

    /// Where the rank's live process stands.
    virtual Task<Mark> presentMark(RankId rank) = 0;
    [[nodiscard]] virtual Target targetOf(const seek::Spot& spot) const = 0;
    /// Begins a search that moves the rank.
    virtual Status goTo(RankId rank, const Target& target) = 0;
    /// Calls a function of Stopline's Python package in the rank's gdb.
    virtual Task<QJsonValue> callHelper(RankId rank, FrameId frame, const char* name,
                                        QJsonArray arguments) = 0;

  signals:
    /// The user has asked to cancel.
    void cancelling();
    /// Earlier answers have no places in the new job.
    void jobReplaced();
    /// The session is about to end, so all tasks must be destroyed.
    void closing();

  private:
    /// The transport of answer(). No client sends a query without the type of its result.
    virtual Task<seek::Answer> send(RankId rank, seek::Query query) = 0;
};

} // namespace stopline::replay
