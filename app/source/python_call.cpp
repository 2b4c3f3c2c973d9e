#include "app/source/python_call.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString objectCallIn(const QString& line) {
    static const QRegularExpression forObjects(
        uR"(\w+\.(?:i?[bs]?send|i?recv|sendrecv|bcast|scatter|(?:all)?(?:gather|reduce)|alltoall|(?:ex)?scan)(?=\())"_s);
    static const QRegularExpression forBuffers(uR"(\.(?!Get_)[A-Z][a-z_]+\()"_s);
    const QString code = line.section(u'#', 0, 0);
    QStringList calls;
    for (const QRegularExpressionMatch& one : forObjects.globalMatch(code)) {
        calls << one.captured();
    }
    return calls.size() == 1 && !code.contains(forBuffers) ? calls.first() : QString();
}

} // namespace stopline::app
