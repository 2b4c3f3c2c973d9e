#include "replay/debugger/session/inspect/visit_values.h"

#include "replay/debugger/chains/payload.h"
#include "replay/debugger/session/inspect/export_file.h"
#include "replay/model/describe/words.h"

#include <bit>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using VisitKind = seek::VisitValue::Kind;

namespace {

struct VisitRow {
    RankId rank;
    std::uint64_t number;
    std::uint64_t event;
    int thread;
    seek::VisitValue value;
    std::vector<seek::VisitValue> further;
};

QString csvCell(const seek::VisitValue& value) {
    QString text = value.kind == VisitKind::Missing ? QString() : visitValueText(value);
    if (value.kind != VisitKind::Text) {
        return text;
    }
    const bool likeFormula = !text.isEmpty() && u"=+-@"_s.contains(text.front());
    return (likeFormula ? u"\"'"_s : u"\""_s) + text.replace(u'"', u"\"\""_s) + u'"';
}

} // namespace

std::optional<double> numberOf(const seek::VisitValue& value) {
    switch (value.kind) {
    case VisitKind::Signed:
        return double(std::int64_t(value.bits));
    case VisitKind::Unsigned:
        return double(value.bits);
    case VisitKind::Float:
    case VisitKind::Double:
        return std::bit_cast<double>(value.bits);
    default:
        return std::nullopt;
    }
}

QString visitValueText(const seek::VisitValue& value) {
    using trace::ValueType;
    const auto* bytes = reinterpret_cast<const char*>(&value.bits);
    const auto single = float(std::bit_cast<double>(value.bits));
    switch (value.kind) {
    case VisitKind::Signed:
        return basicValueText(ValueType::Int64, bytes);
    case VisitKind::Unsigned:
        return basicValueText(ValueType::Uint64, bytes);
    case VisitKind::Float:
        return basicValueText(ValueType::Float, reinterpret_cast<const char*>(&single));
    case VisitKind::Double:
        return basicValueText(ValueType::Double, bytes);
    case VisitKind::Text:
        return QString::fromStdString(value.text);
    default:
        return u"<%1>"_s.arg(QString::fromStdString(value.text));
    }
}

QString visitedLineText(const seek::VisitSummary& summary) {
    return lineText({QString::fromStdString(summary.file), summary.line, {}, {}});
}

QStringList visitNotes(const PastValues& values) {
    QStringList notes;
    for (const RankVisits& rank : values.ranks) {
        if (!rank.error.isEmpty()) {
            notes << rank.error;
        }
        if (rank.summary && rank.summary->line != values.query.line) {
            notes << u"line %1 has no code, so %2 was used"_s.arg(values.query.line)
                         .arg(visitedLineText(*rank.summary));
        }
        if (rank.summary && rank.summary->missing > 0) {
            notes << u"on rank %1 the expression has no value at %2 of %3 visits (%4)"_s
                         .arg(rankText(rank.rank))
                         .arg(rank.summary->missing)
                         .arg(rank.summary->visits)
                         .arg(QString::fromStdString(rank.summary->whyMissing));
        }
    }
    notes << values.notes;
    notes.removeDuplicates();
    return notes;
}

CsvWriter visitCsvWriter(const PastValues& values) {
    const auto rows = std::make_shared<std::vector<VisitRow>>();
    for (const RankVisits& rank : values.ranks) {
        for (const seek::Visit& visit : rank.visits) {
            rows->push_back({rank.rank, visit.number, visit.event, visit.thread, visit.value, visit.further});
        }
    }
    QByteArray header = "rank,visit,event,thread,value";
    for (qsizetype i = 0; i < values.query.further.size(); ++i) {
        header += ",value" + QByteArray::number(i + 2);
    }
    header += '\n';
    return [rows, header](const QString& path, const std::function<bool(int)>& proceed) -> Status {
        return writeExportFile(path, kCsvOutput, [&](QIODevice& file) {
            bool written = file.write(header) > 0;
            for (std::size_t i = 0; written && i < rows->size(); ++i) {
                if (i % 4096 == 0 && !proceed(int(i * 100 / rows->size()))) {
                    return false;
                }
                const VisitRow& row = (*rows)[i];
                QStringList cells{rankText(row.rank), QString::number(row.number), QString::number(row.event),
                                  QString::number(row.thread), csvCell(row.value)};
                std::ranges::transform(row.further, std::back_inserter(cells), csvCell);
                written = file.write(QString(cells.join(u',') + u'\n').toUtf8()) > 0;
            }
            return written;
        });
    };
}

} // namespace stopline::replay
