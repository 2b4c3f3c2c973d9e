#include "replay/session/search/input_search.h"

#include "replay/causes/chains/python_operands.h"
#include "replay/causes/explanation/explanation.h"
#include "replay/session/search/search_operation.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

bool mayBeRead(const OriginChain& chain) {
    using seek::Operand;
    const std::vector<Operand>& operands = chain.answer.computation.operands;
    const seek::Link::Kind kind = chain.links.last().kind;
    if (chain.kind == u"pointer" || chain.kind == u"text" || chain.kind == kPythonObject ||
        kind < seek::Link::Kind::Assigned || kind > seek::Link::Kind::Computed) {
        return false;
    }
    const std::string& function = chain.answer.links.back().by;
    const bool readsNothing =
        function.starts_with("MPI_") || function == "calloc" || function.find("memset") != std::string::npos;
    return (kind == seek::Link::Kind::Produced && !readsNothing &&
            std::ranges::none_of(operands, &Operand::real)) ||
           std::ranges::any_of(operands, [](const Operand& one) { return one.cell.bytes.size() == 1; });
}

Task<inputs::Source> originalOf(const SearchOperation& search, inputs::Source source) {
    if (source.kind != inputs::Source::Kind::Text) {
        co_return source;
    }
    const seek::Query query = inputs::Request{.kind = inputs::Request::Kind::Locate, .text = source.text};
    const seek::Answer answer = co_await search.ask(RankId(0), query);
    inputs::Source original = answer.result.as<inputs::Source>().value_or(inputs::Source());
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
    const inputs::Source found = answer.result.as<inputs::Source>().value_or(inputs::Source());
    if (found.kind == inputs::Source::Kind::None) {
        co_return Unit{};
    }
    const inputs::Source source = co_await originalOf(search, found);
    chain.summary = (source.isScaled ? u"computed from "_s : u"read from "_s) + inputText(source);
    chain.answer.result = wire::Box::of(source);
    // The other operands are the parser's.
    seek::Computation& computation = chain.answer.computation;
    std::erase_if(computation.operands,
                  [&source](const seek::Operand& one) { return !source.isScaled || !one.real; });
    computation.summary = chain.summary.toStdString();
    computation.gap.clear();
    co_return Unit{};
}

std::optional<inputs::Source> inputOf(const OriginChain& chain) {
    return chain.answer.result.as<inputs::Source>();
}

QString inputText(const inputs::Source& source) {
    using Kind = inputs::Source::Kind;
    constexpr qsizetype kWidth = 100;
    const QString file = QString::fromStdString(source.file);
    const QString position = QString::number(source.position);
    const QString text = explain::elided(QString::fromStdString(source.text), kWidth);
    switch (source.kind) {
    case Kind::Element:
        return u"byte %1 of %2"_s.arg(position, file);
    case Kind::Argument:
        return u"argument %1: %2"_s.arg(position, text);
    case Kind::Variable:
        return u"the environment: "_s + text;
    default:
        return file.isEmpty() ? u"an input text: "_s + text : u"%1:%2: %3"_s.arg(file, position, text);
    }
}

} // namespace stopline::replay
