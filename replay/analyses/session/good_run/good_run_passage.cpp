#include "replay/analyses/session/good_run/good_run_passage.h"

#include "replay/model/describe/words.h"

#include <QFileInfo>

namespace stopline::replay {

Task<std::optional<FilePassage::Writer>> GoodRunPassage::findWriter(inputs::ReadNumber number) {
    const seek::Query query = number;
    const QString recording = m_comparison.options().reference;
    std::optional<Writer> writer;
    for (int rank = 0; !writer && (rank == 0 || rank < m_good.recording().timeline().rankCount()); ++rank) {
        Task<seek::Answer> asking = m_good.require(recording, RankId(rank), query);
        const seek::Answer answer = co_await asking;
        writer = FilePassage::writerIn(RankId(rank), answer);
    }
    co_return writer;
}

Task<FilePassage::Outcome> GoodRunPassage::extend(Outcome outcome, inputs::Source source) {
    const QString recording = m_comparison.options().reference;
    if (!QFileInfo(recording).isFile()) {
        co_return outcome;
    }
    OriginChain& chain = outcome.chain;
    Task<std::optional<Writer>> finding = findWriter(source.number);
    const Result<std::optional<Writer>> found = co_await attempt(std::move(finding));
    if (!found) {
        chain.notes
            << tr("the good run was not searched for a write of that file: %1").arg(found.error().text);
    }
    if (!found || !found.value()) {
        co_return outcome;
    }
    const Writer& writer = *found.value();
    const qsizetype first = chain.links.size();
    const std::optional<OriginChoice> number = FilePassage::addWrite(chain, source, writer);
    outcome.lastQuery.reset();
    if (number) {
        Future<Result<OriginChain>> followed;
        m_good.startAlone(recording, *number);
        m_good.whenReady(followed.handler());
        const Result<OriginChain> good = co_await followed;
        co_await nextTurn();
        if (good) {
            chain.links << good.value().links;
            chain.notes << good.value().notes;
            chain.summary = good.value().summary;
        } else {
            chain.notes << tr("the number is not followed in the good run: %1").arg(good.error().text);
        }
    }
    for (qsizetype i = first; i < chain.links.size(); ++i) {
        chain.links[i].target.reset();
        chain.links[i].what.prepend(tr("in the good run, "));
    }
    if (number) {
        chain.notes
            << tr("`good chain rank %1` lists the operands of the last link, and `good operand` goes on")
                   .arg(rankText(m_good.rank()));
    }
    co_return outcome;
}

} // namespace stopline::replay
