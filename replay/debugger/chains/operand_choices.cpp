#include "replay/debugger/chains/operand_choices.h"

#include "replay/debugger/chains/c_type_name.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using RemarkKind = seek::Operand::RemarkKind;
using Role = seek::Operand::Role;

namespace {

constexpr qsizetype kMostValues = 40;
constexpr qsizetype kMostIndices = 8;

QString namelessText(const seek::Operand& operand, const QString& kind) {
    const std::size_t size = operand.cell.bytes.size();
    if (!operand.atLink) {
        return u"an intermediate value"_s;
    }
    const QString type = cTypeName(kind == u"real", size);
    return u"*(%1*)0x%2"_s.arg(type, QString::number(operand.cell.address, 16));
}

std::optional<OriginChoice> choiceOf(RankId rank, const seek::Operand& operand, const QJsonValue& named,
                                     const QString& linkKind) {
    const bool asLink = operand.copied && linkKind != u"complex" && linkKind != u"text";
    const bool real = operand.real || (operand.copied && linkKind == u"complex");
    const QString kindByUse = real ? u"real"_s : u"signed"_s;
    const QString kind = named[u"kind"].toString(asLink ? linkKind : kindByUse);
    const QString name = named[u"text"].toString(operand.name.empty() ? named[u"guess"].toString()
                                                                      : QString::fromStdString(operand.name));
    if (name.isEmpty() && (operand.role == Role::Constant || operand.role == Role::Index)) {
        return std::nullopt;
    }
    OriginChoice choice{rank,
                        {name.isEmpty() ? namelessText(operand, kind) : name, kind, operand.cell},
                        {seek::OriginRequest::Kind::Operand, operand.moment, operand.cell},
                        operand.role == Role::Index,
                        operand.role == Role::Result,
                        QString::fromStdString(operand.remark)};
    choice.isNameless = name.isEmpty() && !operand.atLink;
    choice.decides = operand.decides;
    choice.argument = operand.argument;
    choice.isNullHandle = operand.isNullHandle;
    choice.remarkKind = operand.remarkKind;
    if (choice.isIndex) {
        choice.remark = kind == u"pointer" ? u"address"_s : u"index"_s;
        choice.remarkKind = RemarkKind::Other;
    }
    return choice;
}

} // namespace

QJsonArray cellsToName(const seek::Provenance& answer) {
    const auto entry = [](bool inMemory, const seek::Cell& cell, bool needed) {
        return inMemory ? QJsonValue(QJsonArray{qint64(cell.address), qint64(cell.bytes.size()), needed})
                        : QJsonValue();
    };
    const seek::Link& last = answer.links.back();
    QJsonArray cells{entry(last.kind == seek::Link::Kind::Assigned, {answer.address, last.value}, true)};
    for (const seek::Operand& operand : answer.computation.operands) {
        cells << entry(operand.atLink, operand.cell, operand.role == Role::Value);
    }
    return cells;
}

void addOperands(OriginChain& chain, const seek::Provenance& answer, const QJsonArray& names,
                 const QString& kind) {
    const seek::Computation& computation = answer.computation;
    QVector<OriginChoice> values;
    QVector<OriginChoice> indices;
    qsizetype number = 0;
    for (const seek::Operand& operand : computation.operands) {
        if (auto choice = choiceOf(chain.links.last().rank, operand, names.at(++number), kind)) {
            if (operand.cell.address == answer.address && operand.atLink &&
                (choice->remark.isEmpty() || choice->remarkKind == RemarkKind::BeforeLine)) {
                choice->remark = u"its previous value"_s;
                choice->remarkKind = RemarkKind::PreviousValue;
            }
            (choice->isIndex ? indices : values) << *std::move(choice);
        }
    }
    chain.summary = QString::fromStdString(computation.summary);
    chain.partialSums.resize(computation.partialSums.size() / sizeof(double));
    computation.partialSums.copy(reinterpret_cast<char*>(chain.partialSums.data()),
                                 chain.partialSums.size() * sizeof(double));
    chain.terms = computation.terms;
    chain.listsAll = computation.gap.empty();
    if (!computation.gap.empty()) {
        chain.notes << u"operands of link %1 may be missing: %2"_s.arg(
            QString::number(chain.links.size()), QString::fromStdString(computation.gap));
    }
    chain.isSelection = computation.isSelection || values.size() > kMostValues;
    if (values.size() > kMostValues) {
        chain.summary = u"%1 of %2 operands are listed"_s.arg(kMostValues).arg(values.size());
        std::ranges::stable_partition(values, [](const OriginChoice& one) { return !one.scalar.isFinite(); });
    }
    const QString& value = chain.links.last().value;
    if (chain.summary.isEmpty() && chain.listsAll && (value.contains(u"nan") || value.contains(u"inf")) &&
        !values.isEmpty() &&
        std::ranges::all_of(values, [](const OriginChoice& one) { return one.scalar.isFinite(); })) {
        chain.summary = u"made here, from finite operands"_s;
    }
    std::ranges::stable_partition(indices,
                                  [](const OriginChoice& one) { return one.scalar.kind != u"pointer"; });
    chain.choices = values.mid(0, kMostValues) + indices.mid(0, kMostIndices);
}

} // namespace stopline::replay
