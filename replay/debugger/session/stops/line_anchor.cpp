#include "replay/debugger/session/stops/line_anchor.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/source_file.h"
#include "replay/model/source_versions/source_versions.h"

#include <QFile>
#include <QIODevice>

namespace stopline::replay {

LineAnchor::LineAnchor(QString file, int line)
    : m_file(std::move(file)), m_text(QString::fromStdString(source::readText(toNative(m_file)))),
      m_line(line) {}

int LineAnchor::follow() {
    QFile file(m_file);
    const QString now =
        !m_text.isEmpty() && file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : m_text;
    if (now == m_text) {
        return m_line;
    }
    const std::string path = m_file.toStdString();
    parting::SourceVersions versions({{path}, {path}}, [&](parting::Run run, const std::string& /*file*/) {
        return run == parting::Run::Good ? m_text : now;
    });
    const qsizetype lines = m_text.count(u'\n') + 1;
    for (int line = m_line; line <= lines; ++line) {
        const parting::Statement found = versions.at(parting::Run::Good, path, line);
        if (found.state == parting::Statement::State::Same ||
            found.state == parting::Statement::State::Edited) {
            m_line = std::clamp(found.other().first + line - found.own().first, found.other().first,
                                found.other().last);
            break;
        }
    }
    m_text = now;
    return m_line;
}

} // namespace stopline::replay
