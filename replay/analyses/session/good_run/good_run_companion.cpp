#include "replay/analyses/session/good_run/good_run_companion.h"

#include "replay/debugger/chains/good_operands.h"

namespace stopline::replay {

GoodRunCompanion::GoodRunCompanion(const RankTable& ranks, SearchOperation& search, OriginCommands& origin,
                                   GoodChain::SessionFactory sessions)
    : m_search(search), m_origin(origin), m_good(std::move(sessions)), m_comparison(ranks, m_good) {
    m_origin.setCompanion(this);
}

GoodRunCompanion::~GoodRunCompanion() {
    m_origin.setCompanion(nullptr);
}

void GoodRunCompanion::begin(const GoodRun& good, const SourceFinder& findSource) {
    m_run = good;
    m_comparison.begin(good, findSource);
    m_test.begin(good, {});
}

void GoodRunCompanion::follow(const OriginChoice& choice) {
    m_comparison.cancel();
    if (OriginChoice theirs = choice; choice.goodSender) {
        theirs.rank = choice.goodSender->rank;
        theirs.query.sent = choice.goodSender->element;
        m_good.start(m_run.recording, theirs);
    } else if (choice.good && choice.good->query && m_good.active()) {
        theirs.rank = m_good.rank();
        theirs.query = *choice.good->query;
        m_good.start(m_run.recording, theirs);
    } else if (choice.good && m_good.active()) {
        if (!choice.good->stays) {
            m_good.follow(choice.good->choice);
        }
    } else {
        m_good.stop();
    }
}

void GoodRunCompanion::showTerm(quint64 term) {
    m_comparison.cancel();
    if (m_good.active()) {
        m_good.showTerm(term);
    }
}

void GoodRunCompanion::stop() {
    m_comparison.cancel();
    m_good.stop();
}

void GoodRunCompanion::close() {
    m_comparison.cancel();
    m_good.close();
}

Future<Result<OriginChain>> GoodRunCompanion::awaitGoodRun() {
    m_search.setSeriesProgress(tr("%1: following the value in the good run").arg(verbName(Verb::Origin)));
    Future<Result<OriginChain>> good;
    m_good.whenReady(good.handler());
    return good;
}

Task<> GoodRunCompanion::compareStop(OriginChain& chain, seek::Mark stop, EventIndex call,
                                     EventIndex goodCall) {
    m_good.prepare(m_run.recording, chain.links.last().rank);
    const Result<OriginChain> good = co_await awaitGoodRun();
    if (good) {
        chain = co_await m_comparison.compareStop(chain, stop, call, goodCall);
    } else {
        chain.notes << tr("the good run cannot be replayed: %1").arg(good.error().text);
    }
    co_return Unit{};
}

Task<ChainCompanion::Comparison> GoodRunCompanion::compare(OriginChain& chain,
                                                           std::optional<OriginChoice> choice) {
    Result<OriginChain> good = co_await awaitGoodRun();
    // Runs of different layouts copy a value at different places.
    // In a steady state, the good run's updates only look like copies.
    const auto isSameUpdate = [&chain](const OriginChain& theirs) {
        return !chain.copiedChoice() && theirs.links.last().placeText() == chain.links.last().placeText();
    };
    while (good && !m_run.sameLayout && good.value().copiedChoice() && !isSameUpdate(good.value())) {
        m_good.follow(*good.value().copiedChoice());
        good = co_await awaitGoodRun();
    }
    if (!good) {
        chain.notes << tr("the operands of link %1 are not compared with the good run: %2")
                           .arg(chain.links.size())
                           .arg(good.error().text);
        co_return Comparison{.hasFailed = true};
    }
    const quint64 term = chain.term == 0 ? termToCompare(chain, good.value()) : 0;
    if (term != 0) {
        co_return Comparison{.termFirst = term};
    }
    chain = co_await m_comparison.compare(chain, good.value());
    if (choice) {
        chain = co_await m_test.chooseOperand(chain, good.value(), *choice);
        m_test.addLink(chain, good.value(), *choice);
    }
    chain = co_await m_test.judge(chain, good.value());
    co_return Comparison{};
}

quint64 GoodRunCompanion::termToCompare(const OriginChain& own, const OriginChain& good) const {
    // A series of updates ends at an MPI call, which one of the layouts may not need.
    if (!m_run.sameLayout && own.partialSums.empty() != good.partialSums.empty()) {
        return seek::kLastUpdate;
    }
    // The largest terms of two runs need not be the same ones.
    const bool hasTerms = !endInOtherFunctions(own, good) && (m_run.sameLayout || !good.partialSums.empty());
    return hasTerms ? firstDifferingTerm(own, good, m_run.differs) : 0;
}

} // namespace stopline::replay
