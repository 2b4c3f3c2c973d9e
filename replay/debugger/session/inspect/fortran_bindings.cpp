#include "replay/debugger/session/inspect/fortran_bindings.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/source_file.h"

#include <QMultiHash>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The name of each binding in a file, with that of its procedure.
QList<std::pair<QString, QString>> bindingsOfFile(const std::string& path) {
    static const QRegularExpression kStart(uR"(^(?:procedure|generic)(?:,.*)?::)"_s);
    static const QRegularExpression kBinding(uR"((\w+)=>(\w+))"_s);
    const std::string text = source::readText(path);
    const source::SourceFile file(text, source::formOf(path, text, true));
    QList<std::pair<QString, QString>> bindings;
    for (const source::Statement& statement : file.statements()) {
        const QString code = fromNative(statement.code()).remove(u' ');
        if (code.contains(kStart)) {
            for (const QRegularExpressionMatch& one : kBinding.globalMatch(code)) {
                bindings.append({one.captured(1), one.captured(2)});
            }
        }
    }
    return bindings;
}

} // namespace

QVector<SourceLocation> fortranBindingsIn(const QVector<SourceLocation>& entries,
                                          const std::atomic<bool>& cancelled) {
    QMultiHash<QString, SourceLocation> procedures;
    std::vector<std::string> files;
    for (const SourceLocation& entry : entries) {
        if (!source::isFortranFile(toNative(entry.file))) {
            continue;
        }
        if (entry.known()) {
            procedures.insert(entry.function.section(u"::"_s, -1).toLower(), entry);
        } else {
            files.push_back(toNative(entry.file));
        }
    }
    QVector<SourceLocation> found;
    for (auto file = files.begin(); file != files.end() && !cancelled; ++file) {
        for (const auto& [name, procedure] : bindingsOfFile(*file)) {
            QList<SourceLocation> places = procedures.values(procedure);
            // Private procedures of several modules can have one name.
            const auto isElsewhere = [&](const SourceLocation& one) { return toNative(one.file) != *file; };
            if (!std::ranges::all_of(places, isElsewhere)) {
                places.removeIf(isElsewhere);
            }
            for (SourceLocation& place : places) {
                place.function = u"%1(%2)"_s.arg(name, procedure);
                if (name != procedure) {
                    found << place;
                }
            }
        }
    }
    return found;
}

} // namespace stopline::replay
