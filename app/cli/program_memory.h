#pragma once

#include "replay/debugger/session/api/uses.h"
#include <QJsonObject>
#include <QObject>

namespace stopline::app {

/// Keeps the breakpoints and groups of a program in the settings, for the window and the prompt. MainWindow
/// and the prompt each own one.
class ProgramMemory : public QObject {
  public:
    using Access = replay::Uses<replay::RankGroups, replay::BreakpointApi>;

    ProgramMemory(Access session, QObject* parent);
    /// Replaces those of the previous program. Returns how many breakpoints were restored.
    int setProgram(const QString& path);

  private:
    [[nodiscard]] QJsonObject current() const;
    void save();

    Access m_session;
    QString m_key; ///< It is empty while there is no program.
    QJsonObject m_saved;
};

} // namespace stopline::app
