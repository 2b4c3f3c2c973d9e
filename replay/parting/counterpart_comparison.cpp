#include "replay/parting/counterpart_comparison.h"

#include "replay/reverse/good_operands.h"

#include <filesystem>

namespace stopline::parting {

using namespace Qt::StringLiterals;

namespace {

class CounterpartLinks {
  public:
    CounterpartLinks(RunPair& runs, const Both<replay::OriginChain>& chains)
        : m_runs(runs), m_chains(chains), m_result(chains.bad) {}

    replay::OriginChain compare(const std::function<bool(double, double)>& differs) {
        if (last(Run::Bad).kind == Kind::Received || last(Run::Good).kind == Kind::Received) {
            m_result.notes << u"contributions to a reduction are not compared between these runs"_s;
            return m_result;
        }
        m_result.compared = true;
        m_result.differing = m_result.copiedChoice();
        if (m_result.differing) {
            m_result.links.last().kind = Kind::Copied;
            m_result.choices[*m_result.differing].good = {.value = {}, .stays = true};
            return m_result;
        }
        m_runs.chooseRanks({m_chains.bad.links.last().rank, m_chains.good.links.last().rank});
        const bool sameStatement = isOneStatement();
        if (sameStatement) {
            replay::pairByArray(m_result, m_chains.good, differs);
        }
        const replay::OriginLink& theirs = m_chains.good.links.last();
        if (m_result.links.last().value == theirs.value) {
            addSummary(u"the good run has the same value here"_s);
            return m_result;
        }
        addSummary(u"the good run has %1 from %2 on rank %3"_s.arg(theirs.value, theirs.placeText(),
                                                                   QString::number(theirs.rank.value())));
        if (const replay::OriginLink* packed = packingOfValue();
            packed != nullptr && !goodValueHasTravelled()) {
            // The sender's value may also have been wrong before, so the chain can go on.
            blame(
                *packed,
                u"this value goes through a message only in the bad run; check which element is sent, when, "
                u"and where it is stored"_s,
                false);
        } else if (!sameStatement) {
            blame(last(Run::Bad), u"the runs have stored this value from different statements"_s, false);
        } else if (!m_result.differing) {
            blameStatement();
        }
        return m_result;
    }

  private:
    using Kind = seek::Link::Kind;

    [[nodiscard]] const replay::OriginLink& last(Run run) const { return m_chains[run].links.last(); }
    [[nodiscard]] static seek::SourceFrame frameOf(const replay::OriginLink& link) {
        return {std::filesystem::path(link.location.file.toStdString()).lexically_normal(),
                link.location.line, link.location.function.toStdString()};
    }
    [[nodiscard]] bool isOneStatement() const {
        return last(Run::Bad).kind == last(Run::Good).kind &&
               m_runs.sources().correspond(frameOf(last(Run::Bad)), frameOf(last(Run::Good)));
    }

    void addSummary(const QString& text) {
        m_result.summary += (m_result.summary.isEmpty() ? QString() : u"; "_s) + text;
    }

    /// The copy into the send buffer, or else the send. Null if the bad run's value has not been sent.
    [[nodiscard]] const replay::OriginLink* packingOfValue() const {
        const QVector<replay::OriginLink>& links = m_chains.bad.links;
        for (qsizetype i = links.size() - 2; i >= 0 && links[i].kind <= Kind::Copied; --i) {
            if (links[i].kind == Kind::Sent) {
                return &links[links[i + 1].kind == Kind::Copied ? i + 1 : i];
            }
        }
        return nullptr;
    }

    [[nodiscard]] bool goodValueHasTravelled() const {
        const auto hasValue = [this](const replay::OriginLink& one) {
            return one.value == last(Run::Good).value;
        };
        const QVector<replay::OriginLink>& links = m_chains.good.links;
        return std::any_of(links.rbegin(), std::find_if_not(links.rbegin(), links.rend(), hasValue),
                           [](const replay::OriginLink& one) { return one.kind == Kind::Sent; });
    }

    /// An integer such as a local size differs in any case, so its own origin would lead away from the fault.
    void blameStatement() {
        QStringList integers;
        bool isComplete = m_result.listsAll && m_chains.good.listsAll;
        for (const replay::OriginChoice& choice : std::as_const(m_result.choices)) {
            isComplete = isComplete && (choice.isIndex || choice.good);
            if (!choice.isIndex && choice.good && !choice.good->value.isEmpty()) {
                integers << choice.scalar.expression;
            }
        }
        blame(last(Run::Bad),
              integers.isEmpty()
                  ? u"this statement has another result on equal inputs"_s
                  : u"this statement depends on the layout through %1"_s.arg(integers.join(u", ")),
              isComplete && integers.isEmpty());
    }

    void blame(const replay::OriginLink& link, const QString& reason, bool certain) {
        const auto sourceOf = [this](Run run, const replay::OriginLink& one) {
            const seek::SourceFrame frame = frameOf(one);
            return replay::FaultVerdict::Source{one.location,
                                                m_runs.sources().at(run, frame.file, frame.line).text[run]};
        };
        // A value that was never set has no function of its own.
        m_result.verdict = {(link.location.known() ? link : last(Run::Good)).location.function, reason,
                            sourceOf(Run::Bad, link), sourceOf(Run::Good, last(Run::Good)), certain};
    }

    RunPair& m_runs;
    const Both<replay::OriginChain>& m_chains;
    replay::OriginChain m_result;
};

} // namespace

replay::OriginChain compareCounterparts(RunPair& runs, const Both<replay::OriginChain>& chains,
                                        const std::function<bool(double, double)>& differs) {
    return CounterpartLinks(runs, chains).compare(differs);
}

} // namespace stopline::parting
