#pragma once

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/search_api.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/reverse/output_moments.h"
#include "replay/debugger/session/search/reverse/reverse_commands.h"
#include "replay/debugger/session/search/reverse/written_lines.h"
#include "replay/debugger/session/search/trust/replay_verifier.h"

namespace stopline::replay {

/// Implements SearchApi by forwarding to the parts that search. SearchSystem owns it.
class SearchService final : public SearchApi {
  public:
    SearchService(const RankTable& ranks, SearchOperation& search, ReverseCommands& reverse,
                  OutputMoments& output, ReplayVerifier& verifier)
        : m_ranks(ranks), m_search(search), m_reverse(reverse), m_output(output), m_verifier(verifier) {}

    CommandRefusal refusalOfSearch() const override { return m_search.refusal(); }
    bool searching() const override { return m_search.active(); }
    const Status& searchResult() const override { return m_search.result(); }
    Status revive() override { return m_search.begin(Verb::Replay, finishedTask(Destinations())); }
    QString whyNotReverse(Verb verb) const override { return m_reverse.whyNot(verb); }
    Status reverse(Verb verb) override { return m_reverse.run(verb); }
    QVector<qint64> findOutput(const QVector<RankId>& ranks, const QString& text) const override {
        return m_output.find(ranks, text);
    }
    Coverage coverageOfOutput() const override { return m_output.coverage(); }
    Status goToOutput(qint64 line) override { return m_output.goTo(line); }
    Status goToWritten(const QVector<RankId>& ranks, const QString& file, const QString& text,
                       int nth) override {
        return m_output.goToWritten(ranks, {file, text, nth});
    }
    Status goToSpot(RankId rank, const seek::Spot& spot) override {
        const Destinations there{{rank, m_search.targetOf(spot, StopWhy::Step)}};
        return m_search.begin(Verb::Go, finishedTask(there));
    }
    QString whyNotVerify() const override { return m_verifier.whyNot(); }
    Task<std::vector<verify::Verdict>> verify(RankId rank, bool wholeHistory) override {
        return fromCallback<std::vector<verify::Verdict>>(
            [=, this](const auto& done) { m_verifier.verify(rank, wholeHistory, done); });
    }
    void stopVerifying() override { m_verifier.cancel(); }
    bool hasSeeker(RankId rank) const override { return m_ranks.live(rank) != nullptr; }
    [[nodiscard]] bool seekerIsBusy(RankId rank) const override {
        return hasSeeker(rank) && m_ranks.live(rank)->seeker().isBusy();
    }
    Task<seek::Answer> askSeeker(RankId rank, const seek::Query& query, const PartHandler& onPart) override {
        return fromCallback<seek::Answer>([=, this](const ResultHandler<seek::Answer>& done) {
            m_ranks.live(rank)->seeker().ask(query, [onPart, done](const seek::Answer& answer) {
                if (!answer.partial) {
                    done(answer);
                } else if (onPart) {
                    onPart(answer);
                }
            });
        });
    }

  private:
    const RankTable& m_ranks;
    SearchOperation& m_search;
    ReverseCommands& m_reverse;
    OutputMoments& m_output;
    ReplayVerifier& m_verifier;
};

} // namespace stopline::replay
