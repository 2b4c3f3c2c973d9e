#include "replay/debugger/session/search/origin/file_passage.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/comparison_api.h"
#include "replay/debugger/session/search/good_run/good_chain.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/origin/input_search.h"
#include "replay/model/describe/words.h"

#include <QFileInfo>

namespace stopline::replay {

void FilePassage::useGoodRun(const ComparisonApi& comparison, GoodChain& good) {
    m_comparison = &comparison;
    m_good = &good;
}

Task<FilePassage::Outcome> FilePassage::extend(Task<Outcome> search) {
    constexpr int kMostFiles = 100; // equal data of two ranks can lead in a circle
    Outcome outcome = co_await search;
    for (int files = 0; files < kMostFiles; ++files) {
        const std::optional<inputs::Source> source = inputOf(outcome.chain);
        if (outcome.chain.compares || !source || source->isScaled || source->number.bytes.empty()) {
            break;
        }
        std::optional<Writer> writer;
        // The times of a file say nothing about the run that a recording has.
        if (source->number.isMadeByJob || m_search.replaysAlone()) {
            Task<std::optional<Writer>> finding = findInThisRun(outcome.chain.links.last(), source->number);
            writer = co_await finding;
        }
        if (!writer) {
            Task<Outcome> passing = passIntoGoodRun(outcome, *source);
            co_return co_await passing;
        }
        const std::optional<OriginChoice> number = addWrite(outcome.chain, *source, *writer);
        outcome.chain.links.last().target = m_search.targetOf(writer->answer.spot, StopWhy::Step);
        outcome.lastQuery.reset();
        if (number) {
            Task<Outcome> extension = m_extension.extend(outcome.chain, *number);
            outcome = co_await extension;
        }
    }
    co_return outcome;
}

std::optional<FilePassage::Writer> FilePassage::writerIn(RankId rank, const seek::Answer& answer) {
    const auto writes = answer.result.as<experiment::LineWrites>();
    if (!answer.error.empty() || !writes || writes->count == 0 || !writes->hasContext) {
        return std::nullopt;
    }
    return Writer{.rank = rank, .answer = answer, .writes = *writes};
}

Task<std::optional<FilePassage::Writer>> FilePassage::findInThisRun(OriginLink read,
                                                                    inputs::ReadNumber number) const {
    std::map<RankId, Future<seek::Answer>> asked;
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        number.until = live->rank() == read.rank ? read.moment : seek::Mark();
        const seek::Query query = number;
        asked.emplace(live->rank(), m_search.ask(live->rank(), query));
    }
    std::optional<Writer> best;
    std::uint64_t count = 0;
    for (auto& [rank, future] : asked) {
        const seek::Answer answer = co_await future;
        if (const std::optional<Writer> writer = writerIn(rank, answer)) {
            count += writer->writes.count;
            best = !best || rank == read.rank ? writer : best;
            best->writes.count = count;
        }
    }
    co_return best;
}

Task<std::optional<FilePassage::Writer>> FilePassage::findInGoodRun(inputs::ReadNumber number) {
    const seek::Query query = number;
    const QString recording = m_comparison->options().reference;
    std::optional<Writer> writer;
    for (int rank = 0; !writer && (rank == 0 || rank < m_good->recording().timeline().rankCount()); ++rank) {
        Task<seek::Answer> asking = m_good->require(recording, RankId(rank), query);
        const seek::Answer answer = co_await asking;
        writer = writerIn(RankId(rank), answer);
    }
    co_return writer;
}

std::optional<OriginChoice> FilePassage::addWrite(OriginChain& chain, const inputs::Source& source,
                                                  const Writer& writer) {
    OriginLink& read = chain.links.last();
    read.what = std::exchange(chain.summary, {});
    const std::vector<seek::Operand>& numbers = writer.answer.computation.operands;
    Scalar number{.expression = tr("the written number"), .kind = chain.kind, .cell = read.cell};
    if (!numbers.empty()) {
        number.cell = numbers.front().cell;
    }
    if (!numbers.empty() && source.number.isText) {
        number.kind = numbers.front().real ? QStringLiteral("real") : QStringLiteral("signed");
    }
    OriginLink write = OriginLink::from(
        writer.rank, {seek::Link::Kind::Copied, writer.answer.spot, number.cell.bytes}, number);
    write.what = tr("written to %1").arg(QString::fromStdString(source.file));
    chain.links << write;
    chain.choices.clear();
    chain.answer = {};
    if (writer.writes.count > 1) {
        chain.notes
            << tr("link %1 is one of %2 writes of the same data, so another may have written the number")
                   .arg(chain.links.size())
                   .arg(writer.writes.count);
    }
    chain.addDoubts(writer.rank, writer.answer.doubts);
    if (numbers.empty()) {
        chain.notes
            << tr("the number was not found among the values that link %1 formats; name one with `origin`")
                   .arg(chain.links.size());
        return std::nullopt;
    }
    return OriginChoice{.rank = writer.rank,
                        .scalar = number,
                        .query = {seek::OriginRequest::Kind::Operand, numbers.front().moment, number.cell}};
}

Task<FilePassage::Outcome> FilePassage::passIntoGoodRun(Outcome outcome, inputs::Source source) {
    const QString recording = m_comparison != nullptr ? m_comparison->options().reference : QString();
    if (!QFileInfo(recording).isFile()) {
        co_return outcome;
    }
    OriginChain& chain = outcome.chain;
    Task<std::optional<Writer>> finding = findInGoodRun(source.number);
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
    const std::optional<OriginChoice> number = addWrite(chain, source, writer);
    outcome.lastQuery.reset();
    if (number) {
        Future<Result<OriginChain>> followed;
        m_good->startAlone(recording, *number);
        m_good->whenReady(followed.handler());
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
                   .arg(rankText(m_good->rank()));
    }
    co_return outcome;
}

} // namespace stopline::replay
