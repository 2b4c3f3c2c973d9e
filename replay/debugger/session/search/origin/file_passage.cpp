#include "replay/debugger/session/search/origin/file_passage.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/debugger/session/search/origin/input_search.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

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
        if (!writer && !m_continuation) {
            break;
        }
        if (!writer) {
            Task<Outcome> passing = m_continuation(outcome, *source);
            co_return co_await passing;
        }
        const std::optional<OriginChoice> number = addWrite(outcome.chain, *source, *writer);
        outcome.chain.links.last().target = m_search.targetOf(writer->writes.statement, StopWhy::Step);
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
    return Writer{.rank = rank, .doubts = answer.doubts, .writes = *writes};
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

std::optional<OriginChoice> FilePassage::addWrite(OriginChain& chain, const inputs::Source& source,
                                                  const Writer& writer) {
    OriginLink& read = chain.links.last();
    read.what = std::exchange(chain.summary, {});
    const std::optional<seek::Operand>& written = writer.writes.number;
    Scalar number{.expression = tr("the written number"), .kind = chain.kind, .cell = read.cell};
    if (written) {
        number.cell = written->cell;
    }
    if (written && source.number.isText) {
        number.kind = written->real ? QStringLiteral("real") : QStringLiteral("signed");
    }
    OriginLink write = OriginLink::from(
        writer.rank, {seek::Link::Kind::Copied, writer.writes.statement, number.cell.bytes}, number);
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
    chain.addDoubts(writer.rank, writer.doubts);
    if (!written) {
        chain.notes
            << tr("the number was not found among the values that link %1 formats; name one with `origin`")
                   .arg(chain.links.size());
        return std::nullopt;
    }
    return OriginChoice{.rank = writer.rank,
                        .scalar = number,
                        .query = {seek::OriginRequest::Kind::Operand, written->moment, number.cell}};
}

} // namespace stopline::replay
