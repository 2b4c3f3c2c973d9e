#include "replay/debugger/chains/python_operands.h"

namespace stopline::replay {

QString textOfObject(const seek::Cell& cell) {
    return QString::fromUtf8(QByteArray::fromStdString(cell.bytes).mid(sizeof(seek::Address)));
}

OriginChoice choiceInReplay(RankId rank, const Scalar& scalar, const seek::Mark& moment) {
    seek::Cell cell = scalar.cell;
    if (scalar.kind == kPythonObject) {
        cell.bytes.resize(sizeof(seek::Address));
    }
    return {rank, scalar, {seek::OriginRequest::Kind::Operand, moment, cell}};
}

void addPythonReads(OriginChain& chain, const QJsonArray& reads) {
    const OriginLink& link = chain.links.last();
    chain.listsAll = false;
    for (const QJsonValue read : reads) {
        chain.choices << choiceInReplay(link.rank, Scalar::fromJson(read), link.moment);
    }
    if (!reads.isEmpty()) {
        chain.summary = QStringLiteral("the statement's variables, at the start of its line");
    }
}

} // namespace stopline::replay
