#include "app/cli/program_memory.h"

#include "app/script/breakpoint_syntax.h"
#include "replay/debugger/session/inspect/stack_tree.h"

#include <QJsonArray>
#include <QJsonDocument>
#include <QRegularExpression>
#include <QSettings>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

ProgramMemory::ProgramMemory(Access session, QObject* parent) : QObject(parent), m_session(session) {
    connect(session.events(), &SessionEvents::breakpointsChanged, this, &ProgramMemory::save);
    connect(&session.groups(), &RankGroups::changed, this, &ProgramMemory::save);
}

int ProgramMemory::setProgram(const QString& path) {
    const QString key = path.isEmpty() ? QString() : u"programs"_s + path;
    if (key == m_key) {
        return 0;
    }
    if (!std::exchange(m_key, {}).isEmpty()) {
        for (const UserBreakpoint& breakpoint : m_session.breakpoints().list()) {
            m_session.breakpoints().remove(breakpoint.id);
        }
        for (const QString& name : m_session.groups().all().keys()) {
            m_session.groups().remove(name);
        }
    }
    const auto stored =
        QJsonDocument::fromJson(key.isEmpty() ? QByteArray() : QSettings().value(key).toByteArray());
    for (const QString& name : stored[u"groups"].toObject().keys()) {
        if (const auto ranks = parseRanks(stored[u"groups"][name].toString(), m_session.groups())) {
            m_session.groups().define(name, *ranks);
        }
    }
    int restored = 0;
    for (const QJsonValue entry : stored[u"breakpoints"].toArray()) {
        const QString command = entry[u"command"].toString();
        const auto spec =
            parseBreakpoint(command.section(u' ', 0, 0), command.section(u' ', 1), m_session.groups());
        if (const int id = spec ? m_session.breakpoints().add(spec.value()) : 0) {
            m_session.breakpoints().setEnabled(id, entry[u"enabled"].toBool());
            ++restored;
        }
    }
    m_key = key;
    m_saved = current();
    return restored;
}

QJsonObject ProgramMemory::current() const {
    QJsonArray breakpoints;
    for (const UserBreakpoint& breakpoint : m_session.breakpoints().list()) {
        if (!breakpoint.temporary &&
            !breakpoint.location.contains(QRegularExpression(u"^\\*.*0x"_s))) { // addresses change
            breakpoints << QJsonObject{{u"command"_s, breakpointCommand(breakpoint)},
                                       {u"enabled"_s, breakpoint.enabled}};
        }
    }
    QJsonObject groups;
    for (const auto& [name, ranks] : m_session.groups().all().asKeyValueRange()) {
        groups[name] = ranksText(ranks);
    }
    return breakpoints.isEmpty() && groups.isEmpty()
               ? QJsonObject()
               : QJsonObject{{u"breakpoints"_s, breakpoints}, {u"groups"_s, groups}};
}

void ProgramMemory::save() {
    const QJsonObject now = current();
    if (m_key.isEmpty() || std::exchange(m_saved, now) == now) {
        return;
    }
    if (now.isEmpty()) {
        QSettings().remove(m_key);
    } else {
        QSettings().setValue(m_key, QJsonDocument(now).toJson(QJsonDocument::Compact));
    }
}

} // namespace stopline::app
