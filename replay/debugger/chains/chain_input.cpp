#include "replay/debugger/chains/chain_input.h"

#include "replay/debugger/chains/python_operands.h"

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

std::optional<inputs::Source> inputOf(const OriginChain& chain) {
    return chain.answer.input;
}

QString inputText(const inputs::Source& source) {
    using Kind = inputs::Source::Kind;
    constexpr qsizetype kWidth = 100;
    const QString file = QString::fromStdString(source.file);
    const QString position = QString::number(source.position);
    const QString whole = QString::fromStdString(source.text);
    const QString text = whole.size() > kWidth ? whole.left(kWidth - 3) + u"..."_s : whole;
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
