#pragma once

#include "replay/debugger/chains/nan_list.h"
#include "replay/debugger/session/api/evaluated_value.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

struct PointerTarget;

/// Follows a value from rank to rank to the statement that computed it. The commands begin a search, as those
/// of SearchApi do. SessionEvents::originChanged() announces changes of the chain.
class OriginApi : public Interface {
  public:
    using TargetHandler = std::function<void(const PointerTarget&)>;

    /// Evaluates in the rank's selected frame. It extends the chain if the rank stands at its last link.
    virtual Status start(RankId rank, const QString& expression) = 0;
    /// Starts a chain at an element of a message. Several senders are listed as contributions.
    virtual Status startAtSent(const std::vector<Sender>& senders, const Scalar& scalar,
                               const GoodRun& good) = 0;
    /// Starts a chain at a call that differs from that of a good run.
    virtual Status startAtCall(const Sender& call, const GoodRun& good) = 0;
    /// Starts a chain with any query.
    virtual Status startWith(const OriginChoice& choice) = 0;
    /// Repeats the search for the last link, if its rank has given no answer.
    virtual Status resume() = 0;
    /// Starts a chain at an operation that has made a NaN or an infinity.
    virtual Status findNan(NanList::Request request) = 0;
    /// Like findNan(), for an entry of nans().
    virtual Status visitNan(qsizetype operation) = 0;
    /// Without an index, it follows the likely choice. With `repeats`, it goes on for as long as there is a
    /// likely one.
    virtual Status follow(std::optional<qsizetype> choice, bool repeats = false) = 0;
    /// Lists the operands of another term of the last link's sum, from 1.
    virtual Status showTerm(quint64 term) = 0;
    virtual Status visit(qsizetype link) = 0;
    /// The operands of a link at which a search has ended; none for a link that only passes the value on.
    [[nodiscard]] virtual QVector<OriginChoice> operandsOf(qsizetype link) const = 0;
    /// Drops the links after this one, so that follow() takes one of its operands. No rank moves.
    virtual Status returnTo(qsizetype link) = 0;
    virtual void clear() = 0;
    /// Finds the block to which a pointer, an array or a container leads. It moves no rank and keeps the
    /// chain. The handler is called before a search that succeeds ends.
    virtual Status findTarget(RankId rank, const QString& expression, const TargetHandler& handler) = 0;

    [[nodiscard]] virtual const OriginChain& chain() const = 0;
    [[nodiscard]] virtual const NanList& nans() const = 0;
    /// The link that a rank was last taken to.
    [[nodiscard]] virtual std::optional<qsizetype> current() const = 0;
    /// Returns true if the operands of the last link are still being read, or the next search is about to
    /// begin.
    [[nodiscard]] virtual bool reading() const = 0;
    /// For an expression whose evaluation has failed with `plain`: makes its calls in a copy of the rank.
    virtual Task<QString> evaluateCalls(RankId rank, QString expression, Error plain) = 0;
    /// The finder returns the path of a source file that has moved, or an empty one.
    virtual void setSourceFinder(std::function<QString(const QString&)> finder) = 0;
};

/// The result of `plain`, which evaluates the expression. If that fails, the result of
/// OriginApi::evaluateCalls().
Task<EvaluatedValue> withCalls(OriginApi& origin, RankId rank, QString expression,
                               Task<EvaluatedValue> plain);

} // namespace stopline::replay
