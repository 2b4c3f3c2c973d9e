#include "replay/debugger/session/search/origin/input_search.h"

#include "replay/debugger/session/search/operation/search_operation.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<inputs::Source> originalOf(const SearchOperation& search, inputs::Source source) {
    if (source.kind != inputs::Source::Kind::Text) {
        co_return source;
    }
    const seek::Query query = inputs::LocateRequest{.line = source.text};
    const seek::Answer answer = co_await search.ask(RankId(0), query);
    inputs::Source original = answer.resultOf<inputs::LocateRequest>();
    original.isScaled = source.isScaled;
    co_return original.kind != inputs::Source::Kind::None ? original : source;
}

Task<> searchInput(const SearchOperation& search, OriginChain& chain, OriginChoice last) {
    const OriginLink end = chain.links.last();
    const bool isStored = end.kind >= seek::Link::Kind::Assigned && end.kind <= seek::Link::Kind::Produced;
    if (!isStored && last.query.kind != seek::OriginRequest::Kind::Operand) {
        co_return Unit{};
    }
    inputs::Request request{inputs::Request::Kind::Held, last.query.mark, last.query.cell};
    if (isStored) {
        request = {inputs::Request::Kind::Stored, end.moment, end.cell};
    }
    request.mayBeScaled = mayBeRead(chain);
    const seek::Query query = request;
    const seek::Answer answer = co_await search.ask(end.rank, query);
    const inputs::Source found = answer.resultOf<inputs::Request>();
    if (found.kind == inputs::Source::Kind::None) {
        co_return Unit{};
    }
    const inputs::Source source = co_await originalOf(search, found);
    chain.summary = (source.isScaled ? u"computed from "_s : u"read from "_s) + inputText(source);
    chain.answer.input = source;
    // The other operands are the parser's.
    seek::Computation& computation = chain.answer.computation;
    std::erase_if(computation.operands,
                  [&source](const seek::Operand& one) { return !source.isScaled || !one.real; });
    computation.summary = chain.summary.toStdString();
    computation.gap.clear();
    co_return Unit{};
}

} // namespace stopline::replay
