#include "replay/explanation/written_nans.h"

#include "replay/explanation/printed_numbers.h"

#include <QDateTime>
#include <QFile>
#include <QFileInfo>

namespace stopline::explain {

namespace {

std::optional<WrittenNans::Line> firstNanIn(const QString& path, const QByteArray& bytes) {
    constexpr qsizetype kReach = 60; // a whole array can stand in one line
    const QByteArray lower = bytes.toLower();
    for (qsizetype at = lower.indexOf("nan"); at >= 0; at = lower.indexOf("nan", at + 1)) {
        const qsizetype from = std::max<qsizetype>(at - kReach, 0);
        const QByteArray near = bytes.mid(from, at - from + kReach);
        const qsizetype begin = near.lastIndexOf('\n', at - from) + 1;
        const QString text = QString::fromLatin1(near.mid(begin).split('\n').first());
        const qsizetype column = at - from - begin;
        if (std::ranges::any_of(numbersIn(text), [column](const PrintedNumber& one) {
                return one.begin <= column && column < one.end && !one.isFinite();
            })) {
            return WrittenNans::Line{path, bytes.first(at).count('\n') + 1, text.simplified()};
        }
    }
    return std::nullopt;
}

} // namespace

WrittenNans findWrittenNans(const QStringList& paths, qint64 mostBytes) {
    constexpr qint64 kHeadBytes = 4096;
    QFileInfoList files;
    std::ranges::transform(paths, std::back_inserter(files),
                           [](const QString& one) { return QFileInfo(one); });
    files.removeIf([](const QFileInfo& one) { return !one.isFile(); });
    std::ranges::stable_sort(files, {}, [](const QFileInfo& one) { return one.lastModified(); });
    WrittenNans found;
    for (const QFileInfo& one : std::as_const(files)) {
        QFile file(one.filePath());
        if (one.size() > mostBytes || !file.open(QIODevice::ReadOnly) ||
            file.peek(kHeadBytes).contains('\0')) {
            found.unread << one.filePath();
            continue;
        }
        const QByteArray bytes = file.read(mostBytes);
        mostBytes -= bytes.size();
        if (bytes.contains('\0')) {
            found.unread << one.filePath();
        } else if (found.first = firstNanIn(one.filePath(), bytes); found.first) {
            break;
        }
    }
    return found;
}

} // namespace stopline::explain
