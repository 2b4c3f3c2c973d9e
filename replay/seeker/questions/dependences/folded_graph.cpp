#include "replay/seeker/questions/dependences/folded_graph.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/probe/walk.h"

namespace stopline::dependences {

FoldedGraph::FoldedGraph(SiteTable& sites, std::size_t seeds) : m_sites(sites), m_best(seeds) {
    m_graph.statements.resize(seeds);
}

seek::Mark FoldedGraph::momentOf(const Execution& execution) const {
    return (execution.thread != 0 ? seek::inThread(execution.segment, execution.thread)
                                  : seek::Mark{execution.segment})
        .then(seek::Trigger::code(m_sites[execution.site].site.instruction.address), execution.visit);
}

seek::Spot FoldedGraph::spotOf(const Execution& execution) const {
    if (execution.site == SiteTable::kNone) {
        return {};
    }
    const Address code = m_sites[execution.site].site.instruction.address;
    const debuginfo::CodeLine line = m_sites.image().files().lineAt(code).value_or(debuginfo::CodeLine());
    return {momentOf(execution), execution.event, code, line.file, line.line, line.function};
}

Place FoldedGraph::placeOf(const Read& read) const {
    return {momentOf(read.execution), read.at, read.size, read.want.realWords != 0};
}

std::uint32_t FoldedGraph::statementOf(const Execution& execution) {
    std::uint32_t& number = m_sites[execution.site].statement;
    if (number == SiteTable::kNone) {
        const seek::Spot spot = spotOf(execution);
        number = m_numbers.try_emplace({spot.file, spot.line}, std::uint32_t(m_best.size())).first->second;
        STOPLINE_ASSERT(number < Want::kMostStatements, "a want can name each statement");
        if (number == m_best.size()) {
            m_graph.statements.push_back({spot});
            m_best.emplace_back();
        }
    }
    return number;
}

Want FoldedGraph::pass(const Execution& execution, Want want) {
    const std::uint32_t number = statementOf(execution);
    if (want.reader == number) {
        return want;
    }
    want.nearness -= want.nearness > 0 ? 1 : 0;
    if (Want& best = m_best[number].first; want.path().isBetterThan(best.path())) {
        best = want;
        Statement& statement = m_graph.statements[number];
        statement.path = want.path();
        statement.spot = spotOf(execution);
    }
    want.reader = number;
    return want;
}

void FoldedGraph::noteRead(const Execution& execution, Address at, std::uint64_t size, Want want,
                           const User& user) {
    constexpr std::uint32_t kRareReads = 64;
    std::uint64_t element = 4;
    if (want.realWords != 0) {
        element = want.realWords * 4UL;
    } else if (size <= 8) {
        element = size;
    }
    for (Address one = at; one + element <= at + size; one += element) {
        Read& slot = slotOf(one);
        const bool isSame = slot.want && slot.at == one;
        if (isSame ? slot.want < want : !slot.want || !slot.isRare) {
            slot = {one,       want, std::uint8_t(element), ++m_sites[execution.site].reads < kRareReads,
                    execution, user};
        }
    }
}

User FoldedGraph::noteStore(Address at, Want writer) {
    Read& read = slotOf(at);
    if (!read.want || read.at != at) {
        return {};
    }
    if (writer && writer.reader != read.want.reader && m_best[writer.reader].second < writer) {
        m_best[writer.reader].second = writer;
        m_graph.statements[writer.reader].stored = placeOf(read);
    }
    read.want = {};
    return read.user;
}

void FoldedGraph::addSources(Source::Why why, Address at, std::uint64_t size) {
    constexpr int kMostExamples = 2;
    for (Address one = at; one < at + size;) {
        Read& read = slotOf(one);
        const bool isKnown = read.want && read.at == one;
        if (isKnown && ++m_examples[{why, read.execution.site, read.user.site}] <= kMostExamples) {
            m_graph.sources.push_back({why, placeOf(read), read.want.path(), spotOf(read.user)});
        }
        read.want = isKnown ? Want() : read.want;
        one += isKnown ? read.size : 1;
    }
}

void FoldedGraph::addOverflow(const Execution& execution, const flow::Part& result, Want want) {
    if (++m_examples[{Source::Why::Abnormal, SiteTable::kNone, execution.site}] == 1) {
        const seek::Mark after =
            momentOf(execution).then(seek::Trigger::code(m_sites[execution.site].site.instruction.next));
        m_graph.sources.push_back({Source::Why::Abnormal, {after, result.at, result.size}, want.path()});
    }
}

} // namespace stopline::dependences
